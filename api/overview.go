package api

// Sentence is a text for people. The server has written Text in the caller's language. The
// dashboard writes its own from Template, so that names can be links and times are local.
type Sentence struct {
	Text string `json:"text" example:"trade-a lost its master"`
	// Template is the English text with names in braces, and Values are what they stand for:
	// names, numbers, times in RFC 3339, and lists of names (Names).
	Template string         `json:"template" example:"{broker} lost its master"`
	Values   map[string]any `json:"values,omitempty"`
}

// Names is a value of a sentence: one or two names and the number of further ones, as in
// "OrderPaid, OrderSent and 4 more".
type Names struct {
	Names []string `json:"names" example:"OrderPaid,OrderSent"`
	More  int      `json:"more,omitempty" example:"4"`
}

// Reach counts the topics by what their routes allow; a broker may still reject a request. A topic is
// writable if at least one broker with a master has writable queues of it, and readable if at
// least one broker has readable queues of it. An ordered topic is writable if that is true for all
// brokers that its order configuration names. A suspended broker serves nobody, and a topic is not writable
// while its route sends producers to one. Topics of brokers that left are counted until those are forgotten; topics that brokers make for
// themselves are not. No topics are counted while clients get the routes of a peer; an incident of the
// kind behind reports that state.
type Reach struct {
	Topics   int `json:"topics" example:"5139"`
	Writable int `json:"writable" example:"3935"`
	Readable int `json:"readable" example:"5139"`
	// ReadOnly is the number of topics that their own brokers closed for producers, WriteOnly of
	// those closed for consumers. They are not writable, or not readable, on purpose.
	ReadOnly  int `json:"readOnly,omitempty" example:"0"`
	WriteOnly int `json:"writeOnly,omitempty" example:"0"`
	// UnwritableSince is since when some topic is not writable; absent if all are, and for clusters.
	UnwritableSince *Time `json:"unwritableSince,omitempty" swaggertype:"string" format:"date-time"`
}

// Unwritable returns the number of topics that producers cannot write to although they should.
func (r Reach) Unwritable() int { return r.Topics - r.Writable - r.ReadOnly }

// Unreadable returns the number of topics that consumers cannot read from although they should.
func (r Reach) Unreadable() int { return r.Topics - r.Readable - r.WriteOnly }

// Overview answers whether all routes are writable and readable, and if not, why. With the parameter at
// it describes an earlier moment.
type Overview struct {
	Revision string `json:"revision" example:"k7f2mq3a.1842"`
	// At is the moment that is described, Past whether it was requested.
	At   *Time `json:"at,omitempty" swaggertype:"string" format:"date-time"`
	Past bool  `json:"past"`
	// Oldest is the earliest moment that can be requested.
	Oldest *Time `json:"oldest,omitempty" swaggertype:"string" format:"date-time"`
	// Answer says whether all routes are writable and readable, Note what else matters: who is not hit,
	// or for how long all has been well.
	Answer Sentence `json:"answer"`
	Note   Sentence `json:"note"`
	Reach  Reach    `json:"reach"`
	// Incidents has one entry for each problem, the worst first, and a cause before its effects.
	Incidents []Incident `json:"incidents"`
	// Clusters are sorted by name.
	Clusters []ClusterMap `json:"clusters"`
	// News are the latest headlines until At, newest first.
	News []Headline `json:"news"`
	// NameServers are the name servers that a standalone console reads. They are absent for earlier moments.
	NameServers []NameServer `json:"nameServers,omitempty"`
}

// NameServer is a name server that a console reads.
type NameServer struct {
	Address string `json:"address" example:"10.0.0.2:9876"`
	// State is unknown until the first request has ended.
	State string `json:"state" enums:"unknown,reachable,unreachable" example:"reachable"`
	// Since is when the state began.
	Since *Time `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	// Error says why it is unreachable, or why its topics cannot be read.
	Error string `json:"error,omitempty" example:"connection refused"`
}

// Incident is a problem that keeps somebody from writing, reading or consuming, or soon may.
type Incident struct {
	// ID identifies the incident while it lasts, also if its kind changes because it gets worse.
	ID string `json:"id" example:"broker/trade-a"`
	// Level is bad if somebody cannot write, read or consume now, and warn if that is about to happen.
	Level string `json:"level" enums:"bad,warn" example:"bad"`
	// Kind is no-master, writes-stopped, silent, gone, slave-gone, missing-topics, order-conf, suspended, duplicate-id,
	// unprobed, foreign-service, unreadable-queues, behind, registering, disk, partly-stopped, advertise, controller, peer or
	// check; in a console also partly-suspended, group, topics-unread, statistics-unread, broker-refusing, broker-unreachable,
	// broker-denied, broker-busy, broker-disk-filling, broker-slow-writes or broker-replication.
	// An earlier moment for which the server has saved no data has only an incident of the kind no-data.
	// The kind broker-undecided-transactions is no longer raised. More may be added.
	Kind string `json:"kind" example:"no-master"`
	// What says what happened, Effect whom it hits, and Help what to do.
	What   Sentence `json:"what"`
	Effect Sentence `json:"effect"`
	Help   Sentence `json:"help"`
	Since  *Time    `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	// Topics is the number of topics that it takes down, alone or with others.
	Topics int `json:"topics" example:"1204"`
	// BrokerNames are the brokers concerned.
	BrokerNames []string `json:"brokerNames" example:"trade-a,trade-b"`
	// Restorable are the brokers concerned whose write permission can be restored.
	Restorable []string `json:"restorable,omitempty" example:"trade-b"`
	// TopicNames are the first ten of the topics by name, Groups up to ten consumer groups concerned.
	// Both are absent for callers who may not list topics.
	TopicNames []string `json:"topicNames,omitempty" example:"OrderCreated,OrderPaid"`
	Groups     []string `json:"groups,omitempty" example:"order-svc"`
}

// ClusterMap is all broker sets of a cluster.
type ClusterMap struct {
	ClusterName string      `json:"clusterName" example:"TradeCluster"`
	Reach       Reach       `json:"reach"`
	Sets        []BrokerMap `json:"sets"` // sorted by name
}

// BrokerMap is a broker set on the map. Brokers that left stay on it for a day, or until somebody
// forgets them.
type BrokerMap struct {
	BrokerName string `json:"brokerName" example:"trade-a"`
	// Level is the health of the set: ok without problems, bad if an incident of that level concerns it, and otherwise warn.
	Level string `json:"level" enums:"ok,warn,bad" example:"bad"`
	// Problems are the codes of its problems, as in its cluster.
	Problems []string `json:"problems,omitempty" example:"no-master"`
	// State describes only the master. It is late, stopped (its write permission is wiped), suspended,
	// no-master, gone, or otherwise well.
	State string `json:"state" enums:"well,late,stopped,suspended,no-master,gone" example:"no-master"`
	// Since is when it got into this state.
	Since *Time `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	// Topics is the number of its topics.
	Topics  int           `json:"topics" example:"1204"`
	Members []BrokerOnMap `json:"members"` // sorted by id
}

// BrokerOnMap is a member of a broker set on the map.
type BrokerOnMap struct {
	BrokerID   int64  `json:"brokerId" example:"0"`
	BrokerAddr string `json:"brokerAddr" example:"10.8.0.11:10911"`
	// Role is master, slave or actingMaster.
	Role string `json:"role" enums:"master,slave,actingMaster" example:"master"`
	// State is live, late, suspended or gone.
	State string `json:"state" enums:"live,late,suspended,gone" example:"gone"`
	// Since is when it left or was suspended, and Reason why.
	Since  *Time     `json:"since,omitempty" swaggertype:"string" format:"date-time"`
	Reason *Sentence `json:"reason,omitempty"`
	// ExpiresAt is when a broker that is late is removed.
	ExpiresAt *Time `json:"expiresAt,omitempty" swaggertype:"string" format:"date-time"`
	// Version is the version of RocketMQ, such as 5.5.0, or REST.
	Version string `json:"version,omitempty" example:"5.5.0"`
	// ZoneName is the last zone of a broker that is gone.
	ZoneName string `json:"zoneName,omitempty" example:"cn-hz-a"`
	// Source is how a broker that is gone had registered: remoting or rest.
	Source string `json:"source,omitempty" enums:"remoting,rest" example:"remoting"`
	// LastUpdateTimestamp is the last heartbeat of a broker that is gone, in milliseconds since 1970; absent if unknown.
	LastUpdateTimestamp int64 `json:"lastUpdateTimestamp,omitempty" example:"1764400012345"`
}

// Headline says in one line what a change set did.
type Headline struct {
	// Revision and Time are absent within a change set, which has them itself.
	Revision string `json:"revision,omitempty" example:"k7f2mq3a.1843"`
	Time     *Time  `json:"time,omitempty" swaggertype:"string" format:"date-time"`
	// Level is bad if topics became unwritable or unreadable, warn if that is about to happen,
	// and otherwise empty.
	Level string `json:"level,omitempty" enums:"bad,warn"`
	// Kind selects the icon: came, gone, late, changed, stopped, allowed or server.
	Kind string `json:"kind" example:"gone"`
	// What is the headline. Detail says where it happened, why, and who did it.
	What   Sentence   `json:"what"`
	Detail []Sentence `json:"detail,omitempty"`
}

// Timeline is the last hour or day in steps.
type Timeline struct {
	From       *Time `json:"from,omitempty" swaggertype:"string" format:"date-time"`
	StepMillis int64 `json:"stepMillis" example:"15000"`
	// Kept is the index of the first step that has data; earlier steps have the value 0.
	Kept int `json:"kept" example:"0"`
	// Brokers, Topics and ByHand count changes in each step: of brokers, of topics, and by people.
	Brokers []int `json:"brokers"`
	Topics  []int `json:"topics"`
	ByHand  []int `json:"byHand"`
	// Lookups are the lookups per second.
	Lookups []float64 `json:"lookups"`
	// Trouble are the times in which topics were not writable or readable, or a broker had an incident.
	Trouble []Trouble `json:"trouble"`
}

// Trouble is a time of trouble. To is absent if it lasts.
type Trouble struct {
	From  *Time    `json:"from,omitempty" swaggertype:"string" format:"date-time"`
	To    *Time    `json:"to,omitempty" swaggertype:"string" format:"date-time"`
	Level string   `json:"level" enums:"bad,warn" example:"bad"`
	What  Sentence `json:"what"`
}
