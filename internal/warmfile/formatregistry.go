package warmfile

import (
	"net/netip"
	"time"
)

// The stored types of the registry. Their fields are frozen: see the package comment.

// Image is the stored form of [registry.Image].
type Image struct {
	Topics  []Topic
	Members []Member
}

// Topic is the stored form of [registry.Listed].
type Topic struct {
	Name   string
	Config TopicConfig
}

// TopicConfig is the stored form of [registry.TopicConfig].
type TopicConfig struct {
	QueueSpec  QueueSpec
	Order      bool
	MultiTag   bool
	Attributes string
}

// QueueSpec is the stored form of [registry.QueueSpec].
type QueueSpec struct {
	ReadQueues  int32
	WriteQueues int32
	Perm        int32
	SysFlag     int32
}

// Member is the stored form of [registry.ImageMember].
type Member struct {
	MemberInfo    MemberInfo
	Filters       []string
	Topics        []uint32 // indexes into Image.Topics
	Mappings      []Mapping
	Overrides     map[string]QueueSpec
	Wipe          *Wipe
	Grace         time.Duration
	From          netip.Addr
	RequestNumber uint32
}

// MemberInfo is the stored form of [registry.MemberInfo].
type MemberInfo struct {
	Cluster     string
	Addr        string
	Name        string
	ID          int64
	HAAddr      string
	HasHA       bool
	Timeout     time.Duration
	Version     DataVersion
	Acting      uint8 // 0 unset, 1 off, 2 on
	Zone        string
	HasZone     bool
	Source      uint8 // 0 remoting, 1 REST
	Owner       string
	Service     bool
	PeerVersion int
	Language    string
	Probe       ProbeStatus
}

// DataVersion is the stored form of [registry.DataVersion].
type DataVersion struct {
	State     int64
	Timestamp int64
	Counter   int64
}

// ProbeStatus is the stored form of [registry.ProbeStatus].
type ProbeStatus struct {
	State  uint8 // 0 pending, 1 responding, 2 suspended, 3 unreachable
	Since  time.Time
	Reason string
	Detail string
}

// Mapping is the stored form of [registry.Mapping].
type Mapping struct {
	Topic       string
	Said        string // the topic name inside the mapping, as the broker sent it
	Broker      string
	TotalQueues int32
	Epoch       int64
	Scope       string
	HasScope    bool
	Dirty       bool
	CurrIDs     []QueueID
}

// QueueID is the stored form of [registry.QueueID].
type QueueID struct {
	Logical  int32
	Physical int32
}

// Wipe is the stored form of [registry.Wipe].
type Wipe struct {
	At       time.Time
	Revision uint64
	Cause    WipeCause
	Topics   int
}

// WipeCause is the stored form of [registry.Cause].
type WipeCause struct {
	Face      string
	Action    string
	Actor     string
	RequestID string
}
