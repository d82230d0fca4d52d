package api

// PeerList is a list of the peers, sorted by address.
type PeerList struct {
	Page
	Items []Peer `json:"items"`

	// Deprecated: IntervalMillis is the time between comparisons.
	IntervalMillis int64 `json:"intervalMillis" example:"30000"`
}

// Peer is another name server, and the result of its comparison with this one.
type Peer struct {
	// Peer is its remoting address, as configured.
	Peer string `json:"peer" example:"10.0.0.2:9876"`
	// State is unknown (not compared yet), reachable, unreachable, or self (the address
	// belongs to this server).
	State string `json:"state" enums:"unknown,reachable,unreachable,self" example:"reachable"`
	// Since is when the state began.
	Since *Time `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	// Software is fingerpost, java or other. Version is the RocketMQ version, absent for
	// fingerpost.
	Software string `json:"software,omitempty" enums:"fingerpost,java,other" example:"java"`
	Version  string `json:"version,omitempty" example:"5.5.0"`
	// CheckedAt is the time of the last successful comparison, and LastError the error of the last
	// comparison, absent if it succeeded.
	CheckedAt *Time  `json:"checkedAt,omitempty" swaggertype:"string" format:"date-time"`
	LastError string `json:"lastError,omitempty" example:"dial tcp 10.0.0.2:9876: connect: connection refused"`
	// The counts are those of the peer. TopicCount is absent if the peer does not list topics.
	BrokerCount int  `json:"brokerCount" example:"3"`
	MemberCount int  `json:"memberCount" example:"6"`
	TopicCount  *int `json:"topicCount,omitempty" example:"214"`
	// Differences is the number of differences that were found at least twice, ByKind the
	// same by kind, and Pending the number of those that were found once.
	Differences int            `json:"differences" example:"0"`
	ByKind      map[string]int `json:"byKind"`
	Pending     int            `json:"pending" example:"0"`
	// Notes say what could not be compared: topics-not-listed, routes-not-ready,
	// truncated, no-shared-broker. More may be added.
	Notes []string `json:"notes" example:"topics-not-listed"`

	// Deprecated: TookMillis is the duration of the last successful comparison.
	TookMillis int64 `json:"tookMillis" example:"3"`
	// Deprecated: ClusterCount is the number of the peer's clusters.
	ClusterCount int `json:"clusterCount" example:"1"`
	// Deprecated: RoutesAsked is the number of routes compared so far in the current round.
	RoutesAsked int `json:"routesAsked" example:"0"`
	// Deprecated: RoutesTotal is the number of routes in the current round.
	RoutesTotal int `json:"routesTotal" example:"0"`
	// Deprecated: RoutesCheckedAt is when the last round ended.
	RoutesCheckedAt *Time `json:"routesCheckedAt,omitempty" swaggertype:"string" format:"date-time"`
}

// PeerDiff is a page of the differences from a peer, sorted by kind and name.
type PeerDiff struct {
	Page
	Peer  Peer             `json:"peer"`
	Items []PeerDifference `json:"items"`
}

// PeerDifference is a difference between this server and a peer. Kind determines which other
// fields are set.
type PeerDifference struct {
	// Kind is broker, member, topic, route (a topic on one broker), kv or setting. More may be
	// added.
	Kind       string  `json:"kind" enums:"broker,member,topic,route,kv,setting" example:"broker"`
	Topic      string  `json:"topic,omitempty" example:"OrderCreated"`
	BrokerName string  `json:"brokerName,omitempty" example:"broker-b"`
	BrokerID   *int64  `json:"brokerId,omitempty" example:"0"`
	Namespace  *string `json:"namespace,omitempty"`
	Key        *string `json:"key,omitempty"`
	// Difference is only-here, only-there, or value (both servers have it with other values).
	Difference string `json:"difference" enums:"only-here,only-there,value" example:"only-here"`
	// Here and There are the properties on this server and on the peer. If both have the
	// thing, they contain only the properties that differ. A value of more than 1 KiB is
	// replaced with its length, valueBytes.
	Here  map[string]any `json:"here,omitempty"`
	There map[string]any `json:"there,omitempty"`
	// Since is when the difference was first found.
	Since *Time `json:"since,omitempty" swaggertype:"string" format:"date-time"`

	// Deprecated: TopicCount is the number of topics that the peer lacks because it lacks this broker.
	TopicCount int `json:"topicCount,omitempty" example:"214"`
}
