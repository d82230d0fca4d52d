# Settings as variables: http.listen is FINGERPOST_HTTP_LISTEN. Settings changed at run time
# are saved on the volume, but the variables here override them at the next start.
apiVersion: v1
kind: ConfigMap
metadata:
  name: fingerpost
data:
  FINGERPOST_HTTP_LISTEN: 0.0.0.0:8876
  # Whoever reaches the port may read. A change needs the token that each node makes at
  # its first start, or tokens of your own: see docs/install.md.
  FINGERPOST_AUTH_ANONYMOUS_ROLE: viewer
  # Producers avoid a broker that has not responded for this time. If brokers register another
  # address than their pod's, such as a Service's, list it and the pods' network in
  # FINGERPOST_REMOTING_ACCESS_BROKER_ADDRESSES: see docs/security.md.
  FINGERPOST_BROKER_PROBE_TIMEOUT: 10s
  # A terminating node keeps answering for this time, while it receives no new connections.
  FINGERPOST_SHUTDOWN_GRACE: 5s
  # A restarted node serves the routes of the others until the brokers have registered with it.
  FINGERPOST_PEERS: fingerpost-0.fingerpost:9876;fingerpost-1.fingerpost:9876;fingerpost-2.fingerpost:9876
  # Brokers and clients can fetch the list of nodes from fingerpost-http:8080.
  FINGERPOST_HTTP_NSADDR_LISTEN: 0.0.0.0:8080
  FINGERPOST_LOG_FORMAT: json
