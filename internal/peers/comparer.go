package peers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// comparer periodically compares this server's registry with that of one other name server (the
// peer), and keeps the latest report.
type comparer struct {
	peer       *peerClient
	opts       Options
	lastReport atomic.Pointer[Report]
	// compareRequests triggers an immediate comparison. The requester sends a channel, which the
	// comparer closes when that comparison is done.
	compareRequests     chan chan struct{}
	differenceFirstSeen map[string]time.Time // when each current difference was first found; used only by [comparer.run]
	knownRoutes         routeFindings        // used only by [comparer.run]
	removed             chan struct{}        // closed when the peer is removed from the peer list
}

func newComparer(peer *peerClient, o Options) *comparer {
	x := &comparer{peer: peer, opts: o, compareRequests: make(chan chan struct{}), removed: make(chan struct{})}
	x.lastReport.Store(&Report{Peer: api.Peer{
		Peer:   peer.addr,
		State:  Unknown,
		Since:  api.TimeOf(peer.addedAt),
		ByKind: map[string]int{},
		Notes:  []string{},
	}})
	return x
}

// memberCheckInterval is how often the peer's members (masters and slaves) are counted while
// waiting for the next full comparison. If the count has changed or the peer does not respond, the
// comparison starts at once.
const memberCheckInterval = 30 * time.Second

// run repeats the comparison until ctx ends. isInOtherCluster reports whether the peer belongs to another cluster.
func (x *comparer) run(ctx context.Context, isInOtherCluster func() bool) {
	var requestDone chan struct{}
	for {
		wait := x.refreshReport(ctx, isInOtherCluster)
		if ctx.Err() != nil {
			return
		}

		if requestDone != nil {
			close(requestDone)
		}
		requestDone = x.waitUntilDue(ctx, wait)
		if ctx.Err() != nil {
			return
		}
	}
}

// compareSoon starts a comparison, unless one is under way.
func (x *comparer) compareSoon() {
	select {
	case x.compareRequests <- make(chan struct{}):
	default:
	}
}

// waitUntilDue blocks until the next comparison is due or ctx ends. If a request ended the wait, it
// returns the requester's channel, to be closed after the comparison. Otherwise it returns nil.
func (x *comparer) waitUntilDue(ctx context.Context, wait time.Duration) chan struct{} {
	// If the peer was unreachable, stop waiting as soon as it responds again.
	var reconnected chan struct{}
	if x.lastReport.Load().State == Unreachable {
		reconnected = x.peer.firstPollSucceeded
	}

	for ; ; wait -= memberCheckInterval {
		select {
		case <-time.After(min(wait, memberCheckInterval)):
		case done := <-x.compareRequests:
			return done
		case <-reconnected:
			return nil
		case <-ctx.Done():
			return nil
		}
		if wait <= memberCheckInterval || !x.hasSameMemberCount(ctx) {
			return nil
		}
	}
}

// hasSameMemberCount reports whether the peer responds and has as many members as at the last comparison.
func (x *comparer) hasSameMemberCount(ctx context.Context) bool {
	count := 0
	err := x.peer.withSession(ctx, func(s session) error {
		count = countMembers(s.brokerList.ClusterInfo)
		return nil
	})
	return err == nil && count == x.lastReport.Load().MemberCount
}

func countMembers(info *wire.ClusterInfo) (count int) {
	for _, b := range info.Brokers {
		count += len(b.Addrs)
	}
	return count
}

// refreshReport runs one comparison, stores its report, and returns the time until the next one.
func (x *comparer) refreshReport(ctx context.Context, isInOtherCluster func() bool) time.Duration {
	began := time.Now()
	c, err := x.compare(ctx)
	if ctx.Err() != nil {
		return 0
	}

	now := time.Now()
	old := x.lastReport.Load()
	r := *old
	r.LastError = ""
	state := Reachable
	wait := x.opts.Interval
	// If the peer's address is known to be this server's own, keep the state Self after an error.
	// Otherwise the state would become Unreachable during shutdown, when this server cannot connect
	// to itself.
	stillSelf := err != nil && old.State == Self

	switch {
	case errors.Is(err, ErrSameServer), stillSelf:
		state = Self
		r.Software = softwareFingerpost
	case err != nil:
		state = Unreachable
		wait = x.opts.RecheckDelay
		r.LastError = err.Error()
	default:
		r.CheckedAt = api.TimeOf(now)
		r.TookMillis = now.Sub(began).Milliseconds()
		r.setSummary(c)
		x.confirmDifferences(&r, c, now)
		// Add the "other cluster" note only for differences that have lasted, because servers that
		// have just started may briefly have no broker in common.
		if r.Differences > 0 && isInOtherCluster() {
			r.Notes = append(r.Notes, NoteOtherCluster)
		}
		if r.Pending > 0 {
			wait = x.opts.RecheckDelay
		}
	}

	if state != old.State {
		r.State = state
		r.Since = api.TimeOf(now)
	}

	x.lastReport.Store(&r)
	x.recordChangeEvents(old, &r)
	return wait
}

// compare connects to the peer and compares it with this server.
func (x *comparer) compare(ctx context.Context) (c *Comparison, err error) {
	namespaces := x.opts.Registry.Snapshot().KVNamespaces()
	namespaces = namespaces[:min(len(namespaces), maxNamespaces)]
	if !slices.Contains(namespaces, registry.OrderNamespace) {
		namespaces = append(namespaces, registry.OrderNamespace)
	}

	local := localServer{registry: x.opts.Registry, canHoldServices: !x.opts.IsMirror}
	last := x.lastReport.Load()
	err = x.peer.withSession(ctx, func(s session) error {
		c = &Comparison{
			routeRequestInterval: time.Second / time.Duration(x.opts.RoutesPerSecond),
			known:                x.knownRoutes,
			filterForReport:      x.filterForReport,
			confirmed:            last.Items,
			isRecheck:            last.Pending > 0,
		}
		c, err = c.run(ctx, local, s, namespaces)
		return err
	})
	if err != nil {
		return c, err
	}

	x.knownRoutes = c.known
	return c, nil
}

func (x *comparer) filterForReport(differences []api.PeerDifference) []api.PeerDifference {
	s := x.opts.Registry.Snapshot()
	differences = slices.DeleteFunc(differences, func(d api.PeerDifference) bool { return isUnusedWritePerm(&d, s) })
	if x.opts.IsMirror { // a mirror gets no registrations
		return differences
	}
	return withoutUnlistedTopics(differences, s)
}

// isUnusedWritePerm reports whether only the write permission differs, on a broker set to which no producer can send
// because it has no master. With an acting master, that permission decides whether routes show the slave as master.
func isUnusedWritePerm(d *api.PeerDifference, s *registry.Snapshot) bool {
	g := s.Group(d.BrokerName)
	if g == nil || g.HasMaster() || g.Acting {
		return false
	}

	permHere, _ := d.Here["perm"].(int32)
	permThere, _ := d.There["perm"].(int32)
	isOneProperty := len(d.Here) == 1 && len(d.There) == 1
	return isOneProperty && permHere^permThere == registry.PermWrite
}

// maxNamespaces limits the KV config namespaces that are compared. [registry.OrderNamespace] is compared even beyond the
// limit.
const maxNamespaces = 100

// softwareFingerpost is the value of [api.Peer.Software] for a Fingerpost peer.
const softwareFingerpost = "fingerpost"

// setSummary copies the peer's software, version, counts and notes from c into the report.
func (r *Report) setSummary(c *Comparison) {
	r.Software = "other"
	r.Version = c.RemoteBrokerList.Version.String()
	switch {
	case c.RemoteBrokerList.Epoch != "":
		r.Software = softwareFingerpost
		r.Version = ""
	case c.RemoteBrokerList.Language == wire.Java:
		r.Software = "java"
	}

	r.BrokerCount = len(c.RemoteBrokerList.Brokers)
	r.MemberCount = countMembers(c.RemoteBrokerList.ClusterInfo)
	r.TopicCount = c.RemoteTopicCount
	r.Notes = append([]string{}, c.Notes...)
	r.ClusterCount = len(c.RemoteBrokerList.Clusters)
	r.RoutesAsked = c.routesCompared
	r.RoutesTotal = c.routesTotal
	if c.routesCompared == c.routesTotal {
		r.RoutesCheckedAt = r.CheckedAt
	}
}

// maxDifferences is the maximum number of differences kept for a peer.
const maxDifferences = 10_000

// confirmDifferences adds to the report the differences that have lasted for [Options.RecheckDelay], and counts newer
// differences as pending. It forgets differences that were not found again.
func (x *comparer) confirmDifferences(r *Report, c *Comparison, now time.Time) {
	if c.isTruncated {
		r.Notes = append(r.Notes, NoteTruncated)
	}

	r.Items = nil
	r.ByKind = make(map[string]int)
	r.Pending = 0
	firstSeen := make(map[string]time.Time)
	// A mirror gets its first brokers only when it has read their topics, and the wait is not the server's fault.
	isMirrorUnread := x.opts.IsMirror && len(x.opts.Registry.Snapshot().Groups()) == 0 && r.BrokerCount > 0
	hasNewRouteDifference := false

	for _, d := range c.Differences {
		description := FormatDifference(&d)
		since, seenBefore := x.differenceFirstSeen[description]
		if !seenBefore || isMirrorUnread {
			since = now
		}
		if !seenBefore && d.Topic != "" {
			hasNewRouteDifference = true
		}
		firstSeen[description] = since

		if now.Sub(since) < x.opts.RecheckDelay {
			r.Pending++
			continue
		}

		if d.Kind == KindBrokerSet && d.Difference == onlyHere {
			d.TopicCount = x.opts.Registry.Snapshot().BrokerTopicCount(d.BrokerName)
		}
		d.Since = api.TimeOf(since)
		r.Items = append(r.Items, d)
		r.ByKind[d.Kind]++
	}

	x.differenceFirstSeen = firstSeen
	r.Differences = len(r.Items)
	if hasNewRouteDifference && x.opts.RefreshMirror != nil {
		x.opts.RefreshMirror()
	}
}

const maxDifferencesInEvent = 5

// recordChangeEvents adds events to the registry's history if the peer has become reachable or
// unreachable, or if its differences have changed.
func (x *comparer) recordChangeEvents(old, r *Report) {
	recordEvent := func(c registry.PeerChange) {
		c.Peer = x.peer.addr
		x.opts.Registry.Report(registry.Change{
			Cause: registry.Cause{Face: "server", Action: "comparePeers"},
			Peers: []registry.PeerChange{c},
		})
	}

	switch {
	case r.State == old.State:
	case r.State == Unreachable:
		recordEvent(registry.PeerChange{Op: registry.OpUnreachable, Detail: r.LastError})
	case old.State == Unreachable:
		recordEvent(registry.PeerChange{Op: registry.OpReachable})
	}

	alreadyReported := make(map[string]bool)
	for _, d := range old.Items {
		alreadyReported[FormatDifference(&d)] = true
	}
	var newDifferences []string
	for _, d := range r.Items {
		if !alreadyReported[FormatDifference(&d)] {
			newDifferences = append(newDifferences, describeDifference(&d))
		}
	}

	c := registry.PeerChange{Op: registry.OpChanged, Before: len(old.Items), After: len(r.Items)}
	switch {
	case len(newDifferences) > 0:
		c.Op = registry.OpDiverged
		c.Detail = strings.Join(newDifferences[:min(len(newDifferences), maxDifferencesInEvent)], "; ")
		if len(newDifferences) > maxDifferencesInEvent {
			c.Detail += fmt.Sprintf("; and %d more", len(newDifferences)-maxDifferencesInEvent)
		}
		if slices.Contains(r.Notes, NoteOtherCluster) {
			c.Detail = NoteOtherCluster + "; " + c.Detail
		}
	case c.Before == c.After:
		return
	case c.After == 0:
		c.Op = registry.OpConverged
	}
	recordEvent(c)
}
