package warmfile

import "time"

// The stored types of the last day. Their fields are frozen: see the package comment.

// ReadOnlySuffix ends each name in Day.Topics that producers could not write to on that broker.
const ReadOnlySuffix = "\x00"

// Day holds the records of brokers and the history of the last day.
type Day struct {
	Left     []OfflineMember
	Topics   map[string][]string       // by broker name; see [ReadOnlySuffix]
	Expected map[string]ExpectedTopics // by broker name; nil, not empty, in files that predate the field
	Members  []MemberInfo              // registered or awaited when the file was saved
	Wiped    []string                  // brokers whose write permission was wiped
	Began    map[string]time.Time      // since when each broker has accepted no messages
	At       time.Time                 // when the file was saved
	News     []HeadlineEntry           // oldest first
	Counts   Counts
	Past     History
	// MemberCounts is by broker name.
	MemberCounts map[string]MemberCount
}

// MemberCount says how the offline members of a broker set are counted.
type MemberCount struct {
	Surplus         int
	IDsAreAmbiguous bool
}

// OfflineMember is a member that went offline and has not registered again.
type OfflineMember struct {
	MemberInfo MemberInfo
	At         time.Time
	Reason     Sentence
	LastSeen   time.Time
}

// ExpectedTopics holds the topics that a broker is expected to register again, and whether each was writable.
type ExpectedTopics struct {
	Cluster string
	Topics  map[string]bool
}

// HeadlineEntry is a headline with its cause and the names of all brokers concerned.
type HeadlineEntry struct {
	Headline Headline
	Cause    HeadlineCause
	Brokers  []string
}

// Counts holds the numbers of changes and route lookups in steps of 15 seconds.
type Counts struct {
	Rows  []CountsRow // a ring buffer, indexed by step number
	Begin int64       // the number of the first known step
}

// CountsRow holds the counts of one step.
type CountsRow struct {
	Number  int64 // steps since 1970
	Brokers int
	Topics  int
	ByHand  int // manual changes
	Lookups uint64
}

// History holds the overviews of the last day, oldest first.
type History struct {
	Frames []Frame
}

// Frame is the overview at one moment. It lists only the clusters and brokers that changed since the previous frame.
type Frame struct {
	At        time.Time
	Reach     Reach
	Incidents []Incident
	Clusters  map[string]Reach
	Sets      map[string]BrokerState // by broker name
}

// BrokerState is a broker in a [Frame]. An empty state means that the broker was removed.
type BrokerState struct {
	Cluster   string
	BrokerMap BrokerMap
}

// Sentence is the stored form of [api.Sentence].
type Sentence struct {
	Text     string
	Template string
	Values   map[string]any // of basic types, [Time] or [Names]
}

// Headline is the stored form of [api.Headline].
type Headline struct {
	Revision string
	Time     *Time
	Level    string
	Kind     string
	What     Sentence
	Detail   []Sentence
}

// HeadlineCause is the stored form of [api.Cause].
type HeadlineCause struct {
	Face      string
	Action    string
	Actor     string
	RequestID *string
}

// Reach is the stored form of [api.Reach].
type Reach struct {
	Topics          int
	Writable        int
	Readable        int
	ReadOnly        int
	WriteOnly       int
	UnwritableSince *Time
}

// Incident is the stored form of [api.Incident].
type Incident struct {
	ID          string
	Level       string
	Kind        string
	What        Sentence
	Effect      Sentence
	Help        Sentence
	Since       *Time
	Topics      int
	BrokerNames []string
	Restorable  []string
	TopicNames  []string
	Groups      []string
}

// BrokerMap is the stored form of [api.BrokerMap].
type BrokerMap struct {
	BrokerName string
	State      string
	Since      *Time
	Topics     int
	Members    []BrokerOnMap
	Level      string
	Problems   []string
}

// BrokerOnMap is the stored form of [api.BrokerOnMap].
type BrokerOnMap struct {
	BrokerID            int64
	BrokerAddr          string
	Role                string
	State               string
	Since               *Time
	Reason              *Sentence
	ExpiresAt           *Time
	Version             string
	ZoneName            string
	Source              string
	LastUpdateTimestamp int64
}

// Names is the stored form of [api.Names].
type Names struct {
	Names []string
	More  int
}

// Time is the stored form of [api.Time]. gob encodes it with the methods of the embedded time.
type Time struct{ time.Time }
