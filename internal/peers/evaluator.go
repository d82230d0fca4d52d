package peers

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fingerpost/registry"
)

const (
	// firstPollWait is how long route lookups wait for the first responses of the peers (the other
	// name servers). It counts from the start of polling.
	firstPollWait = time.Second
	// startRetryTime is how long after the start a failed poll proves nothing, because a new pod's network may be late.
	startRetryTime = 10 * time.Second
	// departureMargin is how much longer than the timeout of brokers the removal of a broker is remembered. By then
	// the peers have removed a stopped broker too.
	departureMargin = 30 * time.Second
	// brokerReturnTime is how long a broker can take to register after a drain is canceled. It may fetch its list of
	// name servers only every two minutes, and then registers within one minute.
	brokerReturnTime = 3 * time.Minute
)

var errAwaitingPeers = errors.New("catching up: a peer has not answered yet")

// catchUpEvaluator decides whether this server is behind its peers, that is, whether they have more
// recent broker registrations. A server that is behind relays route lookups to a peer.
//
// This server is behind if, for example, a member is confirmed on a peer but missing or unconfirmed
// here. The terms are:
//   - Member: a master or slave.
//   - Confirmed: the member has registered. A member that was restored from disk or lost its
//     connection is unconfirmed until it registers again.
//   - Inventory: the broker list last fetched from a peer.
//
// The evaluator does no I/O and does not read the clock.
type catchUpEvaluator struct {
	catchUpPeriod time.Duration
	departureTTL  time.Duration // how long the removal of a broker is remembered
	// readyDeadline is the deadline after which this server reports ready even if it has not caught up.
	readyDeadline time.Time
	hasBeenReady  bool
	// retryDeadline is the end of startRetryTime.
	retryDeadline time.Time
	// catchUpDeadline is when this server stops waiting for its peers' brokers to register here
	// too. That wait is the catch-up period. The deadline is zero once the wait is over.
	catchUpDeadline time.Time
	// pollingSince is when this server began to poll its peers. It is zero while no polling is
	// needed.
	pollingSince time.Time

	isDrained       bool
	drainCanceledAt time.Time

	localMembers  memberSet
	everConfirmed map[memberKey]bool // the local members that have registered with this process at least once
	departures    map[memberKey]departure
	// ignoreServices makes a registry count as empty if it holds only services (applications other
	// than brokers). It is set once a RocketMQ broker has been seen here or on a peer.
	ignoreServices  bool
	isRegistryEmpty bool
	emptiedAt       time.Time // when this server last became empty
}

// departure records that a member registered with this process and was later removed from the registry.
type departure struct {
	memberEntry
	at time.Time
}

func newCatchUpEvaluator(catchUpPeriod, brokerTimeout time.Duration, now time.Time) *catchUpEvaluator {
	return &catchUpEvaluator{
		catchUpPeriod:   catchUpPeriod,
		departureTTL:    brokerTimeout + departureMargin,
		readyDeadline:   now.Add(catchUpPeriod),
		catchUpDeadline: now.Add(catchUpPeriod),
		pollingSince:    now,
		retryDeadline:   now.Add(min(startRetryTime, catchUpPeriod)),
		everConfirmed:   make(map[memberKey]bool),
		departures:      make(map[memberKey]departure),
	}
}

func (e *catchUpEvaluator) setDrained(isDrained bool, now time.Time) {
	if e.isDrained && !isDrained {
		e.drainCanceledAt = now
	}
	e.isDrained = isDrained
}

// drainHidesBrokersSince reports whether a drain may have kept a running broker from registering, at t or later.
func (e *catchUpEvaluator) drainHidesBrokersSince(t time.Time) bool {
	return e.isDrained || t.Before(e.drainCanceledAt.Add(brokerReturnTime))
}

// hasNoMembers reports whether the registry is empty. If ignoreServices is set, only RocketMQ
// brokers count, not services (applications that register like brokers).
func hasNoMembers(s *registry.Snapshot, ignoreServices bool) bool {
	for _, g := range s.Groups() {
		for i := range g.Members {
			if !ignoreServices || !g.Members[i].Service {
				return false
			}
		}
	}
	return true
}

// nextState computes the state at the given time, which must not go backwards between calls.
func (e *catchUpEvaluator) nextState(s *registry.Snapshot, inventories []*inventory, now time.Time) *relayState {
	e.recordDepartures(memberSetOf(s), now)
	clusterPeers, otherClusterAddrs := e.splitByCluster(inventories)
	e.updateEmptiness(s, clusterPeers, now)

	st := &relayState{
		snapshot:          s,
		inventories:       inventories,
		replaced:          make(chan struct{}),
		ignoreServices:    e.ignoreServices,
		otherClusterAddrs: otherClusterAddrs,
		isDrained:         e.isDrained,
	}

	// Poll the peers from when the registry becomes empty, or a drain begins, until all members are confirmed. Do not
	// start polling just because a broker disconnects: a health probe or a new registration soon
	// shows whether that broker is alive.
	awaitsConfirmations := !e.pollingSince.IsZero() && e.localMembers.count(isConfirmed) < len(e.localMembers)
	// After an outage, a broker may get through before a peer does.
	awaitsPeers := now.Before(e.catchUpDeadline) &&
		len(clusterPeers) > 0 &&
		!slices.ContainsFunc(clusterPeers, isNotDown)
	mustKeepPolling := e.isRegistryEmpty ||
		e.drainHidesBrokersSince(now) ||
		awaitsConfirmations ||
		awaitsPeers
	if mustKeepPolling || now.Before(e.catchUpDeadline) {
		e.compareWithPeers(st, clusterPeers, now)
	}

	if st.mayBeBehind = mustKeepPolling || st.behind; !st.mayBeBehind {
		e.catchUpDeadline = time.Time{}
		e.pollingSince = time.Time{}
	}

	if e.hasBeenReady = e.hasBeenReady || st.notReadyErr == nil || !now.Before(e.readyDeadline); e.hasBeenReady {
		st.notReadyErr = nil
	}

	if st.mayBeBehind {
		st.expiresAt = e.nextDeadline(now)
	}
	return st
}

func isNotDown(inv *inventory) bool { return !inv.isDown() }

func (e *catchUpEvaluator) recordDepartures(localMembers memberSet, now time.Time) {
	for key, m := range e.localMembers {
		if _, isPresent := localMembers[key]; !isPresent && e.everConfirmed[key] {
			e.departures[key] = departure{memberEntry: m, at: now}
			delete(e.everConfirmed, key)
		}
	}

	for key, m := range localMembers {
		if m.confirmed {
			e.everConfirmed[key] = true
		}
	}

	maps.DeleteFunc(e.departures, func(key memberKey, d departure) bool {
		_, isBack := localMembers[key]
		return isBack || now.Sub(d.at) >= e.departureTTL
	})
	e.localMembers = localMembers
}

// updateEmptiness tracks whether the registry is empty.
func (e *catchUpEvaluator) updateEmptiness(s *registry.Snapshot, clusterPeers []*inventory, now time.Time) {
	peerHasBroker := func(inv *inventory) bool { return inv.link != nil && inv.members.count(isBroker) > 0 }
	e.ignoreServices = e.ignoreServices ||
		e.localMembers.count(isBroker) > 0 ||
		slices.ContainsFunc(clusterPeers, peerHasBroker)

	wasEmpty := e.isRegistryEmpty
	e.isRegistryEmpty = hasNoMembers(s, e.ignoreServices)
	switch {
	case e.isRegistryEmpty && !wasEmpty:
		e.emptiedAt = now
	case !e.isRegistryEmpty && wasEmpty:
		// The first broker has registered, so start the catch-up period. Otherwise relaying would stop
		// at once, and clients would lose the routes of all other brokers.
		e.catchUpDeadline = now.Add(e.catchUpPeriod)
	}
}

// staleInventoryGraceEnd returns the time after which a peer that shares no broker with this server
// counts as part of another cluster. Before then, its inventory may just be stale. The time is two
// poll intervals into the catch-up period, enough to fetch a fresh inventory.
func (e *catchUpEvaluator) staleInventoryGraceEnd() time.Time {
	return e.catchUpDeadline.Add(2*pollInterval - e.catchUpPeriod)
}

// compareWithPeers records in st whether this server is behind, and which peers to fetch routes from.
func (e *catchUpEvaluator) compareWithPeers(st *relayState, clusterPeers []*inventory, now time.Time) {
	if e.pollingSince.IsZero() {
		e.pollingSince = now
	}

	isUnpolled := func(inv *inventory) bool {
		return inv == nil || (inv.link == nil && !inv.pollFailed && !inv.isSelf)
	}
	if slices.ContainsFunc(st.inventories, isUnpolled) {
		st.behind = true
		st.notReadyErr = errAwaitingPeers
		st.awaitsFirstPolls = now.Sub(e.pollingSince) < firstPollWait
	}
	if e.awaitsLatePeers(st.inventories, now) {
		st.behind = true
		st.notReadyErr = errAwaitingPeers
	}

	if len(st.otherClusterAddrs) > 0 {
		// A stale inventory can make a peer of this cluster seem to share no broker with this
		// server. Count as behind until there has been time to fetch it again.
		inventoriesMayBeStale := now.Before(e.staleInventoryGraceEnd())
		st.behind = st.behind || inventoriesMayBeStale
		if inventoriesMayBeStale || e.isRegistryEmpty {
			st.notReadyErr = errAwaitingPeers
		}
	}

	// A stopped broker will not register again, so do not wait for it even if a peer still lists
	// it.
	presumedStopped := e.stoppedMembers(clusterPeers)
	hasStoppedMember := false
	for key := range e.localMembers {
		hasStoppedMember = hasStoppedMember || presumedStopped[key]
	}
	st.behind = st.behind || hasStoppedMember

	maxConfirmedCount := 0
	for _, inv := range e.withoutOutdatedLists(clusterPeers) {
		partialSets := partlyRegistered(st.snapshot, inv)
		missingCount := e.countMissing(inv, presumedStopped, now) + len(partialSets)
		st.behind = st.behind || missingCount > 0
		st.peerIsBusy = st.peerIsBusy || (missingCount > 0 && inv.overloaded)

		if missingCount > 0 && inv.confirmedCount > maxConfirmedCount {
			maxConfirmedCount = inv.confirmedCount
			st.notReadyErr = fmt.Errorf("catching up %d/%d: brokers registered here, and with the peer that has the most",
				maxConfirmedCount-missingCount, maxConfirmedCount)
		}

		mayKnowBetter := missingCount > 0 ||
			(hasStoppedMember && inv.isComplete()) ||
			e.isDrained
		if inv.link != nil && mayKnowBetter {
			src := &routeSource{
				inventory:           inv,
				locallyMissingCount: missingCount,
				goneMembers:         presumedStopped,
				partialSets:         partialSets,
				peerWinsTies:        e.isDrained,
			}
			src.chooseServers(st.snapshot, e.localMembers)
			st.sources = append(st.sources, src)
		}
	}

	slices.SortStableFunc(st.sources, bestSourceFirst)
}

func bestSourceFirst(a, b *routeSource) int {
	order := cmp.Or(
		cmp.Compare(b.locallyMissingCount, a.locallyMissingCount),
		cmp.Compare(b.confirmedCount, a.confirmedCount),
	)
	switch {
	case order != 0 || a.warmingUp == b.warmingUp:
		return cmp.Or(order, cmp.Compare(a.link.distance, b.link.distance))
	case a.warmingUp: // it may lack parts of a registration, or a wipe
		return 1
	default:
		return -1
	}
}

// awaitsLatePeers reports whether this server has just started, and a peer that it has not reached yet may be the only
// one with brokers.
func (e *catchUpEvaluator) awaitsLatePeers(inventories []*inventory, now time.Time) bool {
	wasNeverReached := func(inv *inventory) bool { return inv != nil && inv.pollFailed && inv.members == nil }
	return !e.hasBeenReady &&
		now.Before(e.retryDeadline) &&
		slices.ContainsFunc(inventories, wasNeverReached) &&
		!slices.ContainsFunc(inventories, (*inventory).isUpWithBrokers)
}

// countMissing returns the number of members that are confirmed on a peer, but missing or
// unconfirmed locally. It skips presumedStopped.
func (e *catchUpEvaluator) countMissing(inv *inventory, presumedStopped map[memberKey]bool, now time.Time) (n int) {
	// Services register over HTTP, which a drain leaves open. So only a start or an outage explains their absence.
	awaitsServices := e.isRegistryEmpty || now.Before(e.catchUpDeadline)

	for key, peerMember := range inv.members {
		localMember, isListed := e.localMembers[key]
		isAwaited := (isBroker(peerMember) || isListed || awaitsServices) && !presumedStopped[key]
		if isAwaited && peerMember.confirmed && !localMember.confirmed {
			n++
		}
	}
	return n
}

// nextDeadline returns the next time at which a timeout may change the state, or zero if there is none.
func (e *catchUpEvaluator) nextDeadline(now time.Time) (earliest time.Time) {
	consider := func(t time.Time) {
		if t.After(now) && (earliest.IsZero() || t.Before(earliest)) {
			earliest = t
		}
	}

	consider(e.readyDeadline)
	consider(e.retryDeadline)
	consider(e.catchUpDeadline)
	consider(e.drainCanceledAt.Add(brokerReturnTime))
	consider(e.staleInventoryGraceEnd())
	consider(e.pollingSince.Add(firstPollWait))
	for _, d := range e.departures {
		consider(d.at.Add(e.departureTTL))
	}
	return earliest
}
