package handlers

// swag generates the OpenAPI description from the annotations below and from the annotations of each handler.
//
//	@title						Fingerpost
//	@version					1
//	@description				A name server compatible with Apache RocketMQ. With format=text or Accept: text/plain, a JSON response comes as text instead. That form is declared in x-content, so that generated clients keep their types.
//	@license.name				Apache-2.0
//	@license.url				https://www.apache.org/licenses/LICENSE-2.0
//	@externalDocs.url			https://rocketmq.apache.org
//	@externalDocs.description	Apache RocketMQ
//	@tag.name	overview
//	@tag.description	Whether all routes are writable and readable.
//	@tag.name	routes
//	@tag.description	The routes of topics.
//	@tag.name	topics
//	@tag.description	Topics and their queues on brokers.
//	@tag.name	brokers
//	@tag.description	Brokers, clusters and write permissions.
//	@tag.name	members
//	@tag.description	Brokers that register over HTTP.
//	@tag.name	kv
//	@tag.description	The key-value table, which includes the order configuration.
//	@tag.name	peers
//	@tag.description	The other name servers, and their differences from this one.
//	@tag.name	changes
//	@tag.description	Past and new changes.
//	@tag.name	console
//	@tag.description	Traffic and lag, as brokers report them. Only a console has these.
//	@tag.name	server
//	@tag.description	The server itself.
//	@tag.name	probes
//	@tag.description	Health checks and metrics.
