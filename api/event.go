package api

// The kinds of changes. More may be added.
const (
	KindMember    = "member"
	KindTopic     = "topic"
	KindCluster   = "cluster"
	KindWritePerm = "writePerm"
	KindKV        = "kv"
	KindConfig    = "config"
	KindServer    = "server"
	KindPeer      = "peer"
)

// Kinds returns all kinds.
func Kinds() []string {
	return []string{KindMember, KindTopic, KindCluster, KindWritePerm, KindKV, KindConfig, KindServer, KindPeer}
}

// ChangeSet is everything that one transaction changed, and its cause.
type ChangeSet struct {
	// Revision is the first revision that contains the change. An event that changes nothing, such as
	// a refusal, has the revision at that time.
	Revision string `json:"revision" example:"k7f2mq3a.1843"`
	Time     *Time  `json:"time,omitempty" swaggertype:"string" format:"date-time"`
	Cause    Cause  `json:"cause"`
	// Headline says what the most important of the changes is.
	Headline *Headline `json:"headline,omitempty"`
	// Counts are the numbers of changes by kind, including omitted ones.
	Counts map[string]int `json:"counts"`
	// Truncated is whether Changes is incomplete; GET /events/{revision} returns all.
	Truncated bool     `json:"truncated"`
	Changes   []Change `json:"changes"`
}

// Cause is who changed something, and how.
type Cause struct {
	// Face is the interface: remoting, rest, dashboard or server.
	Face string `json:"face" example:"remoting"`
	// Action is the requested operation.
	Action string `json:"action" example:"registerBroker"`
	// Actor is the remote address (remoting) or the principal (HTTP).
	Actor string `json:"actor" example:"10.0.0.31:51022"`
	// RequestID is the id of the HTTP request.
	RequestID *string `json:"requestId,omitempty" example:"0f9c2a7be1d34c5f"`
}

// Change is the change of one thing. Kind determines which other fields are set.
type Change struct {
	Kind string `json:"kind" enums:"member,topic,cluster,writePerm,kv,config,server,peer" example:"member"`
	// Op is created, changed, deleted, expired, disconnected, rejected, ownerChanged,
	// wiped, restored, started, stopping, draining, serving, massExpiry, massExpiryOver,
	// diverged, converged, unreachable or reachable. More may be added.
	Op         string `json:"op" example:"changed"`
	Cluster    string `json:"cluster,omitempty" example:"DefaultCluster"`
	BrokerName string `json:"brokerName,omitempty" example:"broker-b"`
	BrokerID   *int64 `json:"brokerId,omitempty" example:"0"`
	Topic      string `json:"topic,omitempty" example:"PayDone"`
	// Peer is the address of a peer; Before and After contain the number of differences.
	Peer string `json:"peer,omitempty" example:"10.0.0.2:9876"`
	// Mapping is whether the queue mapping of a static topic changed.
	Mapping   bool    `json:"mapping,omitempty"`
	Namespace *string `json:"namespace,omitempty"`
	Key       *string `json:"key,omitempty"`
	// TopicCount is the number of topics whose write permission was wiped or restored.
	TopicCount *int `json:"topicCount,omitempty"`
	// Before and After contain only the fields that differ. A value of more than 1 KiB is
	// replaced with its length, valueBytes.
	Before map[string]any `json:"before,omitempty"`
	After  map[string]any `json:"after,omitempty"`
	// Undo is the command that sets a key or a setting to its value before, or allows writes
	// again.
	Undo string `json:"undo,omitempty" example:"fingerpost kv put ORDER_TOPIC_CONFIG PayDone 'broker-a:4'"`
	// Code and Detail describe a rejection, a conflict, or the differences from a peer. A member that
	// probes have changed has the code suspended, resumed, unreachable or reachable. A write
	// permission that is restored may have the code broker-restarted, broker-returned or broker-read-only.
	// A running broker that gains or loses the topics of a filter is created with the code entered-filter,
	// or deleted with the code left-filter.
	Code   string `json:"code,omitempty" example:"stale-state-version"`
	Detail string `json:"detail,omitempty"`
}

// The events of a [WatchItem].
const (
	ItemHello    = "hello"
	ItemSnapshot = "snapshot"
	ItemChange   = "change"
	ItemBookmark = "bookmark"
	ItemReset    = "reset"
)

// The reasons for a reset.
const (
	// ResetCompacted means that the changes since the requested revision are not available.
	ResetCompacted = "compacted"
	// ResetRestarted means that the requested revision is from another process.
	ResetRestarted = "restarted"
	// ResetLagged means that the client read too slowly.
	ResetLagged = "lagged"
	// ResetReconfigured means that advertise.addresses has changed. Only watchers of advertised
	// addresses get it.
	ResetReconfigured = "reconfigured"
)

// WatchItem is an item of GET /watch: the data of a server-sent event, or a line of NDJSON. Event
// determines which other fields are set.
type WatchItem struct {
	// Event is hello (the first item), snapshot (a part of the current state, as creations),
	// change, bookmark (the client has everything up to this revision; it also ends a snapshot)
	// or reset (changes were lost: read the state again; the stream continues).
	Event    string `json:"event" enums:"hello,snapshot,change,bookmark,reset" example:"change"`
	Revision string `json:"revision" example:"k7f2mq3a.1843"`
	Time     *Time  `json:"time" swaggertype:"string" format:"date-time"`
	// Reason is the reason for a reset: compacted (the server lacks changes), restarted (the requested revision is from
	// another process), lagged (the client read too slowly) or reconfigured (the rules for advertised addresses changed).
	Reason string `json:"reason,omitempty" enums:"compacted,restarted,lagged,reconfigured"`
	// Waiting is whether the server may lack routes. It then delays snapshots, and repeats
	// hello every 5 seconds. Try another name server, or keep reading.
	Waiting bool `json:"waiting,omitempty"`
	// Cause, Counts, Truncated and Changes are as in a change set. An item has at most 200 changes.
	Cause     *Cause         `json:"cause,omitempty"`
	Counts    map[string]int `json:"counts,omitempty"`
	Truncated bool           `json:"truncated,omitempty"`
	Changes   []Change       `json:"changes,omitempty"`
	// Collapsed is the number of change sets merged into this item by the parameter quiet.
	Collapsed int `json:"collapsed,omitempty"`
}

// EventList is a list of change sets from the history.
type EventList struct {
	Page
	Items []ChangeSet `json:"items"`
	// OldestRevision is the oldest revision in the history.
	OldestRevision string `json:"oldestRevision" example:"k7f2mq3a.1"`
}

// EventPage is a change set with one page of its changes.
type EventPage struct {
	ChangeSet
	Total int    `json:"total" example:"10001"`
	Next  string `json:"next,omitempty"`
}
