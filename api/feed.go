package api

// FeedProtocol is the subprotocol of the websocket at /ws. It contains the version. A client that
// requests no subprotocol gets this one.
const FeedProtocol = "namesrv.v1"

// The operations of a [FeedRequest].
const (
	FeedSubscribe   = "subscribe"
	FeedUnsubscribe = "unsubscribe"
	FeedPing        = "ping"
)

// FeedRequest is a message from a client of the websocket. Until its first subscription, a client
// receives a snapshot and the changes without an id, and plain text requests a new snapshot.
type FeedRequest struct {
	Op string `json:"op" enums:"subscribe,unsubscribe,ping" example:"subscribe"`
	// ID names the subscription and is repeated in its messages. Subscribing with an id that is in
	// use replaces that subscription.
	ID string `json:"id,omitempty" example:"s1"`
	// Kinds, Topics, Brokers and Clusters are the filter: a change must match one value of each
	// non-empty list. A list has up to 100 names, which may contain * and ?.
	Kinds    []string `json:"kinds,omitempty" example:"member"`
	Topics   []string `json:"topics,omitempty" example:"Order*"`
	Brokers  []string `json:"brokers,omitempty"`
	Clusters []string `json:"clusters,omitempty"`
	// Since requests the changes after a revision. If they are no longer in the history, or the
	// server has restarted, a reset is sent instead.
	Since string `json:"since,omitempty" example:"k7f2mq3a.1842"`
	// Snapshot requests the current state before any change. It overrides Since.
	Snapshot bool `json:"snapshot,omitempty"`
	// Advertised requests advertised addresses in brokerAddr, and a reset when their rules change.
	Advertised bool `json:"advertised,omitempty"`
}

// FeedMessage is a message from the server on the websocket. Op determines which other fields are
// set.
type FeedMessage struct {
	// Op is hello (the first message), ack (of subscribe or unsubscribe), snapshot (a part of the
	// current state), changes, bookmark (the client has everything up to this revision), reset
	// (changes were lost: request a snapshot), error or pong.
	Op string `json:"op" enums:"hello,ack,snapshot,changes,bookmark,reset,error,pong" example:"changes"`
	// ID is that of the subscription.
	ID       string `json:"id,omitempty" example:"s1"`
	Revision string `json:"revision,omitempty" example:"k7f2mq3a.1843"`
	// Time is the server's time, from which the page derives the offset of its clock.
	Time *Time `json:"time,omitempty" swaggertype:"string" format:"date-time"`

	*FeedHello
	*FeedSnapshot
	*FeedChanges

	// Heard are the brokers that sent a heartbeat since the last bookmark.
	Heard []FeedHeard `json:"heard,omitempty"`
	// Reason is the reason for a reset.
	Reason string `json:"reason,omitempty" enums:"compacted,restarted,lagged,reconfigured"`
	// Waiting is whether the server may lack routes. It then delays snapshots, and repeats
	// ack every 5 seconds. Try another name server, or keep reading.
	Waiting bool `json:"waiting,omitempty"`
	// Problem is the reason for an error.
	Problem *Problem `json:"problem,omitempty"`
}

// FeedHello describes the server and the caller.
type FeedHello struct {
	Epoch   string `json:"epoch" example:"k7f2mq3a"`
	Version string `json:"version" example:"1.0.0"`
	// Assets is the version of the dashboard's files; a page with another version should reload.
	Assets string `json:"assets,omitempty" example:"v-8d1f0c2ab3e49f70"`
	// Role is viewer, registrar or admin.
	Role string `json:"role" enums:"viewer,registrar,admin" example:"viewer"`
	// HeartbeatMillis is the longest time between two messages of a subscription, or 0 with bookmarks=false.
	HeartbeatMillis int64 `json:"heartbeatMillis" example:"15000"`
}

// FeedSnapshot is a part of the state at the message's revision: brokers, wiped write permissions
// and topics. Everything else is read over REST.
type FeedSnapshot struct {
	// First and Last mark the first and the last part of the snapshot.
	First      bool            `json:"first,omitempty"`
	Last       bool            `json:"last,omitempty"`
	Members    []Member        `json:"members,omitempty"`
	WritePerms []FeedWritePerm `json:"writePerms,omitempty"`
	// TopicsHidden is whether topics are omitted because listing them requires a credential.
	TopicsHidden bool `json:"topicsHidden,omitempty"`
	// Outline is in the part with the last brokers, if at least 1,000 topics follow.
	Outline *FeedOutline `json:"outline,omitempty"`
	// Layouts are the queues that topics refer to, sorted by broker name.
	Layouts [][]QueueData `json:"layouts,omitempty"`
	Topics  []FeedTopic   `json:"topics,omitempty"`
}

// FeedOutline summarizes the topics of a snapshot before they arrive.
type FeedOutline struct {
	// Topics is the number of topics in the snapshot.
	Topics  int                 `json:"topics" example:"8214"`
	Brokers []FeedBrokerOutline `json:"brokers"`
}

// FeedBrokerOutline counts the topics of a snapshot on one broker name.
type FeedBrokerOutline struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	TopicCount int    `json:"topicCount" example:"1121"`
	// Unwritable is how many of them are not writable on any broker.
	Unwritable int `json:"unwritable,omitempty" example:"214"`
}

// FeedWritePerm is a wiped write permission.
type FeedWritePerm struct {
	BrokerName string `json:"brokerName" example:"broker-a"`
	Since      *Time  `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	Actor      string `json:"actor,omitempty" example:"token:ops"`
	TopicCount int    `json:"topicCount" example:"1121"`
}

// FeedTopic is a topic in a snapshot. Thousands of topics have the same queues, so these are sent
// only once: Layout is the index, from 0, into the layouts of all parts.
type FeedTopic struct {
	Topic  string `json:"topic" example:"OrderCreated"`
	Layout int    `json:"layout" example:"0"`
	// UpdatedAt is when the topic's own data last changed.
	UpdatedAt *Time `json:"updatedAt,omitempty" swaggertype:"string" format:"date-time"`
	FeedTopicFacts
}

// FeedTopicFacts are the properties of a topic besides its queues.
type FeedTopicFacts struct {
	// MessageType is absent if it is NORMAL.
	MessageType string `json:"messageType,omitempty" example:"FIFO"`
	Order       bool   `json:"order,omitempty"`
	// Mapping is whether it is a static topic.
	Mapping bool `json:"mapping,omitempty"`
}

// FeedChanges are change sets in order, with the current state of what they change.
type FeedChanges struct {
	Items []ChangeSet `json:"items"`
	// Groups are the current brokers of every broker name in which the items change a broker.
	Groups []FeedGroup `json:"groups,omitempty"`
	// Facts are the properties of changed topics, if they are not the defaults.
	Facts []FeedFacts `json:"facts,omitempty"`
}

// FeedGroup is the brokers with one name, none if all were removed.
type FeedGroup struct {
	BrokerName string   `json:"brokerName" example:"broker-a"`
	Members    []Member `json:"members"`
}

// FeedFacts are the properties of one topic.
type FeedFacts struct {
	Topic string `json:"topic" example:"OrderCreated"`
	FeedTopicFacts
}

// FeedHeard is the time of a broker's last heartbeat.
type FeedHeard struct {
	BrokerName          string `json:"brokerName" example:"broker-a"`
	BrokerID            int64  `json:"brokerId" example:"0"`
	LastUpdateTimestamp int64  `json:"lastUpdateTimestamp" example:"1764400012345"`
}
