package registry

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fingerpost/internal/topicname"
)

// Holder is what a registration depends on: a broker's connection. Holders are compared by
// identity, so the type must be a pointer.
//
// If a broker numbers all requests of its process from 0, its holder may have the method
// RequestNumber() (n uint32, ok bool). It is called during a registration and returns the number of that
// request, by which the registry recognizes a restart.
type Holder interface {
	// Evict is called when none of the holder's members is registered any more. It is
	// called without a lock and must not block.
	Evict(reason string)
}

// Source is how a member registered.
type Source uint8

// The ways to register.
const (
	FromRemoting Source = iota
	FromREST
)

// String returns "remoting" or "rest".
func (s Source) String() string {
	if s == FromREST {
		return "rest"
	}
	return "remoting"
}

// Acting is the value of enableActingMaster. Brokers of 4.x do not send it and are treated
// differently from those that send false.
type Acting uint8

// The values.
const (
	ActingUnset Acting = iota
	ActingOff
	ActingOn
)

// Group is all members with one broker name at one revision. It is immutable.
type Group struct {
	Name    string
	Cluster string
	// Zone is that of the last registration; HasZone is whether it had one.
	Zone    string
	HasZone bool
	// Acting is whether a slave may act as master if the master is missing.
	Acting bool
	// Members are sorted by id.
	Members []Member
	// Revision is that of the last change to anything above.
	Revision uint64
	// everActing is whether Acting has been set at any time, so that topics may still be read-only because of it.
	everActing bool
	h          uint64
}

func (g *Group) key() string  { return g.Name }
func (g *Group) hash() uint64 { return g.h }

// Member is a broker in its group.
type Member struct {
	ID   int64
	Addr string
	// Cluster is the cluster that the member registered. It differs from the group's only
	// if the broker name is used in two clusters.
	Cluster string
	// Filters are the member's filter servers.
	Filters []string
	// Service is [MemberInfo.Service] of the member's last registration.
	Service bool
	// Suspended is whether the member has stopped responding to probes: see [Route.Registered].
	Suspended bool
}

// Addr returns the address of the member with this id, or "".
func (g *Group) Addr(id int64) string {
	if i, ok := g.at(id); ok {
		return g.Members[i].Addr
	}
	return ""
}

// HasMaster reports whether the group has a member with id 0.
func (g *Group) HasMaster() bool { return g.Addr(0) != "" }

func (g *Group) at(id int64) (int, bool) {
	return slices.BinarySearchFunc(g.Members, id, func(m Member, id int64) int { return cmp.Compare(m.ID, id) })
}

// place returns the index of the member that registered as (cluster, addr), or -1.
func (g *Group) place(cluster, addr string) int {
	return slices.IndexFunc(g.Members, func(m Member) bool { return m.Addr == addr && m.Cluster == cluster })
}

func (g *Group) equal(o *Group) bool {
	return g.Zone == o.Zone && g.HasZone == o.HasZone && g.Acting == o.Acting &&
		slices.EqualFunc(g.Members, o.Members, func(a, b Member) bool {
			return a.ID == b.ID && a.Addr == b.Addr && a.Cluster == b.Cluster && a.Service == b.Service &&
				a.Suspended == b.Suspended && slices.Equal(a.Filters, b.Filters)
		})
}

// chooseCluster sets the cluster of the group: the previous one while a member still has it, else
// that of the first member.
func (g *Group) chooseCluster(previous string) {
	g.Cluster = previous
	if !slices.ContainsFunc(g.Members, func(m Member) bool { return m.Cluster == previous }) {
		g.Cluster = g.Members[0].Cluster
	}
}

// smallest returns the smallest id that is not negative: that of the master, or of the slave that
// may act for it. It returns -1 if there is none. Negative ids belong to candidates without a
// role.
func (g *Group) smallest() int64 {
	for _, m := range g.Members {
		if m.ID >= 0 {
			return m.ID
		}
	}
	return -1
}

// MemberInfo is what an address last registered in a cluster.
type MemberInfo struct {
	Cluster, Addr string
	Name          string
	ID            int64
	// HAAddr is the address for slaves; HasHA is whether it was sent.
	HAAddr string
	HasHA  bool
	// Timeout is the time without heartbeats after which the member expires.
	Timeout time.Duration
	Version DataVersion
	Acting  Acting
	Zone    string
	HasZone bool
	Source  Source
	// Owner is the principal that registered the member over REST, "" for remoting.
	Owner string
	// Service marks a REST member that is no RocketMQ broker. Cluster info for mqadmin and dashboards leaves it out,
	// because they would send it broker requests.
	Service bool
	// PeerVersion is the broker's version number, 0 if unknown, and Language its language.
	PeerVersion int
	Language    string
	// Probe is what probes have shown of the member. It is ignored in a registration.
	Probe ProbeStatus
}

// Live is a member's registration at one revision. It is immutable except for the lease. If
// another address takes the member's id, the Live remains until it expires, as in Java.
type Live struct {
	MemberInfo
	// From is that of the last registration.
	From netip.Addr
	// Registered is when the address registered first since it was last removed.
	Registered time.Time
	// Revision is that of the last change of the MemberInfo.
	Revision uint64
	print    Fingerprint
	recentTopics
	// owes is whether the next registration must be compared even if it repeats the last one,
	// which did not name all topics that the broker has or had.
	owes bool
	// unconfirmed is nil for a confirmed member, and otherwise bySavedFile or the end of its last connection.
	unconfirmed  *Cause
	counts       bool        // whether its topics are those of the group
	savedVersion DataVersion // what a saved member had last registered; Version is then unset
	responded    bool        // whether it had responded to probes before this registration
	keepsVersion bool        // KeepVersion of the last registration
	basis        basis       // state at the last comparison, without the group, which would stay in memory
	group        uint64      // revision of the group then
	lease        *lease
	k            string
	h            uint64
}

func (l *Live) key() string  { return l.k }
func (l *Live) hash() uint64 { return l.h }

// LastSeen returns when the member last registered or sent a heartbeat.
func (l *Live) LastSeen() time.Time {
	seen := l.lease.seen.Load()
	if seen < 0 {
		seen = ^seen
	}
	return l.lease.start.Add(time.Duration(seen))
}

// ExpiresAt returns when the member leaves unless it is heard of before. After a pause of the process, a silent
// member has its timeout once more, but at most a minute. A suspended member does not: probes have shown
// that its silence is its own.
func (l *Live) ExpiresAt() time.Time {
	seen, backlogRead := l.LastSeen(), l.lease.excusedUntil()
	regular := seen.Add(l.Timeout)
	if l.lease.excused.Load() == 0 || seen.After(backlogRead) || l.Suspended() {
		return regular
	}
	afterPause := backlogRead.Add(min(l.Timeout, longestRound))
	if staysOnlyForPause := l.Unconfirmed() && !l.isSaved() && !l.hasResponded(); staysOnlyForPause {
		return afterPause
	}
	return latest(regular, afterPause)
}

// KeepsVersion reports whether the last registration had no data version, so that this registry counts one itself.
func (l *Live) KeepsVersion() bool { return l.keepsVersion }

// Lists reports whether the broker's latest registrations contain the topic. It returns false for
// a slave of a live master, whose topics are ignored. It searches the whole list.
func (l *Live) Lists(topic string) bool {
	return l.counts && slices.ContainsFunc(l.topics, func(x *Listed) bool { return x.Name == topic })
}

// lease is the mutable part of a snapshot: when a member sent its last heartbeat, and over which
// connection. It is shared by all snapshots with the member.
type lease struct {
	*pauses
	// seen is the time of the last heartbeat in nanoseconds since start. When the lease has
	// ended, it is the complement, which is negative, and the lease cannot be renewed.
	seen    atomic.Int64
	holders atomic.Pointer[[]Holder] // see held; written under Registry.mu
	sender  sender
}

// touch renews the lease, and returns false if it has ended.
func (l *lease) touch(now time.Time) bool {
	at := int64(now.Sub(l.start))
	for {
		was := l.seen.Load()
		if was < 0 {
			return false
		}
		if was >= at || l.seen.CompareAndSwap(was, at) {
			return true
		}
	}
}

// expire ends the member's lease if it has expired, and reports whether it did.
// A concurrent heartbeat either prevents this or fails.
func (l *Live) expire(now time.Time) bool {
	was := l.lease.seen.Load()
	return was >= 0 && now.After(l.ExpiresAt()) && l.lease.seen.CompareAndSwap(was, ^was)
}

func (l *lease) end() {
	for {
		was := l.seen.Load()
		if was < 0 || l.seen.CompareAndSwap(was, ^was) {
			return
		}
	}
}

// resume undoes end and expire. Registry.mu must be held.
func (l *lease) resume() {
	if was := l.seen.Load(); was < 0 {
		l.seen.Store(^was)
	}
}

// Fingerprint is a hash of a registration's bytes, by which a repeated registration is recognized
// without decoding it. The zero value matches nothing.
type Fingerprint struct {
	Hi, Lo uint64
	Len    int
}

// basis is everything that the effect of a registration depends on, compared by identity. While
// it is unchanged, repeating the registration has no effect.
type basis struct {
	group *Group
	table *table
	rules *Rules
}

// table is all topics of one broker name. It is replaced by every change of the broker's queues,
// so its identity shows whether a plan made without the lock is still valid.
type table struct {
	broker string
	topics index[*Listed]
	wipe   *Wipe
	// unconfirmed are the topics that the broker has not named since it was unconfirmed itself.
	unconfirmed index[*Listed]
	own         *owner
	h           uint64
}

func (t *table) key() string  { return t.broker }
func (t *table) hash() uint64 { return t.h }

// Wipe describes the wiped write permission of a broker.
type Wipe struct {
	At       time.Time
	Revision uint64
	Cause    Cause
	// Topics is the number of topics that the broker had.
	Topics int
}

func liveKey(cluster, addr string) string { return string(appendLiveKey(nil, cluster, addr)) }

// appendLiveKey appends the key of a Live without allocating. Keys are sorted by cluster and
// address. The length at the end makes keys unique if a name contains a zero byte.
func appendLiveKey(b []byte, cluster, addr string) []byte {
	b = append(b, cluster...)
	b = append(b, 0)
	b = append(b, addr...)
	b = append(b, 0)
	return strconv.AppendInt(b, int64(len(cluster)), 10)
}

// isSyncTopic reports whether brokers read the true ids of their group from the topic's route, which therefore
// never shows an acting master.
func isSyncTopic(topic string) bool { return strings.HasPrefix(topic, topicname.SyncPrefix) }
