package peers

import (
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"fingerpost/registry"
)

const (
	// fetchTimeout is how long a caller waits for all peers. A Java client gives up after 3 s.
	fetchTimeout = 2 * time.Second
	// maxTopicLength is the length in bytes of the longest name that is passed on. A peer closes the
	// connection after a request that it cannot read, so callers could otherwise make it look dead.
	maxTopicLength = 4096
)

// The errors of [Watcher.Route].
var (
	// ErrNoRoute means that a peer has answered, and that the topic has no route.
	ErrNoRoute = errors.New("the topic has no route")
	// ErrNoAnswer means that no peer that is ahead of this server answers.
	ErrNoAnswer = errors.New("no peer has answered in time")
	// ErrBusy means that a peer answers, but has too many requests to answer this one in time.
	ErrBusy = errors.New("too many lookups are waiting for the peer")
)

// Query selects a route.
type Query struct {
	Topic string
	// Zone is that of the client, or "". The caller must still filter the route by it.
	Zone string
	// TrueIDs is whether slaves that act as master are to have their own ids.
	TrueIDs bool
}

// Route resolves a topic for a client of either port, with registered addresses. It returns nil and no
// error if this server's registry has the answer: it is not behind, the peer adds nothing, or no peer
// answers for a topic that is registered here. It waits for two seconds at most.
func (w *Watcher) Route(q Query) (*registry.Route, error) {
	deadline := time.Now().Add(fetchTimeout)
	st := w.relaying().informed()
	// A server that waits for service refuses all lookups from its start, so that it never begins to refuse them later.
	if !st.behind || st.snapshot.ReadyIn() > 0 {
		return nil, nil
	}
	if len(q.Topic) > maxTopicLength || !utf8.ValidString(q.Topic) {
		return nil, unlessRegistered(st.snapshot, q.Topic, ErrNoRoute)
	}
	failure := ErrNoAnswer
	if st.peerIsBusy {
		failure = ErrBusy
	}
	for _, src := range st.sources {
		// Only the peer can tell whether a suspension leaves a zone without a writable master. It is asked
		// for no zone without brokers, so the names that clients send take no memory.
		a, err := src.link.route(routeKey{topic: q.Topic, zone: src.zoneNamed(q.Zone)}, src.groups, deadline)
		switch {
		case err == nil:
			return a.resolve(q, src, st.snapshot)
		case errors.Is(err, ErrBusy):
			return nil, unlessRegistered(st.snapshot, q.Topic, ErrBusy)
		case isOverloaded(err):
			failure = ErrBusy
		}
	}
	if !w.Behind() {
		return nil, nil
	}
	return nil, unlessRegistered(w.relay.registry.Snapshot(), q.Topic, failure)
}

// unlessRegistered returns err if this server has nothing to say about a topic.
func unlessRegistered(s *registry.Snapshot, topic string, err error) error {
	if s.Topic(topic) != nil {
		return nil
	}
	return err
}

// resolution is an answer merged with this server's route. It is kept so that it is encoded only once.
type resolution struct {
	source *source
	route  *registry.Route
	err    error
}

// resolve returns the result of [Watcher.Route]. s is the snapshot from which src was derived.
func (a *answer) resolve(q Query, src *source, s *registry.Snapshot) (*registry.Route, error) {
	if q.TrueIDs {
		return a.mergeWithOwn(q, src, s)
	}
	r := a.resolved.Load()
	if r == nil || r.source != src {
		r = &resolution{source: src}
		r.route, r.err = a.mergeWithOwn(q, src, s)
		a.resolved.Store(r)
	}
	return r.route, r.err
}

func (a *answer) mergeWithOwn(q Query, src *source, s *registry.Snapshot) (*registry.Route, error) {
	var own *registry.Route
	switch t := s.Topic(q.Topic); {
	case t != nil && q.TrueIDs:
		own = s.RouteWithoutActing(t)
	case t != nil:
		own = s.RouteOf(t)
	}
	if own != nil && a.key.zone != "" {
		own = own.ForZone(a.key.zone)
	}
	theirs := a.route
	if theirs != nil && q.TrueIDs {
		theirs = withoutActing(theirs)
	}
	switch merged := src.merge(own, theirs); merged {
	case nil:
		return nil, ErrNoRoute
	case own:
		return nil, nil
	default:
		return merged, nil
	}
}

// Groups is like [Watcher.Route] for all brokers, sorted by name. They are those of the last poll, and
// must not be changed. It fails only with [ErrNoAnswer].
func (w *Watcher) Groups() ([]*registry.Group, error) {
	st := w.relaying().informed()
	for _, src := range st.sources {
		if src.link.isOpen() {
			return src.merged, nil
		}
	}
	if st.behind {
		return nil, ErrNoAnswer
	}
	return nil, nil
}

// GroupsForTools is like [Watcher.Groups] without services.
func (w *Watcher) GroupsForTools() ([]*registry.Group, error) {
	all, err := w.Groups()
	if all == nil {
		return nil, err
	}
	groups := make([]*registry.Group, 0, len(all))
	for _, g := range all {
		brokers := *g
		brokers.Members = slices.DeleteFunc(slices.Clone(g.Members), func(m registry.Member) bool { return m.Service })
		if len(brokers.Members) > 0 {
			groups = append(groups, &brokers)
		}
	}
	return groups, nil
}
