package warmfile

import "time"

// The stored types of release 0.1.0. Their fields are frozen: see the package comment.

// Version1 is the body of the file of release 0.1.0. Groups refer to Names, Configs and Specs by index.
// Fields that the registry derives itself are omitted.
type Version1 struct {
	Names    []string
	Configs  []TopicConfig
	Specs    []QueueSpec
	Groups   []GroupV1
	Mappings []Mapping
}

// GroupV1 holds the members and topics of one broker name.
type GroupV1 struct {
	Name    string
	Members []MemberV1                         // sorted by id
	Part    struct{ Topics, Configs []uint32 } // the topics as registered
	Seen    []uint32                           // the queues of each topic as routes show them
	Wipe    *Wipe
}

// MemberV1 is a master or slave.
type MemberV1 struct {
	MemberInfo MemberInfo
	Filters    []string
	Left       time.Duration // remaining timeout of an unconfirmed member
}
