package peers

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// relayState says whether this server is behind its peers (the other name servers), and if so,
// which peers to fetch routes from. A server is behind while it lacks broker registrations that its
// peers have. A relayState is immutable.
type relayState struct {
	// The inputs from which the state was computed: the local registry and each peer's broker list.
	snapshot    *registry.Snapshot
	inventories []*inventory
	// expiresAt is when the state must be recomputed even if the inputs are unchanged. Zero means
	// never.
	expiresAt time.Time
	// replaced is closed when a newer state is published.
	replaced chan struct{}

	// The results of [Watcher.MayBeBehind] and [Watcher.Behind].
	mayBeBehind, behind bool
	isDrained           bool
	// awaitsFirstPolls is true if polling has just begun and some peer has not responded yet.
	awaitsFirstPolls bool
	// ignoreServices makes a registry without RocketMQ brokers count as empty, even if other
	// applications (services) are registered. It is copied from [catchUpEvaluator].
	ignoreServices bool
	// notReadyErr says why this server is not ready. Once nil, it stays nil in all later states.
	notReadyErr error
	// sources are the peers to fetch routes from, best first. The list is empty unless this server relays.
	sources []*routeSource
	// peerIsBusy is true if a peer has brokers that this server lacks, but is too overloaded to be a source.
	peerIsBusy bool
	// otherClusterAddrs are the addresses of the peers that belong to another cluster.
	otherClusterAddrs []string
}

// relays reports whether routes should come from a peer. A drained server may have all brokers, but it misses the
// changes that operators make.
func (st *relayState) relays() bool { return st.behind || st.isDrained }

// neverBehindState is the state of a server that has no peers, or that only mirrors other name
// servers ([Options.IsMirror]).
var neverBehindState = new(relayState)

// relay tracks whether this server is behind its peers and must relay their routes to its clients. The methods may be
// called concurrently. A nil relay is never behind.
type relay struct {
	peers          *peerList
	registry       *registry.Registry
	wipeReconciler *wipeReconciler

	state           atomic.Pointer[relayState]
	evaluator       *catchUpEvaluator     // used only by the publishStates goroutine
	refreshRequests chan chan *relayState // asks publishStates for an up-to-date state
	running         atomic.Bool           // whether [relay.run] has started
	isDrained       atomic.Bool           // set by [Watcher.SetDrained]
	stopped         chan struct{}         // closed when publishStates returns
}

func newRelay(l *peerList) *relay {
	now := time.Now()
	s := l.opts.Registry.Snapshot()
	r := &relay{
		peers:           l,
		registry:        l.opts.Registry,
		wipeReconciler:  newWipeReconciler(l, s),
		evaluator:       newCatchUpEvaluator(*l.opts.MaxWarmUp, l.opts.BrokerTimeout, now),
		refreshRequests: make(chan chan *relayState),
		stopped:         make(chan struct{}),
	}
	r.state.Store(r.evaluator.nextState(s, l.inventories(), now))
	return r
}

// relayOrNil returns w.relay, and is safe to call on a nil Watcher.
func (w *Watcher) relayOrNil() *relay {
	if w == nil {
		return nil
	}
	return w.relay
}

// run keeps the state current until ctx ends. It also runs the [wipeReconciler], which asks the
// peers whether a wipeWritePerm was undone while this server was down.
func (r *relay) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	r.running.Store(true)
	wg.Go(func() { r.wipeReconciler.run(ctx, r.stateAfterFirstPolls) })
	r.publishStates(ctx)
}

func (r *relay) needsPolls() bool {
	return r.state.Load().mayBeBehind || r.wipeReconciler.hasUnverifiedWipes.Load()
}

// publishStates runs until ctx ends, and recomputes the state when it expires, when the registry
// changes, and when a peer's broker list or connection status changes. It does no I/O, so request
// handlers can safely wait for a new state.
func (r *relay) publishStates(ctx context.Context) {
	defer close(r.stopped)
	for {
		registryChanged := r.registry.Tail().Changed
		st := r.publishIfOutdated()

		var expired <-chan time.Time
		if !st.expiresAt.IsZero() {
			expired = time.After(time.Until(st.expiresAt))
		}

		select {
		case reply := <-r.refreshRequests:
			reply <- r.publishIfOutdated()
		case <-registryChanged:
		case <-r.peers.changed:
		case <-expired:
		case <-ctx.Done():
			return
		}
	}
}

// publishIfOutdated replaces the state if it is out of date, and returns the current one.
func (r *relay) publishIfOutdated() *relayState {
	old := r.state.Load()
	s := r.registry.Snapshot()
	inventories := r.peers.inventories()

	// Once this server has caught up, only changes to the broker list matter. Two snapshots with
	// the same GroupsMemo pointer have the same broker list.
	caughtUpWithSameBrokers := !old.mayBeBehind && s.GroupsMemo() == old.snapshot.GroupsMemo()
	isDrained := r.isDrained.Load()
	hasSameInputs := slices.Equal(inventories, old.inventories) && isDrained == r.evaluator.isDrained
	if (caughtUpWithSameBrokers || old.isCurrentFor(s)) && hasSameInputs {
		return old
	}

	r.evaluator.setDrained(isDrained, time.Now())
	st := r.evaluator.nextState(s, inventories, time.Now())
	r.state.Store(st)
	close(old.replaced)
	return st
}

func (st *relayState) isCurrentFor(s *registry.Snapshot) bool {
	return st.snapshot == s && (st.expiresAt.IsZero() || time.Now().Before(st.expiresAt))
}

// currentState returns the state. If the state may be out of date, it is recomputed first.
// Without that, a server that has just lost its last broker could respond with TOPIC_NOT_EXIST
// instead of asking a peer.
//
// On a server that has caught up and has a broker, the call never waits or allocates.
func (r *relay) currentState() *relayState {
	if r == nil {
		return neverBehindState
	}
	st, _ := r.currentStateAndSnapshot()
	return st
}

// currentStateAndSnapshot also returns a current snapshot for which the state holds.
func (r *relay) currentStateAndSnapshot() (*relayState, *registry.Snapshot) {
	st := r.state.Load()
	s := r.registry.Snapshot()
	if (!st.mayBeBehind && !hasNoMembers(s, st.ignoreServices)) || st.isCurrentFor(s) {
		return st, s
	}
	if st = r.refreshState(); st.snapshot.Revision >= s.Revision {
		return st, st.snapshot
	}
	return st, s // the later changes did not affect the state
}

// Standing is how a snapshot compares with the peers. Package readgate turns it into an answer for readers.
type Standing struct {
	Snapshot *registry.Snapshot
	// Relays is whether routes should come from [Watcher.Route].
	Relays bool
	// HasSource is whether a peer that may know better is connected.
	HasSource bool
	// CatchUpErr is an error until one of the following holds, and always nil from then on:
	//   - The peers' brokers have registered with this server.
	//   - All attempts to reach a peer have failed for startRetryTime.
	//   - [Options.MaxWarmUp] has passed.
	CatchUpErr error
	// Changed is closed when the standing may have changed. It is nil for a server that never relays.
	Changed <-chan struct{}
}

// StandingOf returns the current [Standing] of reg, which must be the watcher's registry. w is nil on a server without
// peers, and such a server never relays.
func (w *Watcher) StandingOf(reg *registry.Registry) Standing {
	r := w.relayOrNil()
	if r == nil {
		return Standing{Snapshot: reg.Snapshot()}
	}
	st, s := r.currentStateAndSnapshot()
	return Standing{
		Snapshot:   s,
		Relays:     st.relays(),
		HasSource:  len(st.sources) > 0,
		CatchUpErr: st.notReadyErr,
		Changed:    st.replaced,
	}
}

// refreshState returns a state that reflects the latest registry snapshot and inventories.
func (r *relay) refreshState() *relayState {
	if !r.running.Load() {
		return r.state.Load()
	}

	reply := make(chan *relayState, 1)
	select {
	case r.refreshRequests <- reply:
		return <-reply
	case <-r.stopped:
		return r.state.Load()
	}
}

// stateAfterFirstPolls is like [relay.currentState], but if polling has just begun it waits for the peers' first
// responses. Without that wait, routes would come from the fastest peer instead of the peer with the most brokers.
func (r *relay) stateAfterFirstPolls() *relayState {
	st := r.currentState()
	for st.awaitsFirstPolls && time.Now().Before(st.expiresAt) {
		select {
		case <-st.replaced:
		case <-time.After(time.Until(st.expiresAt)):
		case <-r.stopped:
			return st
		}
		st = r.currentState()
	}
	return st
}

// SetDrained tells the watcher that a drain has begun or was canceled. Brokers cannot connect to a drained server, so
// it is behind as soon as a peer has a broker that it lacks.
func (w *Watcher) SetDrained(isDrained bool) {
	if r := w.relayOrNil(); r != nil {
		r.isDrained.Store(isDrained)
		r.refreshState()
	}
}

// MayBeBehind reports whether [Watcher.Behind] is true now or could become true with a later poll
// of the peers. For example, if this server and its peers all have no brokers, Behind is false but
// MayBeBehind is true. A false result holds until the local registry changes or a drain begins.
func (w *Watcher) MayBeBehind() bool { return w.relayOrNil().currentState().mayBeBehind }

// Behind reports whether a peer has newer broker registrations than this server. It is also true until the answer
// is known, for example before a peer's first response.
func (w *Watcher) Behind() bool { return w.relayOrNil().currentState().behind }

// RouteSource returns the address of the peer that routes are fetched from, and the number of masters and
// slaves registered there. The address is "" if this server is not behind or no suitable peer
// responds.
func (w *Watcher) RouteSource() (addr string, memberCount int) {
	if st := w.relayOrNil().currentState(); st.behind && len(st.sources) > 0 {
		return st.sources[0].addr, len(st.sources[0].members)
	}
	return "", 0
}

// RouteSourceBrokers returns the latest broker list of the peer that routes are fetched from. The result must not be changed.
func (w *Watcher) RouteSourceBrokers() []*registry.Group {
	if sources := w.relayOrNil().currentState().sources; len(sources) > 0 {
		return sources[0].brokerSets
	}
	return nil
}

// isInOtherCluster reports whether the peer at an address belongs to another cluster.
func (r *relay) isInOtherCluster(addr string) bool {
	return r != nil && slices.Contains(r.refreshState().otherClusterAddrs, addr)
}

// minCallbackInterval is the minimum time between two callbacks from [Watcher.WatchRoutes].
const minCallbackInterval = 500 * time.Millisecond

// WatchRoutes calls onChange whenever the results of [Watcher.Route] or [Watcher.BrokerSets] may
// have changed, until ctx ends. Every poll of a Java name server counts as a change, because such a
// server does not report whether its routes have changed.
func (w *Watcher) WatchRoutes(ctx context.Context, onChange func()) {
	r := w.relayOrNil()
	if r == nil {
		return
	}
	for st := r.state.Load(); ; {
		select {
		case <-st.replaced:
		case <-ctx.Done():
			return
		}

		wasRelaying := st.relays()
		if st = r.state.Load(); !wasRelaying && !st.relays() {
			continue
		}

		onChange()
		select {
		case <-time.After(minCallbackInterval):
		case <-ctx.Done():
			return
		}
	}
}
