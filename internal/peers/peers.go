package peers

import (
	"cmp"
	"context"
	"sync"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

// Options configure a [Watcher]. Registry and Addrs are required.
type Options struct {
	Registry *registry.Registry
	// Addrs are the remoting addresses of the peers, the other name servers. They may include this
	// server. A DNS name may stand for several peers, and is resolved by Client.Names.
	Addrs []string
	// Interval is the time between two comparisons with a peer. The default is 30 s.
	Interval time.Duration
	// RecheckDelay is the wait before a new difference or an unreachable peer is checked again. The
	// default is 10 s, or Interval if Interval is shorter.
	RecheckDelay time.Duration
	// RoutesPerSecond limits the route requests that a comparison sends to each peer. The default is 2,000.
	RoutesPerSecond int
	// MaxWarmUp limits how long [Standing.CatchUpErr] reports this server as not ready while it waits
	// for brokers to register; nil means a minute. Without a limit it could wait forever, because a
	// Kubernetes Service does not let brokers reach an unready pod.
	MaxWarmUp *time.Duration
	// BrokerTimeout is when the peers remove a silent broker. The default is [registry.DefaultTimeout].
	BrokerTimeout time.Duration
	// Client configures the connections to peers.
	Client nsclient.Options
	// IsMirror is true if Registry is copied from the peers instead of filled by registrations. A
	// mirror never forwards route lookups to a peer. It copies only real RocketMQ brokers (see
	// [registry.MemberInfo.Service]).
	IsMirror bool
	// RefreshMirror, if not nil, is called when a comparison finds a new difference in a route. The mirror may only be
	// behind, and can then catch up before the recheck. Calls may be concurrent, and must not block.
	RefreshMirror func()
}

// Watcher compares this server with its peers while Run runs. Its methods may be called
// concurrently. A nil Watcher has no peers.
type Watcher struct {
	peers *peerList
	// relay fetches routes from peers while this server lacks brokers. It is nil for a mirror.
	relay *relay
	// wipeComparer finds brokers whose write permission is wiped on only some name servers.
	wipeComparer *wipeComparer
}

// New returns a watcher.
func New(o Options) *Watcher {
	o.Interval = cmp.Or(o.Interval, 30*time.Second)
	o.RecheckDelay = cmp.Or(o.RecheckDelay, min(o.Interval, 10*time.Second))
	o.RoutesPerSecond = cmp.Or(o.RoutesPerSecond, defaultRoutesPerSecond)
	o.MaxWarmUp = cmp.Or(o.MaxWarmUp, new(time.Minute))
	o.BrokerTimeout = cmp.Or(o.BrokerTimeout, registry.DefaultTimeout)

	w := &Watcher{peers: newPeerList(o)}
	w.wipeComparer = &wipeComparer{peers: w.peers, checkRequested: make(chan struct{}, 1)}
	if !o.IsMirror {
		w.relay = newRelay(w.peers)
	}
	return w
}

// Run compares this server with all peers until ctx ends. It also tracks whether this server is behind, that is, lacks
// registrations that the peers have. A slow peer does not delay the others. Run must be called only once.
func (w *Watcher) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if w.relay != nil {
		wg.Go(func() { w.relay.run(ctx) })
		wg.Go(func() { w.WatchRoutes(ctx, w.compareAgainOnceCaughtUp) })
	}
	w.peers.run(ctx, func(ctx context.Context, p *peer) {
		if w.relay != nil {
			wg.Go(func() { p.poll(ctx, w.relay) })
		}
		p.comparer.run(ctx, func() bool { return w.relay.isInOtherCluster(p.addr) })
	})
}

// compareAgainOnceCaughtUp repeats the comparisons that found differences, unless this server still relays routes.
func (w *Watcher) compareAgainOnceCaughtUp() {
	if w.relay.currentState().relays() {
		return
	}
	for _, p := range w.peers.all() {
		if p.comparer.lastReport.Load().Differences > 0 {
			p.comparer.compareSoon()
		}
	}
}

// Interval returns the time between two comparisons with a peer, or 0 for a nil Watcher.
func (w *Watcher) Interval() time.Duration {
	if w == nil {
		return 0
	}
	return w.peers.opts.Interval
}
