package config

import (
	"time"

	"fingerpost/registry"
)

// Config contains the value of every setting. The manual and the help list the settings in field
// order.
//
// [Setting] explains the struct tags. Four of the tags take no value:
//   - java: the Java NameServer has the setting too.
//   - live: a change at runtime takes effect at once.
//   - nextStart: a change at runtime is saved for the next start.
//   - size: the setting is a number of bytes, such as 64KiB.
type Config struct {
	KVConfigPath    string `key:"kvConfigPath" java:"" default:"~/namesrv/kvConfig.json" doc:"file that holds the key-value table, in the Java NameServer's format"`
	ConfigStorePath string `key:"configStorePath" java:"" default:"~/namesrv/namesrv.properties" env:"FINGERPOST_CONFIG_FILE" doc:"properties file that is read at the start, if it exists, and that keeps changes made while running"`
	DataDir         string `key:"dataDir" default:"$XDG_STATE_HOME/fingerpost" doc:"directory for this server's state, such as the token generated on the first start"`

	ProductEnvName string        `key:"productEnvName" java:"" live:"" default:"center" doc:"name of the environment, shown in the dashboard"`
	BindAddress    string        `key:"bindAddress" java:"" default:"0.0.0.0" doc:"address or host name that the remoting port binds to"`
	ListenPort     int           `key:"listenPort" java:"" default:"9876" max:"65535" doc:"remoting port; 0 picks a free one"`
	ScanInterval   time.Duration `key:"scanNotActiveBrokerInterval" java:"" live:"" default:"5000" min:"100" max:"600000" liveMin:"1000" liveMax:"60000" unit:"1ms" doc:"milliseconds between two checks for brokers whose heartbeats have stopped"`
	IdleTimeout    time.Duration `key:"serverChannelMaxIdleTimeSeconds" java:"" live:"" default:"120" max:"86400" liveMin:"90" unit:"1s" doc:"seconds after which an idle connection is closed; 0 means never; a value below 90 can only be set at the start"`

	registry.Rules

	ConfigBlackList    []string      `key:"configBlackList" java:"" default:"configBlackList;configStorePath;kvConfigPath" doc:"settings that cannot be changed while the server runs, in addition to those that never can"`
	AllowRemoteConfig  bool          `key:"allowRemoteConfig" default:"true" doc:"allow changes of settings over the remoting port (request 318), from this machine and from remoting.access.adminAddresses"`
	ShutdownGracefully bool          `key:"enableShutdownGracefully" java:"" live:"" doc:"before a stop, respond to clients newer than 5.3.1 with GO_AWAY, as Java does; leave it off, because they reconnect to the same name server and their lookups fail"`
	ShutdownWait       time.Duration `key:"shutdownWaitTimeSeconds" java:"" live:"" default:"30" max:"3600" liveMax:"300" unit:"1s" doc:"seconds for which enableShutdownGracefully delays a stop and fails the lookups of clients newer than 5.3.1; leave that setting off"`
	ShutdownGrace      time.Duration `key:"shutdown.grace" nextStart:"" default:"0s" max:"1h" doc:"time after a stop signal during which the server still serves but reports that it is not ready"`
	DrainTimeout       time.Duration `key:"drain.timeout" live:"" default:"1m" min:"1s" max:"24h" doc:"time that clients have to leave a server that is being drained"`

	WarmRestart bool `key:"warmRestart.enabled" nextStart:"" doc:"serve the routes known before a restart until the brokers register again"`

	BrokerTimeout      time.Duration `key:"brokerChannelExpiredTime" default:"120000" min:"120000" max:"600000" unit:"1ms" doc:"milliseconds after which a silent broker expires, unless it sends its own timeout or registers over REST; above 120000, idle connections of brokers stay open that long too"`
	BrokerProbeTimeout time.Duration `key:"brokerProbe.timeout" nextStart:"" default:"0s" min:"1s" max:"2m" doc:"time after which producers are steered away from a master that has stopped responding to probes; 0s sends probes only after a warm restart"`

	Remoting  Remoting  `group:"Remoting port"`
	Access    Access    `group:"Remoting port"`
	TLS       TLS       `group:"Remoting port"`
	Advertise Advertise `group:"Advertised addresses"`
	HTTP      HTTP      `group:"REST API and dashboard"`
	Auth      Auth      `group:"REST API and dashboard"`

	Peers    []string `key:"peers" check:"hostPort" doc:"remoting addresses of the other name servers; this server compares its routes with theirs, relays their routes while it lacks brokers that they have, and sends them changes that are meant for all servers"`
	PeersTLS string   `key:"peers.tls" default:"off" enum:"off on unverified" doc:"TLS to the other name servers; unverified does not check their certificates"`
	Console  Console  `group:"Console"`

	LogLevel  string `key:"log.level" live:"" default:"info" enum:"debug info warn error" doc:"lowest level that is logged"`
	LogFormat string `key:"log.format" nextStart:"" default:"auto" enum:"auto text json" doc:"log format; auto is text on a terminal and json elsewhere"`

	Legacy Legacy `group:"Deprecated"`

	explicitValues rawValues
}

// Given reports whether a setting was set explicitly: in the file, by an environment variable or a flag, or at runtime.
func (c *Config) Given(key string) bool { return c.explicitValues[key].location != "" }

// Remoting holds the settings of the remoting port.
type Remoting struct {
	SerializeType  string   `key:"rocketmq.serialize.type" nextStart:"" default:"JSON" enum:"JSON ROCKETMQ" env:"ROCKETMQ_SERIALIZE_TYPE" doc:"format of response headers on the remoting port"`
	FrameMaxLength int      `key:"remoting.frameMaxLength" nextStart:"" size:"" default:"16777216" min:"65536" max:"1073741824" also:"com.rocketmq.remoting.frameMaxLength" doc:"largest request or response in bytes; brokers and clients need the same limit"`
	MaxConnections int      `key:"remoting.maxConnections" nextStart:"" default:"50000" max:"2147483647" doc:"maximum number of connections to the remoting port; 0 means as many as the process may have"`
	TrustedProxies []string `key:"remoting.trustedProxies" check:"network" doc:"addresses and networks of load balancers that may send the PROXY protocol"`
}

// Access holds the addresses from which remoting requests are accepted.
//
// If both lists are empty, brokers and administrators are accepted from everywhere by default.
// But if the user has set remotingProtection=on, they are all refused.
type Access struct {
	Brokers    []string `key:"remoting.access.brokerAddresses" check:"network" doc:"addresses and networks from which brokers may register; empty means everywhere"`
	Admins     []string `key:"remoting.access.adminAddresses" check:"network" doc:"addresses and networks from which mqadmin and consoles may send requests; empty means those of remoting.access.brokerAddresses"`
	Protection string   `key:"remotingProtection" default:"on" enum:"off log on" doc:"how to treat requests from addresses outside the remoting.access lists: unset or on refuses them, log serves and logs them, off serves them; if no list is set, on refuses all brokers and administrators"`
}

// TLS holds the TLS settings of the remoting port.
type TLS struct {
	Mode           string `key:"tls.server.mode" default:"permissive" enum:"disabled permissive enforcing" doc:"TLS on the remoting port; permissive accepts plain connections too"`
	CertPath       string `key:"tls.server.certPath" needs:"tls.server.keyPath" doc:"PEM file with the certificate chain of the remoting port"`
	KeyPath        string `key:"tls.server.keyPath" needs:"tls.server.certPath" doc:"PEM file with the private key of the remoting port"`
	TrustCertPath  string `key:"tls.server.trustCertPath" doc:"PEM file with the CA certificates for verifying remoting clients"`
	AuthClient     bool   `key:"tls.server.authClient" needs:"tls.server.trustCertPath" doc:"verify the certificates of remoting clients with tls.server.trustCertPath"`
	NeedClientAuth string `key:"tls.server.need.client.auth" default:"none" enum:"none optional require" doc:"ask remoting clients for a certificate"`
	MinVersion     string `key:"tls.server.minVersion" default:"1.2" enum:"1.2 1.3" doc:"lowest TLS version on the remoting port"`
	Protocols      string `key:"tls.protocols" doc:"TLS versions on the remoting port, such as TLSv1.2,TLSv1.3; empty means both"`
	Ciphers        string `key:"tls.ciphers" doc:"cipher suites on the remoting port, by Java's or OpenSSL's names, separated by commas; empty means all secure ones"`
}

// HTTP holds the settings of the REST API and the dashboard.
type HTTP struct {
	Listen          string   `key:"http.listen" default:"127.0.0.1:8876" check:"hostPort" doc:"address of the REST API and the dashboard; port 0 picks a free one, empty turns HTTP off"`
	BasePath        string   `key:"http.basePath" check:"basePath" doc:"path prefix of everything that is served over HTTP, for a reverse proxy"`
	ExternalURL     string   `key:"http.externalURL" check:"webURL" doc:"URL under which browsers reach the server through a reverse proxy"`
	AllowedHosts    []string `key:"http.allowedHosts" doc:"host names that HTTP requests may use, in addition to localhost; empty allows any name, unless HTTP listens on localhost"`
	CORSOrigins     []string `key:"http.corsOrigins" check:"origin" doc:"web origins that may call the REST API (CORS)"`
	TrustedProxies  []string `key:"http.trustedProxies" check:"network" doc:"addresses and networks of reverse proxies whose X-Forwarded headers are trusted"`
	InsecureNoAuth  bool     `key:"http.insecureNoAuth" doc:"disable HTTP authentication; for test environments only"`
	NSAddrListen    string   `key:"http.nsaddr.listen" check:"hostPort" doc:"address at which brokers and clients can fetch the list of name servers, without authentication; by default they expect port 8080"`
	NSAddrSelf      string   `key:"http.nsaddr.self" check:"hostPort" doc:"address of this server in the list of name servers; the default is the address of the remoting port; required if bindAddress is 0.0.0.0 and peers lists only other servers"`
	NSAddrAddresses []string `key:"http.nsaddr.addresses" check:"hostPort" doc:"addresses in the list of name servers that clients fetch; the default is this server and its peers"`
	MetricsAuth     bool     `key:"http.metricsAuth" doc:"require the role viewer for metrics"`
	Pprof           bool     `key:"http.pprof" doc:"serve Go profiles at /debug/pprof/ to administrators"`
	CertFile        string   `key:"http.tls.certFile" needs:"http.tls.keyFile" doc:"PEM file with the certificate chain for HTTPS; empty means plain HTTP"`
	KeyFile         string   `key:"http.tls.keyFile" needs:"http.tls.certFile" doc:"PEM file with the private key for HTTPS"`
	MinVersion      string   `key:"http.tls.minVersion" default:"1.2" enum:"1.2 1.3" doc:"lowest TLS version for HTTPS"`
	MaxWatchers     int      `key:"http.maxWatchers" nextStart:"" default:"2000" min:"1" max:"2147483647" doc:"maximum number of open websockets and event streams; each dashboard has one"`
}

// Auth holds the settings of authentication over HTTP.
type Auth struct {
	AnonymousRole string `key:"auth.anonymousRole" default:"auto" enum:"auto none viewer" doc:"role of HTTP requests without credentials; auto is viewer if HTTP listens on localhost and no credentials are configured, else none"`
	TokensFile    string `key:"auth.tokensFile" doc:"file with the tokens for the REST API"`
	UsersFile     string `key:"auth.usersFile" doc:"file with user names, roles and password hashes"`
}

// Console holds the settings of the console, the component that sends admin requests to brokers.
type Console struct {
	KeyFile      string   `key:"console.keyFile" needs:"console.signTo" doc:"file with the key for reading from brokers with access control: accessKey and secretKey, as in mqadmin's tools.yml"`
	AdminKeyFile string   `key:"console.adminKeyFile" needs:"console.signTo" doc:"file like console.keyFile, with a key that may change topics; the console uses this key only for topic changes"`
	SignTo       []string `key:"console.signTo" check:"network" doc:"addresses and networks of the brokers that get signed requests; list only trusted ones, because a captured request can be replayed at any broker"`
	TLS          string   `key:"console.tls" default:"off" enum:"off on unverified" doc:"TLS to brokers; unverified does not check their certificates"`
	Metrics      string   `key:"console.metrics" default:"rocketmq" enum:"rocketmq exporter" doc:"names of the metrics at /metrics/brokers: those of RocketMQ 5 brokers, or of RocketMQ's exporter"`
}
