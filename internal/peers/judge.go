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
	// firstPollWait is how long callers wait for the peers once this server may be behind.
	firstPollWait = time.Second
	// rememberFor is how long a departure is remembered. A peer that lists the member for longer has
	// heard from it since, because brokers expire after two minutes.
	rememberFor = 150 * time.Second
)

var errPeersUnknown = errors.New("catching up: a peer has not answered yet")

// judge derives each state from the registry, the inventories and what it remembers of earlier ones. It
// does no I/O and does not read the clock.
type judge struct {
	warmUp time.Duration
	// readyBy is when this server is ready at the latest, and ready whether it has been.
	readyBy time.Time
	ready   bool
	// catchUpBy is when this server stops waiting for the brokers of its peers, zero if it has.
	catchUpBy time.Time
	// pollsBegan is when it last became possible that this server is behind, zero if it is not.
	pollsBegan time.Time

	own          roster
	registered   map[memberKey]bool // those of own that have been confirmed at some time
	departures   map[memberKey]departure
	needsBrokers bool // whether this server or a peer has had a real broker
	empty        bool
	emptiedAt    time.Time // when this server last became empty
}

// departure is a member that had registered with this process, and has left.
type departure struct {
	listing
	at time.Time
}

func newJudge(warmUp time.Duration, now time.Time) *judge {
	return &judge{
		warmUp: warmUp, readyBy: now.Add(warmUp), catchUpBy: now.Add(warmUp), pollsBegan: now,
		registered: make(map[memberKey]bool), departures: make(map[memberKey]departure),
	}
}

// isEmpty reports whether a server has no member or, with needsBrokers, only services.
func isEmpty(s *registry.Snapshot, needsBrokers bool) bool {
	for _, g := range s.Groups() {
		for i := range g.Members {
			if !needsBrokers || !g.Members[i].Service {
				return false
			}
		}
	}
	return true
}

// next returns the state at a time that is not before that of the last call.
func (j *judge) next(s *registry.Snapshot, inventories []*inventory, now time.Time) *state {
	j.noteDepartures(rosterOf(s), now)
	related, foreign := j.sortOutForeign(inventories)
	j.noteEmptiness(s, related, now)
	st := &state{snapshot: s, inventories: inventories, replaced: make(chan struct{}), needsBrokers: j.needsBrokers, foreign: foreign}

	// A lost connection alone does not begin the polls, because probes or a registration settle that soon.
	alwaysOpen := j.empty || !j.pollsBegan.IsZero() && j.own.count(isConfirmed) < len(j.own)
	if alwaysOpen || now.Before(j.catchUpBy) {
		j.compare(st, related, now)
	}
	if st.mayBeBehind = alwaysOpen || st.behind; !st.mayBeBehind {
		j.catchUpBy, j.pollsBegan = time.Time{}, time.Time{}
	}
	if j.ready = j.ready || st.catchingUp == nil || !now.Before(j.readyBy); j.ready {
		st.catchingUp = nil
	}
	if st.mayBeBehind {
		st.expires = j.nextDeadline(now)
	}
	return st
}

func (j *judge) noteDepartures(own roster, now time.Time) {
	for key, l := range j.own {
		if _, stays := own[key]; !stays && j.registered[key] {
			j.departures[key] = departure{listing: l, at: now}
			delete(j.registered, key)
		}
	}
	for key, l := range own {
		if l.confirmed {
			j.registered[key] = true
		}
	}
	maps.DeleteFunc(j.departures, func(key memberKey, d departure) bool {
		_, isBack := own[key]
		return isBack || now.Sub(d.at) >= rememberFor
	})
	j.own = own
}

// noteEmptiness starts the time for catching up when an empty server gets its first broker. Otherwise
// that broker would take the routes of all others away.
func (j *judge) noteEmptiness(s *registry.Snapshot, related []*inventory, now time.Time) {
	hasBroker := func(in *inventory) bool { return in.link != nil && in.members.count(isBroker) > 0 }
	j.needsBrokers = j.needsBrokers || j.own.count(isBroker) > 0 || slices.ContainsFunc(related, hasBroker)
	wasEmpty := j.empty
	j.empty = isEmpty(s, j.needsBrokers)
	switch {
	case j.empty && !wasEmpty:
		j.emptiedAt = now
	case !j.empty && wasEmpty:
		j.catchUpBy = now.Add(j.warmUp)
	}
}

// firstBrokerListedBy returns when the inventories have the brokers that registered as this server began to catch up.
func (j *judge) firstBrokerListedBy() time.Time { return j.catchUpBy.Add(2*pollInterval - j.warmUp) }

// compare fills in the state of a server that may be behind.
func (j *judge) compare(st *state, related []*inventory, now time.Time) {
	if j.pollsBegan.IsZero() {
		j.pollsBegan = now
	}
	isUnpolled := func(in *inventory) bool { return in == nil || in.link == nil && !in.failed && !in.self }
	if slices.ContainsFunc(st.inventories, isUnpolled) {
		st.behind, st.catchingUp = true, errPeersUnknown
		st.awaitsPeers = now.Sub(j.pollsBegan) < firstPollWait
	}
	if len(st.foreign) > 0 {
		// The inventories are from different moments, so a peer of this cluster may briefly seem to share no broker.
		mayShare := now.Before(j.firstBrokerListedBy())
		st.behind = st.behind || mayShare
		if mayShare || j.empty {
			st.catchingUp = errPeersUnknown
		}
	}
	gone := j.goneMembers(related)
	overruled := false
	for key := range j.own {
		overruled = overruled || gone[key]
	}
	st.behind = st.behind || overruled
	most := 0
	for _, in := range withoutOutdated(related) {
		lacking := j.lacking(in, gone)
		st.behind = st.behind || lacking > 0
		st.peerIsBusy = st.peerIsBusy || lacking > 0 && in.busy
		if lacking > 0 && in.confirmed > most {
			most = in.confirmed
			st.catchingUp = fmt.Errorf("catching up %d/%d: brokers registered here, and with the peer that has the most", most-lacking, most)
		}
		if in.link != nil && (lacking > 0 || overruled && in.isComplete()) {
			st.sources = append(st.sources, newSource(in, lacking, st.snapshot, j.own, gone))
		}
	}
	slices.SortStableFunc(st.sources, func(a, b *source) int {
		return cmp.Or(cmp.Compare(b.lacking, a.lacking), cmp.Compare(b.confirmed, a.confirmed))
	})
}

// lacking returns the number of members that are confirmed on a peer but not here.
func (j *judge) lacking(in *inventory, gone map[memberKey]bool) (n int) {
	for key, theirs := range in.members {
		if theirs.confirmed && !j.own[key].confirmed && !gone[key] {
			n++
		}
	}
	return n
}

// nextDeadline returns the first time after now at which the state may change by itself, or zero.
func (j *judge) nextDeadline(now time.Time) (first time.Time) {
	consider := func(t time.Time) {
		if t.After(now) && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	consider(j.readyBy)
	consider(j.catchUpBy)
	consider(j.firstBrokerListedBy())
	consider(j.pollsBegan.Add(firstPollWait))
	for _, d := range j.departures {
		consider(d.at.Add(rememberFor))
	}
	return first
}
