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

// comparer compares this server with one peer repeatedly, and keeps a report. Only run uses seen.
type comparer struct {
	peer     *reader
	opts     Options
	last     atomic.Pointer[Report]
	requests chan chan struct{}   // for a comparison at once; the channel is closed after it
	seen     map[string]time.Time // when differences were first found, if the last comparison found them too
	left     chan struct{}        // closed when it is no longer a peer
}

func newComparer(peer *reader, o Options) *comparer {
	x := &comparer{peer: peer, opts: o, requests: make(chan chan struct{}), left: make(chan struct{})}
	x.last.Store(&Report{Peer: api.Peer{
		Peer: peer.addr, State: Unknown, Since: api.TimeOf(peer.added), ByKind: map[string]int{}, Notes: []string{},
	}})
	return x
}

// checkInterval is the time after which a peer is at least asked for its brokers. It is compared at
// once if it does not answer or if some have come or left.
const checkInterval = 30 * time.Second

// run compares the peer repeatedly until ctx ends. isForeign reports whether it belongs to another cluster.
func (x *comparer) run(ctx context.Context, isForeign func() bool) {
	var requested chan struct{}
	for {
		wait := x.compareOnce(ctx, isForeign)
		if ctx.Err() != nil {
			return
		}
		if requested != nil {
			close(requested)
		}
		requested = x.waitUntilDue(ctx, wait)
		if ctx.Err() != nil {
			return
		}
	}
}

// compareSoon starts a comparison, unless one is under way.
func (x *comparer) compareSoon() {
	select {
	case x.requests <- make(chan struct{}):
	default:
	}
}

// waitUntilDue returns when the next comparison is due or ctx ends. If [Watcher.Check] requested the
// comparison, it returns the channel to close afterwards.
func (x *comparer) waitUntilDue(ctx context.Context, wait time.Duration) chan struct{} {
	var linked chan struct{} // a peer must not be reported as unreachable while it supplies routes
	if x.last.Load().State == Unreachable {
		linked = x.peer.linked
	}
	for ; ; wait -= checkInterval {
		select {
		case <-time.After(min(wait, checkInterval)):
		case done := <-x.requests:
			return done
		case <-linked:
			return nil
		case <-ctx.Done():
			return nil
		}
		if wait <= checkInterval || !x.isAsBefore(ctx) {
			return nil
		}
	}
}

// isAsBefore reports whether the peer has as many members as when it was compared.
func (x *comparer) isAsBefore(ctx context.Context) bool {
	count := 0
	err := x.peer.visit(ctx, func(s session) error {
		count = members(s.node.ClusterInfo)
		return nil
	})
	return err == nil && count == x.last.Load().MemberCount
}

func members(info *wire.ClusterInfo) (count int) {
	for _, b := range info.Brokers {
		count += len(b.Addrs)
	}
	return count
}

// compareOnce compares the peer and returns the time until the next comparison.
func (x *comparer) compareOnce(ctx context.Context, isForeign func() bool) time.Duration {
	began := time.Now()
	c, err := x.compare(ctx)
	if ctx.Err() != nil {
		return 0
	}
	now, old := time.Now(), x.last.Load()
	r := *old
	r.LastError = ""
	state, wait := Reachable, x.opts.Interval
	// This server cannot reach itself while it drains.
	stillSelf := err != nil && old.State == Self
	switch {
	case errors.Is(err, ErrSame), stillSelf:
		state, r.Software = Self, fingerpost
	case err != nil:
		state, wait = Unreachable, x.opts.Recheck
		r.LastError = err.Error()
	default:
		r.CheckedAt = api.TimeOf(now)
		r.TookMillis = now.Sub(began).Milliseconds()
		r.describe(c)
		x.confirm(&r, c, now)
		if r.Differences > 0 && isForeign() { // servers that start together have different brokers for a moment
			r.Notes = append(r.Notes, NoteForeign)
		}
		if r.Pending > 0 {
			wait = x.opts.Recheck
		}
	}
	if state != old.State {
		r.State, r.Since = state, api.TimeOf(now)
	}
	x.last.Store(&r)
	x.reportChanges(old, &r)
	return wait
}

// compare connects to the peer and compares it with this server.
func (x *comparer) compare(ctx context.Context) (c *Comparison, err error) {
	namespaces := x.opts.Registry.Snapshot().KVNamespaces()
	namespaces = namespaces[:min(len(namespaces), maxNamespaces)]
	if !slices.Contains(namespaces, registry.OrderNamespace) {
		namespaces = append(namespaces, registry.OrderNamespace)
	}
	local := localServer{registry: x.opts.Registry, services: !x.opts.Mirror}
	err = x.peer.visit(ctx, func(s session) error {
		c, err = compareAtRate(ctx, local, s, namespaces, x.opts.RoutesPerSecond)
		return err
	})
	return c, err
}

// maxNamespaces is the maximum number of namespaces to compare.
const maxNamespaces = 100

// fingerpost is the software of a peer that is one.
const fingerpost = "fingerpost"

// describe records what the peer is and has.
func (r *Report) describe(c *Comparison) {
	r.Software, r.Version = "other", c.Node.Version.String()
	switch {
	case c.Node.Epoch != "":
		r.Software, r.Version = fingerpost, ""
	case c.Node.Language == wire.Java:
		r.Software = "java"
	}
	r.BrokerCount, r.MemberCount, r.TopicCount, r.Notes = len(c.Node.Brokers), members(c.Node.ClusterInfo), c.Topics, append([]string{}, c.Notes...)
	r.ClusterCount = len(c.Node.Clusters)
	r.RoutesAsked, r.RoutesTotal = c.routesAsked, c.routesTotal
	if c.routesAsked == c.routesTotal {
		r.RoutesCheckedAt = r.CheckedAt
	}
}

// maxKept is the maximum number of differences kept for a peer.
const maxKept = 10_000

// confirm divides the differences into confirmed ones, which have lasted for [Options.Recheck], and
// pending ones. It forgets differences that were not found again.
func (x *comparer) confirm(r *Report, c *Comparison, now time.Time) {
	found := c.Differences
	if len(found) > maxKept {
		found, r.Notes = found[:maxKept], append(r.Notes, NoteTruncated)
	}
	r.Items, r.ByKind, r.Pending = nil, make(map[string]int), 0
	seen := make(map[string]time.Time)
	for _, d := range found {
		name := Describe(&d)
		since, again := x.seen[name]
		if !again {
			since = now
		}
		seen[name] = since
		if now.Sub(since) < x.opts.Recheck {
			r.Pending++
			continue
		}
		if d.Kind == KindBroker && d.Difference == "only-here" {
			d.TopicCount = x.opts.Registry.Snapshot().BrokerTopicCount(d.BrokerName)
		}
		d.Since = api.TimeOf(since)
		r.Items = append(r.Items, d)
		r.ByKind[d.Kind]++
	}
	x.seen, r.Differences = seen, len(r.Items)
}

// maxNamed is the maximum number of differences named in an event.
const maxNamed = 5

// reportChanges reports events if the peer has become reachable or unreachable, or if its
// differences have changed.
func (x *comparer) reportChanges(old, r *Report) {
	report := func(c registry.PeerChange) {
		c.Peer = x.peer.addr
		x.opts.Registry.Report(registry.Change{
			Cause: registry.Cause{Face: "server", Action: "comparePeers"}, Peers: []registry.PeerChange{c},
		})
	}
	switch {
	case r.State == old.State:
	case r.State == Unreachable:
		report(registry.PeerChange{Op: registry.OpUnreachable, Detail: r.LastError})
	case old.State == Unreachable:
		report(registry.PeerChange{Op: registry.OpReachable})
	}
	known := make(map[string]bool)
	for _, d := range old.Items {
		known[Describe(&d)] = true
	}
	var added []string
	for _, d := range r.Items {
		if name := Describe(&d); !known[name] {
			added = append(added, name)
		}
	}
	c := registry.PeerChange{Op: registry.OpChanged, Before: len(old.Items), After: len(r.Items)}
	switch {
	case len(added) > 0:
		c.Op, c.Detail = registry.OpDiverged, strings.Join(added[:min(len(added), maxNamed)], "; ")
		if len(added) > maxNamed {
			c.Detail += fmt.Sprintf("; and %d more", len(added)-maxNamed)
		}
		if slices.Contains(r.Notes, NoteForeign) {
			c.Detail = NoteForeign + "; " + c.Detail
		}
	case c.Before == c.After:
		return
	case c.After == 0:
		c.Op = registry.OpConverged
	}
	report(c)
}
