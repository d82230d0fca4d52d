package api

// This file contains types that are kept for programs written against earlier releases.

// MemberPatch is a JSON merge patch (RFC 7396) of a registration.
type MemberPatch struct {
	BrokerAddr             *string                      `json:"brokerAddr,omitempty" validate:"omitempty,brokeraddr" example:"10.0.0.22:10911"`
	HAServerAddr           *string                      `json:"haServerAddr,omitempty" validate:"omitempty,brokeraddr" extensions:"x-nullable"`
	ZoneName               *string                      `json:"zoneName,omitempty" validate:"omitempty,max=255,printable" extensions:"x-nullable"`
	EnableActingMaster     *bool                        `json:"enableActingMaster,omitempty"`
	HeartbeatTimeoutMillis *int64                       `json:"heartbeatTimeoutMillis,omitempty"`
	DataVersion            *DataVersion                 `json:"dataVersion,omitempty"`
	TopicConfigTable       map[string]*TopicConfigPatch `json:"topicConfigTable,omitempty"`
}

// TopicConfigPatch changes one topic of a registration. Absent fields are unchanged.
type TopicConfigPatch struct {
	ReadQueueNums  *int32             `json:"readQueueNums,omitempty" validate:"omitempty,min=0,max=65536"`
	WriteQueueNums *int32             `json:"writeQueueNums,omitempty" validate:"omitempty,min=0,max=65536"`
	Perm           *int32             `json:"perm,omitempty" validate:"omitempty,min=0,max=7"`
	TopicSysFlag   *int32             `json:"topicSysFlag,omitempty" validate:"omitempty,min=0,max=3"`
	Order          *bool              `json:"order,omitempty"`
	Attributes     map[string]*string `json:"attributes,omitempty" validate:"omitempty,max=64"`
}

// TopicCounts counts the topics that a registration affected.
type TopicCounts struct {
	Created   int `json:"created" example:"1"`
	Changed   int `json:"changed" example:"0"`
	Removed   int `json:"removed" example:"0"`
	Unchanged int `json:"unchanged" example:"0"`
}

// QueueSpec is the body that sets the queues of a topic on one broker.
type QueueSpec struct {
	ReadQueueNums  *int32 `json:"readQueueNums" validate:"required,min=0,max=65536" example:"8"`
	WriteQueueNums *int32 `json:"writeQueueNums" validate:"required,min=0,max=65536" example:"8"`
	Perm           *int32 `json:"perm" validate:"required,min=0,max=7" example:"6"`
	TopicSysFlag   *int32 `json:"topicSysFlag,omitempty" validate:"omitempty,min=0,max=3" example:"0"`
}

// TopicPartSet is the response to setting the queues of a topic on one broker.
type TopicPartSet struct {
	Topic string `json:"topic" example:"OrderCreated"`
	TopicPart
	// Lasts says how long the change lasts.
	Lasts    string `json:"lasts" example:"until-next-changed-registration"`
	DryRun   bool   `json:"dryRun,omitempty"`
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
}

// MayReturn is a broker that may register a deleted topic again.
type MayReturn struct {
	BrokerName string `json:"brokerName" example:"broker-b"`
	// Why is the reason for programs: still-registered.
	Why    string `json:"why" example:"still-registered"`
	Detail string `json:"detail" example:"last registration still names it"`
}

// StaleTopic is a topic on one broker that may no longer be in use.
type StaleTopic struct {
	Topic      string `json:"topic" example:"OldOrders"`
	BrokerName string `json:"brokerName" example:"broker-a"`
	Reason     string `json:"reason" enums:"not-in-last-registration,no-master,read-only-everywhere" example:"not-in-last-registration"`
	// SinceAt is when the server first found it stale.
	SinceAt *Time `json:"sinceAt,omitempty" swaggertype:"string" format:"date-time"`
	// Removable is whether DELETE /stale-topics removes it.
	Removable bool      `json:"removable"`
	LastSaid  QueueSaid `json:"lastSaid"`
}

// QueueSaid is the queues that a broker last registered for a topic.
type QueueSaid struct {
	ReadQueueNums  int32 `json:"readQueueNums" example:"8"`
	WriteQueueNums int32 `json:"writeQueueNums" example:"8"`
	Perm           int32 `json:"perm" example:"6"`
	TopicSysFlag   int32 `json:"topicSysFlag" example:"0"`
}

// StaleList is a list of stale topics at one revision.
type StaleList struct {
	Revision string       `json:"revision" example:"k7f2mq3a.1842"`
	Total    int          `json:"total" example:"1"`
	Items    []StaleTopic `json:"items"`
	Next     string       `json:"next,omitempty"`
}

// StaleDeleted is the response to the removal of stale topics.
type StaleDeleted struct {
	Removed  []StaleTopic `json:"removed"`
	DryRun   bool         `json:"dryRun"`
	Revision string       `json:"revision" example:"k7f2mq3a.1842"`
}

// Conflict is a conflict between brokers, with all its occurrences.
type Conflict struct {
	Kind string `json:"kind" enums:"name-in-two-clusters,registration-refused,place-contested,address-contested,removal-refused" example:"place-contested"`
	// BrokerName, BrokerID, ClusterName and BrokerAddr are those of the latest request.
	BrokerName  string `json:"brokerName" example:"broker-a"`
	BrokerID    int64  `json:"brokerId" example:"0"`
	ClusterName string `json:"clusterName" example:"DefaultCluster"`
	BrokerAddr  string `json:"brokerAddr" example:"10.0.0.12:10911"`
	// Against is the other party: an address, a cluster, or a broker name and id.
	Against string `json:"against,omitempty" example:"10.0.0.11:10911"`
	// Code is the reason for a conflict of the kind registration-refused.
	Code   string `json:"code,omitempty" example:"stale-state-version"`
	Detail string `json:"detail" example:"the place was held by 10.0.0.11:10911"`
	// Active is whether the conflict persists or occurred in the last three minutes.
	Active  bool   `json:"active" example:"true"`
	FirstAt *Time  `json:"firstAt" swaggertype:"string" format:"date-time"`
	LastAt  *Time  `json:"lastAt" swaggertype:"string" format:"date-time"`
	Count   uint64 `json:"count" example:"12"`
}

// ConflictList is a list of conflicts, newest first.
type ConflictList struct {
	Revision string     `json:"revision" example:"k7f2mq3a.1842"`
	Total    int        `json:"total" example:"1"`
	Items    []Conflict `json:"items"`
}

// Stats contains the counters and recent time series of a server.
type Stats struct {
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
	// At is the time of the last sample.
	At *Time `json:"at" swaggertype:"string" format:"date-time"`
	// StepMillis is the time between samples.
	StepMillis int64             `json:"stepMillis" example:"5000"`
	Series     map[string]Series `json:"series"`
	// StaleTopics counts stale topics by reason.
	StaleTopics map[string]int `json:"staleTopics"`
	// TopicTypes counts topics by type.
	TopicTypes map[string]int `json:"topicTypes"`
}

// Series is a measurement over the last 15 minutes.
type Series struct {
	Kind string `json:"kind" enums:"gauge,counter" example:"gauge"`
	// Value is the current value of a gauge, or the total of a counter.
	Value float64 `json:"value" example:"12"`
	// Points are at most 180 samples, oldest first. Those of a counter are rates per second.
	Points []float64 `json:"points"`
}

// Digest contains hashes of the registry. Unlike revisions, they can be compared between servers.
type Digest struct {
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
	// All covers topics, brokers and the key-value table.
	All         string `json:"all" example:"8d1f0c2ab3e49f70"`
	Topics      string `json:"topics" example:"9c1f0a8b7d3e5f21"`
	Brokers     string `json:"brokers" example:"51ab0c99e2d4f710"`
	KV          string `json:"kv" example:"00ffb1c2d3e4a596"`
	TopicCount  int    `json:"topicCount" example:"12873"`
	BrokerCount int    `json:"brokerCount" example:"12"`
	MemberCount int    `json:"memberCount" example:"24"`
	KVCount     int    `json:"kvCount" example:"3"`
}

// TopicDigest is the hash of a topic's route.
type TopicDigest struct {
	Topic  string `json:"topic" example:"OrderCreated"`
	Digest string `json:"digest" example:"9c1f0a8b7d3e5f21"`
}

// ProblemPage explains the code of a problem.
type ProblemPage struct {
	Code   string `json:"code" example:"topic-not-found"`
	Status int    `json:"status" example:"404"`
	Title  string `json:"title" example:"Topic has no route"`
	Means  string `json:"means" example:"No live broker has registered the topic."`
	Do     string `json:"do" example:"Check the spelling; look at GET /api/v1/topics?q=…"`
}
