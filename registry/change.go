package registry

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Cause is who changed something, and how.
type Cause struct {
	// Face is "remoting", "rest", "dashboard" or "server".
	Face string
	// Action is the requested operation, such as "registerBroker".
	Action string
	// Actor is the remote address (remoting) or the principal (HTTP).
	Actor string
	// RequestID is the id of the HTTP request, or "".
	RequestID string
}

// Op is a kind of change.
type Op uint8

// The kinds of changes.
const (
	OpCreated Op = iota
	OpChanged
	OpDeleted
	OpExpired
	OpDisconnected
	OpRejected
	OpOwnerChanged
	OpWiped
	OpRestored
	OpDiverged
	OpConverged
	OpStarted
	OpStopping
	OpUnreachable
	OpReachable
	OpDraining
	OpServing
	OpMassExpiry
	OpMassExpiryOver
	OpSuspended
	OpResumed
)

var opNames = [...]string{
	"created", "changed", "deleted", "expired", "disconnected", "rejected", "ownerChanged",
	"wiped", "restored", "diverged", "converged", "started", "stopping",
	"unreachable", "reachable", "draining", "serving", "massExpiry", "massExpiryOver",
	"suspended", "resumed",
}

// String returns the name in the API, such as "ownerChanged".
func (o Op) String() string { return opNames[o] }

// Change is everything that one transaction changed, and its cause. It is immutable.
type Change struct {
	// Revision is the first that contains the change. If Step is false, the change is only
	// an event, such as a refusal, and has the revision at that time. Changes with Step have
	// consecutive revisions.
	Revision uint64
	Step     bool
	// Number is the consecutive number of all changes of the process, including events.
	Number uint64
	Time   time.Time
	Cause  Cause

	Members    []MemberChange
	Topics     []*TopicChange
	Clusters   []ClusterChange
	WritePerms []WritePermChange
	KV         []KVChange
	Config     []ConfigChange
	Server     []Op // events of the process, such as its start
	Peers      []PeerChange
	// MinIDs are notices to members of groups whose smallest id changed.
	MinIDs []MinIDChange

	placements []brokerPlacement // sorted
	size       int               // estimated size in bytes, set by the history
}

// Placement is where a broker was at the time of a change.
type Placement struct {
	// Before and After are its clusters, "" if it was not registered.
	Before, After string
	// Wipe is the wipe of its write permission after the change, or nil.
	Wipe *Wipe
}

// Placement returns the placement of a broker. It is known for the brokers that a transaction changed.
func (c *Change) Placement(broker string) (p Placement, known bool) {
	i, known := c.findPlacement(broker)
	if !known {
		return Placement{}, false
	}
	return c.placements[i].Placement, true
}

type brokerPlacement struct {
	Placement
	broker string
}

func (c *Change) findPlacement(broker string) (int, bool) {
	return slices.BinarySearchFunc(c.placements, broker, func(p brokerPlacement, name string) int {
		return strings.Compare(p.broker, name)
	})
}

// recordPlacements records the placements of the changed brokers.
func (c *Change) recordPlacements(before, after *Snapshot) {
	var brokers []string
	for _, x := range c.Members {
		brokers = append(brokers, x.Broker)
	}
	for _, x := range c.Topics {
		brokers = append(brokers, x.Broker)
	}
	for _, x := range c.WritePerms {
		brokers = append(brokers, x.Broker)
	}
	slices.Sort(brokers)
	for _, broker := range slices.Compact(brokers) {
		p := brokerPlacement{broker: broker}
		if g := before.Group(broker); g != nil {
			p.Before = g.Cluster
		}
		if g := after.Group(broker); g != nil {
			p.After, p.Wipe = g.Cluster, after.Wiped(broker)
		}
		c.placements = append(c.placements, p)
	}
}

// MemberChange is the change of a member. Before is nil for a new member, After for a removed
// one. For a rejected registration, After is the registration. See also [MemberChange.OfProbe].
type MemberChange struct {
	Op            Op
	Broker        string
	ID            int64
	Before, After *MemberInfo
	// Code and Detail describe a rejection or a conflict. Args are as in [Error].
	Code, Detail string
	Args         []any
	// LastSeen is the last heartbeat of a removed member, or zero if it sent none to this process.
	LastSeen time.Time
}

// TopicChange is one and the same change of topics on one broker. Before is invalid for created
// topics, After for deleted ones.
type TopicChange struct {
	Op            Op
	Mapping       bool // whether the mappings of static topics changed
	Broker        string
	Before, After QueueSpec
	Topics        []string
}

// ClusterChange is a created or removed cluster.
type ClusterChange struct {
	Op      Op
	Cluster string
}

// WritePermChange is a wiped or restored write permission.
type WritePermChange struct {
	Op     Op
	Broker string
	Topics int
	// Code says how a wipe ended if that is not obvious from the cause. It is one of the constants below, or "".
	Code string
}

// The codes of a [WritePermChange] that ends a wipe.
const (
	// WipeEndedByRestart means that the master restarted without leaving the registry.
	WipeEndedByRestart = "broker-restarted"
	// WipeEndedByReturn means that the master had left the registry and has registered again.
	WipeEndedByReturn = "broker-returned"
	// WipeEndedReadOnly means that the broker itself has registered all its topics as read-only.
	WipeEndedReadOnly = "broker-read-only"
)

// KVChange is a changed or removed key.
type KVChange struct {
	Op             Op
	Namespace, Key string
	Before, After  string
}

// ConfigChange is a setting changed while running. Secret settings are not included.
type ConfigChange struct {
	Key, Before, After string
}

// PeerChange is an event about a peer: it differs from this server (OpDiverged), the number of
// differences has changed (OpChanged) or become zero (OpConverged), or its reachability has
// changed.
type PeerChange struct {
	Op   Op
	Peer string
	// Before and After are the numbers of differences.
	Before, After int
	// Detail names some of the differences, or is the error of an unreachable peer.
	Detail string
}

// MinIDChange is a notice to the members of a group whose smallest id changed.
type MinIDChange struct {
	Broker       string
	MinID        int64
	MinAddr      string
	OfflineAddr  string // address of the removed member, if there is one
	HAAddr       string // HA address of the new member, if there is one
	HasHA        bool   // whether HAAddr was sent
	NoticeToAddr []string
}

func (c *Change) empty() bool {
	return len(c.Members)+len(c.Topics)+len(c.Clusters)+len(c.WritePerms)+len(c.KV)+len(c.Config)+len(c.Server)+len(c.Peers)+len(c.MinIDs) == 0
}

// bytes estimates the memory that keeping the change needs.
func (c *Change) bytes() int {
	n := 320 + 96*len(c.Topics) + 640*len(c.Members) + 64*(len(c.Clusters)+len(c.WritePerms)) + 256*(len(c.Config)+len(c.Server)+len(c.Peers))
	n += 64 * len(c.placements)
	for _, x := range c.Topics {
		n += 16 * len(x.Topics)
		for _, topic := range x.Topics {
			n += len(topic)
		}
	}
	for _, x := range c.Peers {
		n += len(x.Detail)
	}
	for _, m := range c.Members {
		n += len(m.Detail)
		for _, i := range []*MemberInfo{m.Before, m.After} {
			if i != nil {
				n += len(i.Cluster) + len(i.Name) + len(i.Addr) + len(i.HAAddr) + len(i.Zone) + len(i.Probe.Detail)
			}
		}
	}
	for _, m := range c.MinIDs {
		n += 128 + 16*len(m.NoticeToAddr)
	}
	for _, k := range c.KV {
		n += 80 + len(k.Namespace) + len(k.Key) + len(k.Before) + len(k.After)
	}
	for _, k := range c.Config {
		n += len(k.Key) + len(k.Before) + len(k.After)
	}
	return n
}

// FormatRevision formats a revision as "epoch.revision".
func FormatRevision(epoch string, revision uint64) string {
	return epoch + "." + strconv.FormatUint(revision, 10)
}
