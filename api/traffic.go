package api

// The figures in this file come from brokers. Only a console asks for them, and only while
// somebody reads them.

// ConsumerGroup is a consumer group, summed over all topics and brokers.
type ConsumerGroup struct {
	Group string `json:"group" example:"order-svc"`
	// State is fine; falling-behind, catching-up or stuck if messages wait; offline if no consumer
	// is connected; broadcasting if each consumer has its own positions; popping if the positions
	// only say what was handed out; failing if it sends most messages back or loses some, as Attention
	// tells; or unknown.
	State string `json:"state" enums:"fine,falling-behind,catching-up,stuck,offline,broadcasting,popping,unknown,failing" example:"catching-up"`
	// CaughtUpInMillis is the time until no message waits, if the group is catching up.
	CaughtUpInMillis *int64 `json:"caughtUpInMillis,omitempty" example:"240000"`
	// Lag is the number of messages not consumed yet, without those that wait for a retry.
	Lag int64 `json:"lag" example:"18204"`
	// DelayMillis is the age of the oldest message not consumed yet.
	DelayMillis *int64 `json:"delayMillis,omitempty" example:"95000"`
	// InPerSecond is how many messages arrive for the group, OutPerSecond how many it consumes.
	// They are absent until they have been read twice, and leave out parts that are stale or missing.
	// OutPerSecond includes messages that an offset reset skips.
	InPerSecond  *float64 `json:"inPerSecond,omitempty" example:"120.4"`
	OutPerSecond *float64 `json:"outPerSecond,omitempty" example:"310.2"`
	// Retrying is the number of messages whose next attempt is due. Retries that still wait for their
	// delay are not counted. DeadLetters is the number of messages given up.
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
	// Stale is whether the sums contain last known values of a broker that cannot be read now.
	Stale bool `json:"stale,omitempty"`
	// LagUnknown is whether Lag is 0 only because no consumer offsets are known.
	LagUnknown bool `json:"lagUnknown,omitempty"`
	// BrokerIssues are the brokers whose part is missing, stale or read from a slave.
	BrokerIssues []BrokerIssue `json:"brokerIssues,omitempty"`
	// Attention is why the group needs attention; absent if it does not. Offline means that
	// messages wait and no consumer is connected, incomplete that a broker responds but leaves out a part.
	// Messages are lost with subscriptions-differ (between its clients), offset-ahead (of the
	// broker offset) and dead-letters (new ones in the last ten minutes). It remains until readings
	// show a recovery, so also while State is unknown.
	Attention string `json:"attention,omitempty" enums:"failing,stuck,stuck-queues,falling-behind,offline,incomplete,subscriptions-differ,offset-ahead,dead-letters" example:"failing"`
	// Reason explains Attention in English.
	Reason string `json:"reason,omitempty" example:"consumption fails: 4.0 retries/s, 3.9 dead letters/s"`
	// RetriesPerSecond and DeadLettersPerSecond are how many messages arrive in the group's retry
	// topics and in its DLQ.
	RetriesPerSecond     *float64 `json:"retriesPerSecond,omitempty" example:"4"`
	DeadLettersPerSecond *float64 `json:"deadLettersPerSecond,omitempty" example:"3.9"`
	// StuckQueues is the number of queues where messages wait and the consumer offset does not
	// move. StuckHosts are the hosts of the clients that are known to hold them.
	StuckQueues int      `json:"stuckQueues,omitempty" example:"4"`
	StuckHosts  []string `json:"stuckHosts,omitempty" example:"10.0.0.31"`
	// OffsetsResetAt is when consumer offsets were last seen to move back, within the last hour.
	// A reset forward cannot be told from consumption.
	OffsetsResetAt *Time `json:"offsetsResetAt,omitempty" swaggertype:"string" format:"date-time"`
	// LagReadAt is when the oldest part of Lag was read. Idle retry topics and DLQs are read less often.
	LagReadAt *Time `json:"lagReadAt,omitempty" swaggertype:"string" format:"date-time"`
	// LastDeadLetterAt is when the newest message in the group's DLQ arrived; absent if there is none
	// or the time is unknown.
	LastDeadLetterAt *Time `json:"lastDeadLetterAt,omitempty" swaggertype:"string" format:"date-time"`
	// Cause is why messages wait. It is absent if they do not, or if Attention says it all.
	Cause *GroupCause `json:"cause,omitempty"`
}

// GroupCause is the first step on a message's path to its consumer that is proven to fail.
type GroupCause struct {
	// Code names the step. It is unknown if there is no proof, and What then says what was checked.
	// The codes unassigned-queues and client-silent are no longer set.
	Code string   `json:"code" enums:"unreadable-queues,no-master,group-missing,group-disabled,no-clients,not-connected,duplicate-client-id,unassigned-queues,client-silent,client-stuck,client-slow,unknown" example:"duplicate-client-id"`
	What Sentence `json:"what"`
	// Help is what to do; absent if the cause is unknown.
	Help Sentence `json:"help,omitzero"`
	// BrokerName is the broker on which the messages wait.
	BrokerName string `json:"brokerName,omitempty" example:"broker-a"`
}

// BrokerIssue says why the figures of a broker do not come fresh from its master.
type BrokerIssue struct {
	BrokerName string `json:"brokerName" example:"broker-c"`
	// Source is where the figures come from instead: a slave, the last values read, or none.
	Source string `json:"source" enums:"slave,last-read,none" example:"slave"`
	// Cause is a state of [BrokerTraffic], offline if no master is registered, or refused if the
	// broker refuses the request for this topic.
	Cause string `json:"cause" enums:"waiting,busy,denied,unreachable,offline,refused" example:"offline"`
	Error string `json:"error,omitempty" example:"connection refused"`
	// Setting is the setting to check if access is denied.
	Setting string `json:"setting,omitempty" example:"console.keyFile"`
	// ReadAt is when the figures were read.
	ReadAt *Time `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`
}

// LagSample is the lag of a group at one time.
type LagSample struct {
	At Time `json:"at" swaggertype:"string" format:"date-time"`
	// Lag is absent where nothing was read, or a part was missing or stale.
	Lag *int64 `json:"lag,omitempty" example:"18204"`
}

// ConsumerGroupList is a list of consumer groups.
type ConsumerGroupList struct {
	Page
	Items []ConsumerGroup `json:"items"`
	// BrokerIssues are the brokers whose master cannot be read. Groups that only they know may be
	// missing from the list.
	BrokerIssues []BrokerIssue `json:"brokerIssues,omitempty"`
}

// ConsumerGroupDetail is a consumer group by topic, broker and queue.
type ConsumerGroupDetail struct {
	ConsumerGroup
	Topics []ConsumedTopic `json:"topics"`
	// Consumers are the consumers that are connected now.
	Consumers []Consumer `json:"consumers"`
	// LagHistory is the lag over the last hour, one sample every 30 seconds, oldest first.
	LagHistory []LagSample `json:"lagHistory,omitempty"`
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
	// Stale is whether these are the last known values of a broker that cannot be read now.
	Stale bool `json:"stale,omitempty"`
	// Stuck is whether messages wait and the consumer offset does not move. ClientID is then the
	// consumer that holds the queue, if it is known.
	Stuck    bool   `json:"stuck,omitempty"`
	ClientID string `json:"clientId,omitempty" example:"10.0.0.31@1"`
}

// Consumer is a connected consumer.
type Consumer struct {
	ClientID string `json:"clientId" example:"10.0.0.31@1"`
	Address  string `json:"address" example:"10.0.0.31:51022"`
	Language string `json:"language,omitempty" example:"JAVA"`
	Version  string `json:"version,omitempty" example:"5.5.0"`
	// Stuck is whether it holds a stuck queue.
	Stuck bool `json:"stuck,omitempty"`
	// Subscription is its filter for up to four topics in which the group's clients differ, "-" where
	// it does not subscribe. It is absent while they agree, or if the client could not be asked.
	Subscription string `json:"subscription,omitempty" example:"OrderCreated: paid || shipped"`
}

// TopicTraffic is the traffic of a topic, summed over all brokers.
type TopicTraffic struct {
	Topic string `json:"topic" example:"OrderCreated"`
	// InPerSecond is how many messages arrive; absent until it has been read twice. It leaves out parts
	// that are stale or missing.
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
	// Stale and BrokerIssues are as in [ConsumerGroup].
	Stale        bool          `json:"stale,omitempty"`
	BrokerIssues []BrokerIssue `json:"brokerIssues,omitempty"`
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
	// here. Error says why. The figures are then those of ReadAt. A broker whose offsets can be read,
	// but not its statistics, is busy or denied and has no Issue.
	State  string `json:"state" enums:"ok,waiting,busy,denied,unreachable" example:"ok"`
	Error  string `json:"error,omitempty" example:"connection refused"`
	ReadAt *Time  `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`

	Version   string `json:"version,omitempty" example:"5.5.0"`
	StartedAt *Time  `json:"startedAt,omitempty" swaggertype:"string" format:"date-time"`
	// DiskUsed is the used part of the disk with the commit log, from 0 to 1, DiskFree what the
	// broker says is free. DiskFree is absent if the broker's figure may be that of another disk.
	DiskUsed *float64 `json:"diskUsed,omitempty" example:"0.71"`
	DiskFree string   `json:"diskFree,omitempty" example:"71.6 GiB"`
	// HighDiskUsed is the used part of that disk or of the one with the consume queues, whichever is fuller.
	// It is set only above 0.85, where the broker may reject messages.
	HighDiskUsed *float64 `json:"highDiskUsed,omitempty" example:"0.88"`
	// InPerSecond and OutPerSecond are the messages of the last ten seconds. InPerSecond counts writes to the
	// store, of which a transactional or delayed message takes several.
	InPerSecond  *float64 `json:"inPerSecond,omitempty" example:"4210.5"`
	OutPerSecond *float64 `json:"outPerSecond,omitempty" example:"8110.0"`
	// WriteMillis is how long 99 % of the messages took at most to be written. It is absent before
	// 4.9.4, and after a minute without writes or with one of over ten seconds.
	WriteMillis *float64 `json:"writeMillis,omitempty" example:"1.2"`
	// SendWaitMillis is how long the next message has been waiting; from 200 ms a broker refuses
	// messages.
	SendWaitMillis *int64 `json:"sendWaitMillis,omitempty" example:"0"`
	// OldestMessageAt is how far back the messages reach.
	OldestMessageAt *Time         `json:"oldestMessageAt,omitempty" swaggertype:"string" format:"date-time"`
	Slaves          []SlaveStatus `json:"slaves"`

	// Stale is whether disk, TPS and the other figures above are last known values, those of ReadAt.
	// The broker may still be ok: offsets are read with other requests.
	Stale bool `json:"stale,omitempty"`
	// Issue is set while offsets cannot be read from the master.
	Issue *BrokerIssue `json:"issue,omitempty"`
	// Refusal is why the broker refuses messages; absent if it is not known to. It is disk-full if the
	// disk of its commit log or of its consume queues is full, store-blocked if a write to the commit
	// log hangs, overloaded if its send queue is at the limit where producers get "broker busy", and
	// store-failing if it counts messages that it could not store, such as those above maxMessageSize.
	// The value disk-full lasts until the broker stores messages again. The other values appear once two readings have
	// shown the problem, and remain for about a minute after the last such reading.
	Refusal string `json:"refusal,omitempty" enums:"disk-full,store-blocked,overloaded,store-failing" example:"overloaded"`
	// FailedWrites is set with store-failing: the number of failed writes that the console has counted in the current
	// series of failures. Brokers report them from 4.9.3 on.
	FailedWrites int64 `json:"failedWrites,omitempty" example:"12"`
	// SlowWrites is whether some writes took a second or more, two minutes in a row.
	SlowWrites bool `json:"slowWrites,omitempty"`
	// UndecidedSince is since when the broker has stored transactional messages, but no commit or rollback.
	// It is absent for the first 90 seconds, and until the broker has stored more than ten half messages. The
	// broker stores a half message again at each check, so a single open transaction can set this field after some minutes.
	UndecidedSince *Time `json:"undecidedSince,omitempty"`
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
	// The rest is as in [BrokerTraffic], and absent if the slave could not be read.
	Version  string   `json:"version,omitempty" example:"5.5.0"`
	DiskUsed *float64 `json:"diskUsed,omitempty" example:"0.71"`
	DiskFree string   `json:"diskFree,omitempty" example:"71.6 GiB"`
	ReadAt   *Time    `json:"readAt,omitempty" swaggertype:"string" format:"date-time"`

	// Replication is in-sync; lagging if the slave copies messages, but has been behind for 40 seconds;
	// stalled if it has copied none of those that it lacks for that long; or unreachable if it has not
	// responded for that long. It is absent if it is unknown.
	Replication string `json:"replication,omitempty" enums:"in-sync,lagging,stalled,unreachable" example:"in-sync"`
}

// BrokerTrafficList is a list of masters, sorted by name.
type BrokerTrafficList struct {
	Page
	Items []BrokerTraffic `json:"items"`
}
