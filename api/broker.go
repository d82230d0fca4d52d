package api

// DataVersion is the version of a broker's topics.
type DataVersion struct {
	StateVersion int64 `json:"stateVersion" validate:"min=0,max=9007199254740991" example:"0"`
	// Timestamp is in milliseconds since 1970, by the broker's clock.
	Timestamp int64 `json:"timestamp" validate:"min=0,max=9007199254740991" example:"1764400000000"`
	Counter   int64 `json:"counter" validate:"min=0,max=9007199254740991" example:"3"`
}

// TopicConfig is the configuration of a topic on one broker.
type TopicConfig struct {
	ReadQueueNums  *int32 `json:"readQueueNums" validate:"required,min=0,max=65536" example:"8"`
	WriteQueueNums *int32 `json:"writeQueueNums" validate:"required,min=0,max=65536" example:"8"`
	// Perm is the sum of 4 (read), 2 (write) and 1 (inherit); the default is 6.
	Perm *int32 `json:"perm,omitempty" validate:"omitempty,min=0,max=7" example:"6"`
	// TopicSysFlag is 1 for a topic of a unit, 2 for a topic with subscriptions from a unit.
	TopicSysFlag *int32 `json:"topicSysFlag,omitempty" validate:"omitempty,min=0,max=3" example:"0"`
	// Order is whether the topic is ordered.
	Order bool `json:"order,omitempty"`
	// Attributes are topic attributes such as message.type. Routes do not contain them.
	Attributes map[string]string `json:"attributes,omitempty" validate:"omitempty,max=64,dive,keys,min=1,max=255,printable,endkeys,max=1024,printable"`
	// TopicName is optional. RocketMQ repeats the key of the table here, and any other name is refused.
	TopicName string `json:"topicName,omitempty"`
}

// Registration is the body of a registration.
type Registration struct {
	ClusterName string `json:"clusterName" validate:"required,max=255,name" example:"DefaultCluster"`
	// BrokerAddr is the address for clients, host:port.
	BrokerAddr string `json:"brokerAddr" validate:"required,brokeraddr" example:"10.0.0.21:10911"`
	// HAServerAddr is the address for slaves.
	HAServerAddr string `json:"haServerAddr,omitempty" validate:"omitempty,brokeraddr" example:"10.0.0.21:10912"`
	// ZoneName is the zone of all brokers with this name.
	ZoneName *string `json:"zoneName,omitempty" validate:"omitempty,max=255,printable" example:"cn-hz-a"`
	// EnableActingMaster allows a slave to act as master if the master is missing.
	EnableActingMaster bool `json:"enableActingMaster,omitempty"`
	// AnswersTools is whether the broker answers the requests that mqadmin, the RocketMQ
	// dashboard and other tools send to brokers. Only then do they see it in their list of
	// clusters. Clients find it in any case.
	AnswersTools bool `json:"answersTools,omitempty"`
	// HeartbeatTimeoutMillis is the time without heartbeats after which the broker expires:
	// 60000 by default, limited to 5000..86400000.
	HeartbeatTimeoutMillis *int64 `json:"heartbeatTimeoutMillis,omitempty" example:"60000"`
	// FilterServerList are the broker's filter servers; if absent, they are unchanged.
	FilterServerList *[]string `json:"filterServerList,omitempty" validate:"omitempty,max=64,dive,brokeraddr"`
	// DataVersion is the version of the topics. If absent, the server maintains one and
	// increases its counter when the topics change.
	DataVersion *DataVersion `json:"dataVersion,omitempty"`
	// TopicConfigTable is the complete list of the broker's topics: other topics are removed
	// from the broker. If absent, the topics are unchanged.
	TopicConfigTable map[string]TopicConfig `json:"topicConfigTable,omitempty" validate:"dive,keys,topic,endkeys"`
}

// Member is a registered broker: an id under a broker name.
type Member struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	BrokerID   int64  `json:"brokerId" example:"0"`
	// Role is master, slave or actingMaster.
	Role               string  `json:"role" enums:"master,slave,actingMaster" example:"master"`
	ClusterName        string  `json:"clusterName" example:"DefaultCluster"`
	BrokerAddr         string  `json:"brokerAddr" example:"10.0.0.21:10911"`
	HAServerAddr       string  `json:"haServerAddr,omitempty" example:"10.0.0.21:10912"`
	ZoneName           *string `json:"zoneName,omitempty" example:"cn-hz-a"`
	EnableActingMaster bool    `json:"enableActingMaster"`
	// Source is how the broker registered: remoting or rest.
	Source string `json:"source" enums:"remoting,rest" example:"rest"`
	// Owner is the principal that registered the broker over REST.
	Owner string `json:"owner,omitempty" example:"token:order-bridge"`
	// AnswersTools is whether tools see the broker in their list of clusters.
	AnswersTools bool `json:"answersTools" example:"false"`
	// State is live, late (no heartbeat for more than half of the timeout) or gone: it left
	// within the last day and is not back. Brokers that are gone are listed only on request, and are
	// called expired under legacy.forms.
	State string `json:"state" enums:"live,late,gone,expired" example:"live"`
	// GoneSince is when it left, and Reason why.
	GoneSince   *Time       `json:"goneSince,omitempty" swaggertype:"string" format:"date-time"`
	Reason      *Sentence   `json:"reason,omitempty"`
	DataVersion DataVersion `json:"dataVersion"`
	// HeartbeatTimeoutMillis is the time without heartbeats after which the broker expires.
	HeartbeatTimeoutMillis int64 `json:"heartbeatTimeoutMillis" example:"60000"`
	// LastUpdateTimestamp is the time of the last heartbeat, in milliseconds since 1970.
	LastUpdateTimestamp int64 `json:"lastUpdateTimestamp" example:"1764400012345"`
	ExpiresAt           *Time `json:"expiresAt,omitempty" swaggertype:"string" format:"date-time"`
	LeftMillis          int64 `json:"leftMillis" example:"48211"`
	RegisteredAt        *Time `json:"registeredAt,omitempty" swaggertype:"string" format:"date-time"`
	// Version and Language are those of the program that registered the broker.
	Version  string `json:"version,omitempty" example:"5.3.3"`
	Language string `json:"language,omitempty" example:"GO"`
	// TopicCount is the number of topics on the broker.
	TopicCount int `json:"topicCount" example:"1"`
	// WritePerm is granted or wiped.
	WritePerm string `json:"writePerm" enums:"granted,wiped" example:"granted"`
	// FilterServerList are the broker's filter servers.
	FilterServerList []string `json:"filterServerList,omitempty"`
	// Revision is that of the last change of the registration.
	Revision string `json:"revision" example:"k7f2mq3a.1790"`
	// Advertised is absent unless advertise.addresses is set and the broker is online.
	Advertised *AdvertisedAddress `json:"advertised,omitempty"`
	// Suspended is whether the broker has stopped responding to probes. Routes then show a master's
	// queues without write permission, for an application's unordered topics that have another writable master.
	Suspended bool `json:"suspended,omitempty"`
	// Probe is absent unless brokerProbe.timeout is set and the broker's probes have a result.
	Probe *Probe `json:"probe,omitempty"`

	// Deprecated: Unconfirmed is whether the broker was restored by a warm restart or has lost its connection, and has not registered since.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
	// Deprecated: Suspect is whether the broker is kept past its timeout because most brokers expired at once.
	Suspect bool `json:"suspect,omitempty"`
}

// Probe is what the probes of a broker have shown.
type Probe struct {
	// State is responding, suspended or unreachable: the broker cannot be probed, and is never suspended.
	State string `json:"state" enums:"responding,suspended,unreachable" example:"suspended"`
	// Since is when the state began.
	Since *Time `json:"since" swaggertype:"string" format:"date-time"`
	// Code and Reason say why the broker is suspended or unreachable. The codes are no-response,
	// no-connection, rejected, address-not-allowed and too-many-brokers. More may be added.
	Code   string    `json:"code,omitempty" example:"no-response"`
	Reason *Sentence `json:"reason,omitempty"`
	// Detail is the error of the last probe, in English.
	Detail string `json:"detail,omitempty" example:"connection refused"`
}

// AdvertisedAddress is what the rules in advertise.addresses make of a broker's address.
type AdvertisedAddress struct {
	// Addr is the advertised address. Without a rule or with an error, it is the registered one.
	Addr string `json:"addr" example:"mq.example.com:10911"`
	// Rule is the rule that matches the broker, if any.
	Rule string `json:"rule,omitempty" example:"*=mq.example.com"`
	// Error is why the rule yields no address for this broker.
	Error *Sentence `json:"error,omitempty"`
}

// Registered is the response to a registration.
type Registered struct {
	Member
	// NextHeartbeatMillis is when to send the next heartbeat.
	NextHeartbeatMillis int64 `json:"nextHeartbeatMillis" example:"20000"`
	// Warnings describe what was accepted but may be a mistake. The code topic-in-other-cluster means that
	// RocketMQ brokers of another cluster serve one of the broker's topics too.
	Warnings []Note `json:"warnings,omitzero"`

	// Deprecated: Topics counts the effects of the registration on the broker's topics.
	Topics TopicCounts `json:"topics"`
	// Deprecated: MasterAddr is the address of a slave's master.
	MasterAddr string `json:"masterAddr,omitempty"`
	// Deprecated: MasterHAServerAddr is the replication address of a slave's master.
	MasterHAServerAddr string `json:"masterHaServerAddr,omitempty"`
	// Deprecated: OrderTopicConfig is the order configuration of all topics, with returnOrderTopicConfigToBroker.
	OrderTopicConfig map[string]string `json:"orderTopicConfig,omitempty"`
}

// Pulse is the response to a heartbeat.
type Pulse struct {
	NextHeartbeatMillis int64 `json:"nextHeartbeatMillis" example:"20000"`
	ExpiresAt           *Time `json:"expiresAt" swaggertype:"string" format:"date-time"`
	// DataVersion is the version of the topics that the server has.
	DataVersion DataVersion `json:"dataVersion"`
	// Changed is whether the heartbeat named another version, or one whose topic has been deleted. If so, register again.
	Changed  bool   `json:"changed"`
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
}

// BrokerSet is all brokers with the same name.
type BrokerSet struct {
	BrokerName         string  `json:"brokerName" example:"broker-a"`
	ClusterName        string  `json:"clusterName" example:"DefaultCluster"`
	ZoneName           *string `json:"zoneName,omitempty" example:"cn-hz-a"`
	EnableActingMaster bool    `json:"enableActingMaster"`
	HasMaster          bool    `json:"hasMaster"`
	TopicCount         int     `json:"topicCount" example:"214"`
	WritePerm          string  `json:"writePerm" enums:"granted,wiped" example:"granted"`
	// ReadOnly is whether the broker itself has registered all its topics as read-only, as with
	// brokerPermission=4. It then refuses messages although WritePerm is granted.
	ReadOnly bool `json:"readOnly,omitempty"`
	// Members are sorted by id.
	Members  []Member `json:"members"`
	Revision string   `json:"revision" example:"k7f2mq3a.1790"`

	// Deprecated: Problems are the codes of those problems in its cluster that need no history and no console.
	Problems []string `json:"problems,omitzero"`
	// Deprecated: Digest is equal on servers that have the same members.
	Digest string `json:"digest,omitempty" example:"51ab0c99e2d4f710"`
}

// BrokerList is a list of broker sets at one revision.
type BrokerList struct {
	Page
	Items []BrokerSet `json:"items"`
}

// WritePermCause says who wiped a write permission, when, and of how many topics.
type WritePermCause struct {
	At         *Time  `json:"at,omitempty" swaggertype:"string" format:"date-time"`
	Face       string `json:"face" example:"rest"`
	Actor      string `json:"actor" example:"token:ops"`
	TopicCount int    `json:"topicCount" example:"1121"`
	Revision   string `json:"revision" example:"k7f2mq3a.1841"`
}

// WritePermChanged is the response to wiping or restoring a write permission.
type WritePermChanged struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	WritePerm  string `json:"writePerm" enums:"granted,wiped" example:"wiped"`
	// TopicCount is the number of the broker's topics.
	TopicCount int    `json:"topicCount" example:"1121"`
	DryRun     bool   `json:"dryRun,omitempty"`
	Revision   string `json:"revision" example:"k7f2mq3a.1842"`
	// ReadOnly is whether the broker itself has registered all its topics as read-only, as with
	// brokerPermission=4. It then refuses messages although WritePerm is granted.
	ReadOnly bool `json:"readOnly,omitempty"`
	// UnwritableTopics are the topics that a wipe leaves without a writable master on this server, sorted
	// by name and without system, retry and DLQ topics. It is absent if there are none.
	UnwritableTopics *[]string `json:"unwritableTopics,omitempty" example:"OrderCreated,OrderPaid"`

	// Deprecated: Lasts says how long a wipe lasts.
	Lasts string `json:"lasts,omitempty" example:"until-next-changed-registration"`
	// Deprecated: Mode is how the permission was restored.
	Mode         string `json:"mode,omitempty" enums:"previous,rw"`
	*PeerResults        // a pointer keeps the struct comparable
}

// Heartbeat is the optional body of a heartbeat.
type Heartbeat struct {
	// DataVersion is the version of the sender's topics.
	DataVersion *DataVersion `json:"dataVersion,omitempty"`
}

// HeartbeatBatch is the heartbeats of several brokers.
type HeartbeatBatch struct {
	Members []MemberBeat `json:"members" validate:"required,min=1,max=1000,dive"`
}

// MemberBeat is one heartbeat of a batch.
type MemberBeat struct {
	BrokerName  string       `json:"brokerName" validate:"required,max=255,name" example:"bridge-1"`
	BrokerID    *int64       `json:"brokerId" validate:"required,min=0,max=9007199254740991" example:"0"`
	DataVersion *DataVersion `json:"dataVersion,omitempty"`
	// BrokerAddr is the address that you registered. If another program has since registered the same name and id
	// with another address, nothing is renewed, and the status is 409.
	BrokerAddr string `json:"brokerAddr,omitempty" example:"10.0.0.21:10911"`
}

// BeatResults is the response to a batch of heartbeats, in the order of the request.
type BeatResults struct {
	Revision string       `json:"revision" example:"k7f2mq3a.1842"`
	Items    []BeatResult `json:"items"`
}

// BeatResult is the result of one heartbeat of a batch.
type BeatResult struct {
	BrokerName string `json:"brokerName" example:"bridge-1"`
	BrokerID   int64  `json:"brokerId" example:"0"`
	// Status is the HTTP status that the heartbeat alone would have had.
	Status  int      `json:"status" example:"200"`
	Pulse   *Pulse   `json:"pulse,omitempty"`
	Problem *Problem `json:"problem,omitempty"`
}

// WritePerm says whether producers may write to a broker.
type WritePerm struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	// WritePerm is granted or wiped.
	WritePerm string `json:"writePerm" enums:"granted,wiped" example:"wiped"`
	// TopicCount is the number of the broker's topics, WritableTopicCount that of the writable ones.
	TopicCount         int             `json:"topicCount" example:"1121"`
	WritableTopicCount int             `json:"writableTopicCount" example:"0"`
	Wiped              *WritePermCause `json:"wiped,omitempty"`
	// Lasts says how long a wipe lasts.
	Lasts    string `json:"lasts,omitempty" example:"until-next-changed-registration"`
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
}

// UntilNextChangedRegistration is the value of Lasts for a change that is undone when the broker
// registers changed topics.
const UntilNextChangedRegistration = "until-next-changed-registration"
