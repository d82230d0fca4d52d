package api

// The figures in this file come from brokers. Only a console asks for them, and only while
// somebody reads them.

// ConsumerGroup is a consumer group, summed over all topics and brokers.
type ConsumerGroup struct {
	Group string `json:"group" example:"order-svc"`
	// State is fine; falling-behind, catching-up or stuck if messages wait; offline if no consumer
	// is connected; broadcasting if each consumer has its own positions; popping if the positions
	// only say what was handed out; or unknown.
	State string `json:"state" enums:"fine,falling-behind,catching-up,stuck,offline,broadcasting,popping,unknown" example:"catching-up"`
	// CaughtUpInMillis is the time until no message waits, if the group is catching up.
	CaughtUpInMillis *int64 `json:"caughtUpInMillis,omitempty" example:"240000"`
	// Lag is the number of messages not consumed yet, without those that wait for a retry.
	Lag int64 `json:"lag" example:"18204"`
	// DelayMillis is the age of the oldest message not consumed yet.
	DelayMillis *int64 `json:"delayMillis,omitempty" example:"95000"`
	// InPerSecond is how many messages arrive for the group, OutPerSecond how many it consumes.
	// They are absent until they have been read twice.
	InPerSecond  *float64 `json:"inPerSecond,omitempty" example:"120.4"`
	OutPerSecond *float64 `json:"outPerSecond,omitempty" example:"310.2"`
	// Retrying is the number of messages that wait for another attempt, DeadLetters of those
	// given up.
	Retrying    int64 `json:"retrying" example:"292"`
	DeadLetters int64 `json:"deadLetters" example:"3"`
	// Clients is the number of connected consumers; absent if it is unknown.
	Clients *int `json:"clients,omitempty" example:"4"`
	// TopicCount is the number of topics that the group consumes.
	TopicCount int `json:"topicCount" example:"2"`
	// ReadAt is when the oldest of the figures was read.
	ReadAt *Time `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`
	// MissingBrokers are the brokers whose part is missing from the sums.
	MissingBrokers []string `json:"missingBrokers,omitempty" example:"broker-c"`
}

// ConsumerGroupList is a list of consumer groups.
type ConsumerGroupList struct {
	Page
	Items []ConsumerGroup `json:"items"`
}

// ConsumerGroupDetail is a consumer group by topic, broker and queue.
type ConsumerGroupDetail struct {
	ConsumerGroup
	Topics []ConsumedTopic `json:"topics"`
	// Consumers are those connected now.
	Consumers []Consumer `json:"consumers"`
}

// ConsumedTopic is a topic that a group consumes.
type ConsumedTopic struct {
	Topic string `json:"topic" example:"OrderCreated"`
	// Type is normal, or retry for messages that wait for another attempt.
	Type         string          `json:"type" enums:"normal,retry" example:"normal"`
	Lag          int64           `json:"lag" example:"18204"`
	DelayMillis  *int64          `json:"delayMillis,omitempty" example:"95000"`
	InPerSecond  *float64        `json:"inPerSecond,omitempty" example:"120.4"`
	OutPerSecond *float64        `json:"outPerSecond,omitempty" example:"310.2"`
	Queues       []ConsumedQueue `json:"queues"`
}

// ConsumedQueue is a queue that a group consumes.
type ConsumedQueue struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	QueueID    int32  `json:"queueId" example:"0"`
	// Position is the next message to consume; absent if the group has not consumed any.
	Position *int64 `json:"position,omitempty" example:"90210"`
	// End is the place of the next message to arrive.
	End int64 `json:"end" example:"94761"`
	Lag int64 `json:"lag" example:"4551"`
}

// Consumer is a connected consumer.
type Consumer struct {
	ClientID string `json:"clientId" example:"10.0.0.31@1"`
	Address  string `json:"address" example:"10.0.0.31:51022"`
	Language string `json:"language,omitempty" example:"JAVA"`
	Version  string `json:"version,omitempty" example:"5.5.0"`
}

// TopicTraffic is the traffic of a topic, summed over all brokers.
type TopicTraffic struct {
	Topic string `json:"topic" example:"OrderCreated"`
	// InPerSecond is how many messages arrive; absent until it has been read twice.
	InPerSecond *float64 `json:"inPerSecond,omitempty" example:"120.4"`
	// Groups are the consumer groups of the topic, sorted.
	Groups []string `json:"groups" example:"order-svc,billing"`
	// LargestLag is the lag of the group that is furthest behind, LaggingGroup.
	LargestLag   int64  `json:"largestLag" example:"18204"`
	LaggingGroup string `json:"laggingGroup,omitempty" example:"order-svc"`
	// LastMessageAt is when the last message arrived.
	LastMessageAt  *Time    `json:"lastMessageAt,omitempty" swaggertype:"string" format:"date-time"`
	ReadAt         *Time    `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`
	MissingBrokers []string `json:"missingBrokers,omitempty" example:"broker-c"`
}

// TopicTrafficList is a list of topics with their traffic.
type TopicTrafficList struct {
	Page
	Items []TopicTraffic `json:"items"`
}

// BrokerTraffic is what a master reports about itself.
type BrokerTraffic struct {
	BrokerName  string `json:"brokerName" example:"broker-a"`
	ClusterName string `json:"clusterName" example:"DefaultCluster"`
	BrokerAddr  string `json:"brokerAddr" example:"10.0.0.21:10911"`
	// State is ok; waiting for a first response; busy if the broker is asked less often because it
	// is slow or refuses for now; denied if it requires a key or another one; or unreachable from
	// here. Error says why. The figures are then those of ReadAt.
	State  string `json:"state" enums:"ok,waiting,busy,denied,unreachable" example:"ok"`
	Error  string `json:"error,omitempty" example:"connection refused"`
	ReadAt *Time  `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`

	Version   string `json:"version,omitempty" example:"5.5.0"`
	StartedAt *Time  `json:"startedAt,omitempty" swaggertype:"string" format:"date-time"`
	// DiskUsed is the used part of the disk with the messages, from 0 to 1, DiskFree what the
	// broker says is free.
	DiskUsed *float64 `json:"diskUsed,omitempty" example:"0.71"`
	DiskFree string   `json:"diskFree,omitempty" example:"71.6 GiB"`
	// InPerSecond and OutPerSecond are the messages of the last ten seconds.
	InPerSecond  *float64 `json:"inPerSecond,omitempty" example:"4210.5"`
	OutPerSecond *float64 `json:"outPerSecond,omitempty" example:"8110.0"`
	// WriteMillis is how long 99 % of the messages took at most to be written.
	WriteMillis *float64 `json:"writeMillis,omitempty" example:"1.2"`
	// SendWaitMillis is how long the next message has been waiting; from 200 ms a broker refuses
	// messages.
	SendWaitMillis *int64 `json:"sendWaitMillis,omitempty" example:"0"`
	// OldestMessageAt is how far back the messages reach.
	OldestMessageAt *Time         `json:"oldestMessageAt,omitempty" swaggertype:"string" format:"date-time"`
	Slaves          []SlaveStatus `json:"slaves"`
}

// SlaveStatus is what a slave has of its master's data.
type SlaveStatus struct {
	BrokerID   int64  `json:"brokerId" example:"1"`
	BrokerAddr string `json:"brokerAddr" example:"10.0.0.22:10911"`
	// BehindBytes is how much of the master's log it lacks; absent if it could not be read.
	BehindBytes *int64 `json:"behindBytes,omitempty" example:"0"`
	// NoPositions is whether it has none of the positions of consumers that its master has: after
	// a failover they would begin anew. Slaves of 5.5.0 have this fault.
	NoPositions bool   `json:"noPositions,omitempty"`
	Error       string `json:"error,omitempty" example:"connection refused"`
}

// BrokerTrafficList is a list of masters, sorted by name.
type BrokerTrafficList struct {
	Page
	Items []BrokerTraffic `json:"items"`
}
