package web

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

const (
	maxSubscriptions = 16
	// implicitID is the id of the subscription to everything that a socket has until it subscribes.
	implicitID = ""
)

// subscription is what a client follows under one id.
type subscription struct {
	id         string
	filter     *convert.Filter
	filterKey  string // equal for equal filters
	advertised bool
	cursor     *watch.Cursor
	bookmarkAt time.Time // of the round of its last bookmark
	// held is whether its snapshot waits until the server is ready. Until then it gets only acks.
	held    bool
	ackedAt time.Time
}

// write sends hello, and then responses and changes until the socket ends. Only its goroutine uses
// the subscriptions.
func (s *socket) write() error {
	ready := make(chan struct{})
	close(ready)
	err := s.send(s.hello())
	if err == nil && !s.explicit.Load() {
		err = s.subscribe(&implicitRequest().FeedRequest)
	}
	for err == nil {
		current := s.feed.round.Load()
		wake := current.over
		var recheck <-chan time.Time
		for _, sub := range s.subscriptions {
			if err := s.release(sub); err != nil {
				return err
			}
			if sub.held {
				recheck = time.After(watch.ReadyInterval)
				continue
			}
			if err := s.advance(sub, current); err != nil {
				return err
			}
			if sub.cursor.Behind(current.tail) {
				wake = ready
			}
		}
		select {
		case <-wake:
		case <-recheck:
		case r := <-s.requests:
			err = s.respond(r)
		case <-s.ctx.Done():
			return nil
		}
	}
	return err
}

// implicitRequest returns the request that starts or restarts the implicit subscription.
func implicitRequest() *request {
	return &request{FeedRequest: api.FeedRequest{Op: api.FeedSubscribe, ID: implicitID, Snapshot: true}}
}

func (s *socket) respond(r *request) error {
	if s.explicit.Load() {
		delete(s.subscriptions, implicitID)
	}
	switch {
	case r.problem != nil:
		return s.refuse(r.ID, r.problem)
	case r.Op == api.FeedSubscribe:
		return s.subscribe(&r.FeedRequest)
	case r.Op == api.FeedUnsubscribe:
		delete(s.subscriptions, r.ID)
		return s.sendMessage(api.FeedMessage{Op: opAck, ID: r.ID})
	default:
		return s.sendMessage(api.FeedMessage{Op: opPong, ID: r.ID})
	}
}

func (s *socket) refuse(id string, problem *api.Problem) error {
	s.feed.setProblemType(problem)
	return s.sendMessage(api.FeedMessage{Op: opError, ID: id, Problem: problem})
}

// subscribe starts a subscription, or replaces the one with the same id.
func (s *socket) subscribe(r *api.FeedRequest) error {
	if s.subscriptions[r.ID] == nil && len(s.subscriptions) >= maxSubscriptions {
		detail := fmt.Sprintf("A socket can have at most %d subscriptions.", maxSubscriptions)
		return s.refuse(r.ID, newProblem(http.StatusTooManyRequests, "too-many-watchers", detail))
	}
	ready := s.feed.ready() // before the tail is taken, which must be that of a ready server
	tail := s.feed.opts.Registry.Tail()
	advertised := r.Advertised || s.wantsAdvertised()
	sub := &subscription{
		id:         r.ID,
		filter:     &convert.Filter{Kinds: r.Kinds, Topics: r.Topics, Brokers: r.Brokers, Clusters: r.Clusters, Watching: true},
		filterKey:  fmt.Sprintf("%q", [][]string{r.Kinds, r.Topics, r.Brokers, r.Clusters}),
		advertised: advertised,
		cursor:     watch.NewCursor(tail, watch.Watcher{Anonymous: s.anonymous, Advertised: advertised}),
		bookmarkAt: s.feed.round.Load().bookmarkAt,
	}
	sub.filter.HideTopics = sub.cursor.HidesTopics()
	if sub.filter.HideTopics && sub.filter.HasTopicPattern() {
		detail := "Topic lists require authentication on this server."
		return s.refuse(r.ID, newProblem(http.StatusForbidden, "listing-disabled", detail))
	}
	s.subscriptions[sub.id] = sub
	if sub.id != implicitID {
		// The dashboard's subscription is never held: it shows this server, above all when its state is incomplete.
		sub.held = r.Snapshot && !ready
		if err := s.sendAck(sub); err != nil || sub.held {
			return err
		}
	}
	if r.Snapshot {
		return s.sendSnapshot(sub, tail.Snapshot)
	}
	if r.Since == "" {
		return nil
	}
	since, ok := watch.ParseRevision(r.Since)
	if !ok {
		return s.sendReset(sub, api.ResetRestarted) // it is no revision of this process
	}
	if reset := sub.cursor.Rewind(tail, since); reset != "" {
		return s.sendReset(sub, reset)
	}
	return nil
}

func (s *socket) sendAck(sub *subscription) error {
	sub.ackedAt = time.Now()
	return s.sendMessage(api.FeedMessage{Op: opAck, ID: sub.id, Revision: sub.cursor.Revision(), Waiting: sub.held})
}

func (f *Feed) ready() bool { return watch.Ready(f.opts.Registry, f.opts.Behind) }

// release sends a snapshot that was held back, once the server is ready. Until then it repeats the ack, because
// a bookmark would tell the client that it has everything.
func (s *socket) release(sub *subscription) error {
	if !sub.held {
		return nil
	}
	if !s.feed.ready() {
		if time.Since(sub.ackedAt) < bookmarkInterval {
			return nil
		}
		return s.sendAck(sub)
	}
	tail := s.feed.opts.Registry.Tail()
	sub.held = false
	sub.cursor = watch.NewCursor(tail, watch.Watcher{Anonymous: s.anonymous, Advertised: sub.advertised})
	sub.filter.HideTopics = sub.cursor.HidesTopics()
	return s.sendSnapshot(sub, tail.Snapshot)
}

// wantsAdvertised reports whether the socket's URL requests advertised addresses for all subscriptions.
func (s *socket) wantsAdvertised() bool {
	values := s.r.URL.Query()["advertised"]
	return slices.ContainsFunc(values, func(v string) bool { return v == "" || v == "1" || strings.EqualFold(v, "true") })
}

// view returns a snapshot as a subscription sees it.
func (s *socket) view(sub *subscription, snap *registry.Snapshot) *convert.View {
	v := s.feed.view(snap)
	v.Advertised = sub.advertised
	return v
}

// sendSnapshot creates each part with a slot, and sends it without.
func (s *socket) sendSnapshot(sub *subscription, snap *registry.Snapshot) error {
	if err := s.AcquireSlot(); err != nil {
		return err
	}
	for frame := range snapshotFrames(s.view(sub, snap), sub.filter) {
		s.ReleaseSlot()
		if sub.id == implicitID && s.explicit.Load() {
			// The client has subscribed in the meantime and does not want the rest.
			delete(s.subscriptions, implicitID)
			return nil
		}
		if err := s.send(withID(frame, sub.id)); err != nil {
			return err
		}
		if err := s.AcquireSlot(); err != nil {
			return err
		}
	}
	s.ReleaseSlot()
	return nil
}

func (s *socket) sendReset(sub *subscription, reason string) error {
	s.feed.metrics.CountReset(reason)
	sub.filter.HideTopics = sub.cursor.HidesTopics()
	if sub.id == implicitID {
		delete(s.subscriptions, implicitID) // until the client requests a snapshot
	}
	return s.sendMessage(api.FeedMessage{Op: opReset, ID: sub.id, Revision: sub.cursor.Revision(), Reason: reason})
}

// advance sends the next batch of a subscription, and a bookmark if one is due.
func (s *socket) advance(sub *subscription, r *round) error {
	batch, reset := sub.cursor.Next(r.tail)
	if reset != "" {
		return s.sendReset(sub, reset)
	}
	if len(batch) > 0 {
		if err := s.sendChanges(sub, r, batch); err != nil {
			return err
		}
	}
	if r.bookmarkAt.After(sub.bookmarkAt) {
		return s.sendBookmark(sub, r)
	}
	return nil
}

func (s *socket) sendChanges(sub *subscription, r *round, batch []*registry.Change) error {
	sub.filter.History = r.tail
	encode := func() []byte { return changesFrame(s.view(sub, r.tail.Snapshot), sub.filter, batch) }
	// Only the new changes without a filter cost the same for any number of clients.
	inStep := batch[0].Number > r.previous
	needsSlot := !inStep || !sub.filter.IsEmpty()
	if needsSlot {
		if err := s.AcquireSlot(); err != nil {
			return err
		}
	}
	key := changesKey{
		first:      batch[0].Number,
		filter:     sub.filterKey,
		hideTopics: sub.filter.HideTopics,
		advertised: sub.advertised,
	}
	frame := r.shared(key, !needsSlot, encode)
	if needsSlot {
		s.ReleaseSlot()
	}
	if frame == nil {
		return nil
	}
	s.feed.metrics.ObserveLag(sub.cursor, batch[0])
	return s.send(withID(frame, sub.id))
}

func (s *socket) sendBookmark(sub *subscription, r *round) error {
	key := bookmarkKey{revision: sub.cursor.Revision(), heardSince: sub.bookmarkAt}
	sub.bookmarkAt = r.bookmarkAt
	encode := func() []byte {
		return bookmarkFrame(s.view(sub, r.tail.Snapshot), sub.filter, key.revision, key.heardSince)
	}
	if sub.filter.IsEmpty() {
		return s.send(withID(r.shared(key, true, encode), sub.id))
	}
	if err := s.AcquireSlot(); err != nil {
		return err
	}
	frame := encode()
	s.ReleaseSlot()
	return s.send(withID(frame, sub.id))
}
