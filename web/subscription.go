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
	// implicitSubscriptionID identifies the subscription that a new client has by default. It covers the topics in the
	// URL, or else everything, and ends with the client's first subscribe request.
	implicitSubscriptionID = ""
)

// subscription is a client's filter and its position in the registry's history.
type subscription struct {
	id               string
	filter           *convert.Filter
	filterKey        string // the filter as a string, for use in cache keys
	wantsAdvertised  bool   // translate broker addresses with the setting advertise.addresses
	cursor           *watch.Cursor
	lastBookmarkTick time.Time // when the last bookmark (a periodic "up to date" message) was due
	takesSnapshots   bool
	wasReset         bool // the client has discarded its copy, and no snapshot has followed
	hasRecovered     bool // waiting has ended, and no bookmark has followed
	// guard is zero for the default subscription. The dashboard uses that, and must be able to show an incomplete registry.
	guard watch.Guard
}

// isDefault reports whether the client has asked for nothing, and therefore receives everything.
func (sub *subscription) isDefault() bool {
	return sub.id == implicitSubscriptionID && sub.filter.IsEmpty()
}

// isFromURL reports whether the subscription is that of the parameter topic.
func (sub *subscription) isFromURL() bool {
	return sub.id == implicitSubscriptionID && !sub.filter.IsEmpty()
}

// needsRenewal reports whether the client awaits the snapshot that follows a reset, and so cannot apply changes.
func (sub *subscription) needsRenewal() bool { return sub.isFromURL() && sub.wasReset }

// writeLoop sends the hello message, and then responses and changes until the socket closes. s.subscriptions needs no
// lock, because only this goroutine uses it.
func (s *socket) writeLoop() error {
	wakeImmediately := make(chan struct{})
	close(wakeImmediately)
	err := s.send(s.helloFrame())
	if err == nil && !s.explicitSubscriptionsOnly.Load() {
		err = s.subscribe(&s.implicitSubscribeRequest().FeedRequest)
	}
	for err == nil {
		latestBroadcast := s.feed.currentRound.Load()
		wake := latestBroadcast.done
		var recheck <-chan time.Time
		for _, sub := range s.subscriptions {
			if err := s.obeyGuard(sub, latestBroadcast); err != nil {
				return err
			}
			if !sub.guard.AllowsChanges() {
				recheck = time.After(watch.RecheckInterval)
				continue
			}
			if err := s.sendUpdates(sub, latestBroadcast); err != nil {
				return err
			}
			if err := s.renewAfterReset(sub); err != nil {
				return err
			}
			if sub.cursor.Behind(latestBroadcast.history.Tail) {
				wake = wakeImmediately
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

// implicitSubscribeRequest returns the request that starts or restarts the implicit subscription.
func (s *socket) implicitSubscribeRequest() *request {
	return &request{FeedRequest: api.FeedRequest{Op: api.FeedSubscribe, ID: implicitSubscriptionID, Topics: s.urlTopics, Snapshot: true}}
}

// renewAfterReset starts the URL's subscription again after a reset, because its client may never send a request.
func (s *socket) renewAfterReset(sub *subscription) error {
	if !sub.needsRenewal() {
		return nil
	}
	delete(s.subscriptions, sub.id)
	return s.subscribe(&s.implicitSubscribeRequest().FeedRequest)
}

func (s *socket) respond(r *request) error {
	if s.explicitSubscriptionsOnly.Load() {
		delete(s.subscriptions, implicitSubscriptionID)
	}
	switch {
	case r.problem != nil:
		return s.sendError(r.ID, r.problem)
	case r.Op == api.FeedSubscribe:
		return s.subscribe(&r.FeedRequest)
	case r.Op == api.FeedUnsubscribe:
		delete(s.subscriptions, r.ID)
		return s.sendMessage(api.FeedMessage{Op: opAck, ID: r.ID})
	default:
		return s.sendMessage(api.FeedMessage{Op: opPong, ID: r.ID})
	}
}

func (s *socket) sendError(id string, problem *api.Problem) error {
	s.feed.applyLegacyProblemType(problem)
	return s.sendMessage(api.FeedMessage{Op: opError, ID: id, Problem: problem})
}

// subscribe starts a subscription, or replaces the one with the same id.
func (s *socket) subscribe(r *api.FeedRequest) error {
	if s.subscriptions[r.ID] == nil && len(s.subscriptions) >= maxSubscriptions {
		detail := fmt.Sprintf("A socket can have at most %d subscriptions.", maxSubscriptions)
		return s.sendError(r.ID, newProblem(http.StatusTooManyRequests, "too-many-watchers", detail))
	}
	history := s.feed.history()
	tail := history.Tail
	advertised := r.Advertised || s.wantsAdvertised()
	sub := &subscription{
		id:               r.ID,
		filter:           &convert.Filter{Kinds: r.Kinds, Topics: r.Topics, Brokers: r.Brokers, Clusters: r.Clusters, Watching: true},
		filterKey:        fmt.Sprintf("%q", [][]string{r.Kinds, r.Topics, r.Brokers, r.Clusters}),
		wantsAdvertised:  advertised,
		takesSnapshots:   r.Snapshot,
		lastBookmarkTick: s.feed.currentRound.Load().lastBookmarkTick,
	}
	sub.cursor = s.newCursor(sub, tail)
	sub.filter.HideTopics = sub.cursor.HidesTopics()
	if sub.filter.HideTopics && sub.filter.HasTopicPattern() {
		detail := "Topic lists require authentication on this server."
		return s.sendError(r.ID, newProblem(http.StatusForbidden, "listing-disabled", detail))
	}
	if sub.isDefault() && s.subscribesPromptly() {
		return nil
	}
	s.subscriptions[sub.id] = sub
	if !sub.isDefault() {
		sub.guard = watch.NewGuard(sub.filter, r.Snapshot, history.IsComplete)
		if err := s.sendAck(sub); err != nil || sub.guard.IsWaiting() {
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
		return s.sendReset(sub, api.ResetRestarted) // this process cannot have issued that revision
	}
	if resetReason := sub.cursor.Rewind(tail, since); resetReason != "" {
		return s.sendReset(sub, resetReason)
	}
	return nil
}

func (s *socket) newCursor(sub *subscription, tail registry.Tail) *watch.Cursor {
	keepsOwnCopy := sub.takesSnapshots && !sub.isFromURL() // the URL's subscription gets snapshots without asking
	return watch.NewCursor(tail, watch.Watcher{
		Anonymous:     s.openedAnonymously,
		Advertised:    sub.wantsAdvertised,
		LooksUpRoutes: !keepsOwnCopy && watch.FollowsTopics(sub.filter),
	})
}

func (s *socket) sendAck(sub *subscription) error {
	return s.sendMessage(api.FeedMessage{Op: opAck, ID: sub.id, Revision: sub.cursor.Revision(), Waiting: sub.guard.IsWaiting()})
}

// obeyGuard tells a subscriber when the server's data becomes incomplete, and when it is complete again. Meanwhile it
// repeats the ack as a keep-alive, because a bookmark would wrongly tell the client that it is up to date.
func (s *socket) obeyGuard(sub *subscription, broadcast *broadcastRound) error {
	history := broadcast.history
	if sub.guard.IsWaiting() && history.IsComplete {
		history = s.feed.history() // the round may be older than the subscription
	}
	switch sub.guard.Next(history.IsComplete) {
	case watch.Warn:
		for !history.IsOverruled && sub.cursor.Behind(history.Tail) && !sub.needsRenewal() {
			if err := s.sendUpdates(sub, broadcast); err != nil {
				return err
			}
		}
		if err := s.sendReset(sub, watch.ResetIncomplete); err != nil {
			return err
		}
		return s.sendAck(sub)
	case watch.Remind:
		return s.sendAck(sub)
	case watch.Recover:
		sub.hasRecovered = true
		if !sub.takesSnapshots {
			return s.sendReset(sub, watch.ResetIncomplete)
		}
		sub.cursor = s.newCursor(sub, history.Tail)
		sub.filter.HideTopics = sub.cursor.HidesTopics()
		sub.wasReset = false
		return s.sendSnapshot(sub, history.Snapshot)
	default:
		return nil
	}
}

// wantsAdvertised reports whether the socket's URL requests advertised addresses for all subscriptions.
func (s *socket) wantsAdvertised() bool {
	values := s.upgradeRequest.URL.Query()["advertised"]
	return slices.ContainsFunc(values, func(v string) bool { return v == "" || v == "1" || strings.EqualFold(v, "true") })
}

// view wraps a snapshot for conversion to API types, with advertised broker addresses if sub wants
// them.
func (s *socket) view(sub *subscription, snap *registry.Snapshot) *convert.View {
	v := s.feed.view(snap)
	v.Advertised = sub.wantsAdvertised
	return v
}

// sendSnapshot sends a snapshot in parts. To limit CPU use, it holds a slot of a shared semaphore
// while it encodes a part. It releases the slot before each write, so that a slow client cannot
// block others.
func (s *socket) sendSnapshot(sub *subscription, snap *registry.Snapshot) error {
	if err := s.AcquireSlot(); err != nil {
		return err
	}
	for frame := range snapshotFrames(s.view(sub, snap), sub.filter) {
		s.ReleaseSlot()
		if sub.id == implicitSubscriptionID && s.explicitSubscriptionsOnly.Load() {
			// The client has sent its own subscribe request meanwhile, which ends the implicit
			// subscription.
			delete(s.subscriptions, implicitSubscriptionID)
			return nil
		}
		if err := s.send(withSubscriptionID(frame, sub.id)); err != nil {
			return err
		}
		if err := s.AcquireSlot(); err != nil {
			return err
		}
	}
	s.ReleaseSlot()
	return nil
}

// sendReset tells the client that its copy of the state is no longer valid, and must be read again.
func (s *socket) sendReset(sub *subscription, reason string) error {
	s.feed.metrics.CountReset(reason)
	sub.filter.HideTopics = sub.cursor.HidesTopics()
	sub.wasReset = true
	if sub.isDefault() {
		// A reset ends the default subscription. The client restarts it by requesting a snapshot.
		delete(s.subscriptions, implicitSubscriptionID)
	}
	return s.sendMessage(api.FeedMessage{Op: opReset, ID: sub.id, Revision: sub.cursor.Revision(), Reason: reason})
}

// sendUpdates sends a subscription's next batch of changes, and a bookmark if one is due.
func (s *socket) sendUpdates(sub *subscription, broadcast *broadcastRound) error {
	batch, resetReason := sub.cursor.Next(broadcast.history.Tail)
	if resetReason != "" {
		return s.sendReset(sub, resetReason)
	}
	if len(batch) > 0 {
		if err := s.sendChanges(sub, broadcast, batch); err != nil {
			return err
		}
	}
	wantsBookmark := !s.isQuiet || sub.hasRecovered
	if wantsBookmark && broadcast.lastBookmarkTick.After(sub.lastBookmarkTick) && sub.guard.AllowsBookmarks() {
		sub.hasRecovered = false
		return s.sendBookmark(sub, broadcast)
	}
	return nil
}

func (s *socket) sendChanges(sub *subscription, broadcast *broadcastRound, batch []*registry.Change) error {
	sub.filter.History = broadcast.history.Tail
	encode := func() []byte { return changesFrame(s.view(sub, broadcast.history.Snapshot), sub.filter, batch) }
	// All caught-up clients without a filter share one encoded message. Any other client causes extra work, so it needs
	// a concurrency slot.
	isCaughtUp := batch[0].Number > broadcast.previousRoundEnd
	needsSlot := !isCaughtUp || !sub.filter.IsEmpty()
	if needsSlot {
		if err := s.AcquireSlot(); err != nil {
			return err
		}
	}
	key := changesKey{
		firstChangeNumber:  batch[0].Number,
		changeCount:        len(batch),
		filter:             sub.filterKey,
		hideTopics:         sub.filter.HideTopics,
		useAdvertisedAddrs: sub.wantsAdvertised,
	}
	frame := broadcast.cachedFrame(key, !needsSlot, encode)
	if needsSlot {
		s.ReleaseSlot()
	}
	if frame == nil {
		return nil
	}
	s.feed.metrics.ObserveLag(sub.cursor, batch[0])
	return s.send(withSubscriptionID(frame, sub.id))
}

func (s *socket) sendBookmark(sub *subscription, broadcast *broadcastRound) error {
	key := bookmarkKey{revision: sub.cursor.Revision(), heartbeatsSince: sub.lastBookmarkTick}
	sub.lastBookmarkTick = broadcast.lastBookmarkTick
	encode := func() []byte {
		return bookmarkFrame(s.view(sub, broadcast.history.Snapshot), sub.filter, key.revision, key.heartbeatsSince)
	}
	if sub.filter.IsEmpty() {
		return s.send(withSubscriptionID(broadcast.cachedFrame(key, true, encode), sub.id))
	}
	if err := s.AcquireSlot(); err != nil {
		return err
	}
	frame := encode()
	s.ReleaseSlot()
	return s.send(withSubscriptionID(frame, sub.id))
}
