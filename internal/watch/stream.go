package watch

import (
	"context"
	"errors"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	bookmarkInterval = 15 * time.Second
	checkInterval    = 30 * time.Second
	// waitingInterval is how often a client is told that its snapshot is delayed.
	waitingInterval = 5 * time.Second
	// maxWaiting is how long a snapshot is delayed before the stream ends. Go clients up to 0.6.0 hide the repeated
	// hello from their callers, who rely on an error after this time to try another name server.
	maxWaiting = 45 * time.Second
)

var (
	errUnauthorized = errors.New("the credential is no longer valid")
	errNotReady     = errors.New("the server is still not ready")
)

// Client is the receiver of a [Stream].
type Client interface {
	// Send writes an item. A client that has received it can resume after the revision id.
	Send(id string, item *api.WatchItem) error
	// Flush delivers the items that were written.
	Flush() error
	// IsStillAuthorized reports whether the client may still watch.
	IsStillAuthorized() bool
	// AcquireSlot and ReleaseSlot enclose computations for the client.
	AcquireSlot() error
	ReleaseSlot()
}

// Stream produces the items of GET /watch.
type Stream struct {
	Registry *registry.Registry
	Metrics  *Metrics
	Client   Client
	Watcher  Watcher
	Filter   *convert.Filter
	Language lang.Language
	// Behind is as for [Ready].
	Behind func() bool
	// LegacyForms is as in [convert.View].
	LegacyForms bool
	// Since is the revision after which the stream starts; nil is the current one.
	Since *Revision
	// Snapshot requests the current state at the start and after each reset.
	Snapshot bool
	// Debounce, if not 0, merges changes until there has been none for this long.
	Debounce time.Duration

	cursor *Cursor
	merged debouncer
	// tailIsEarly is whether the first tail was taken before the server was ready.
	tailIsEarly bool
}

// Run sends items until ctx ends or the client fails, and returns the reason.
func (s *Stream) Run(ctx context.Context) error {
	bookmarks := time.NewTicker(bookmarkInterval)
	defer bookmarks.Stop()
	checks := time.NewTicker(checkInterval)
	defer checks.Stop()
	ready := make(chan struct{})
	close(ready)

	s.tailIsEarly = !Ready(s.Registry, s.Behind)
	err := s.start(ctx, s.Registry.Tail())
	for err == nil {
		tail := s.Registry.Tail()
		changed := tail.Changed
		if s.cursor.Behind(tail) {
			changed = ready
		}
		if err := s.Client.Flush(); err != nil {
			return err
		}
		select {
		case <-changed:
			err = s.sendBatch(ctx, s.Registry.Tail())
		case <-s.merged.due:
			err = s.sendMerged()
		case <-bookmarks.C:
			if !s.merged.pending() {
				err = s.send(api.WatchItem{Event: api.ItemBookmark})
			}
		case <-checks.C:
			if !s.Client.IsStillAuthorized() {
				err = errUnauthorized
			}
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

// start sends hello and, if needed, a reset and the snapshot.
func (s *Stream) start(ctx context.Context, tail registry.Tail) error {
	s.cursor = NewCursor(tail, s.Watcher)
	s.Filter.HideTopics = s.cursor.HidesTopics()
	s.Filter.Watching = true
	s.merged.quiet = s.Debounce

	id, reset := s.cursor.Revision(), ""
	hello := api.WatchItem{Event: api.ItemHello, Revision: id, Time: api.TimeOf(time.Now())}
	hello.Waiting = s.Snapshot && s.tailIsEarly
	if s.Since != nil {
		id, reset = s.Since.String(), s.cursor.Rewind(tail, *s.Since)
	}
	if err := s.Client.Send(id, &hello); err != nil {
		return err
	}
	if reset != "" {
		return s.sendReset(ctx, tail, reset)
	}
	if !s.Snapshot {
		return nil
	}
	// Missed changes precede the snapshot, which contains them.
	for s.cursor.Behind(tail) {
		if err := s.sendBatch(ctx, tail); err != nil {
			return err
		}
	}
	if err := s.sendMerged(); err != nil {
		return err
	}
	return s.sendSnapshot(ctx, tail)
}

// sendBatch sends or merges the next change sets.
func (s *Stream) sendBatch(ctx context.Context, tail registry.Tail) error {
	if !s.Client.IsStillAuthorized() {
		return errUnauthorized
	}
	batch, reset := s.cursor.Next(tail)
	if reset != "" {
		return s.sendReset(ctx, tail, reset)
	}
	limit := convert.StreamLimit
	if s.Debounce > 0 {
		// A truncated set then fills the item, so the item's revision is that of this set.
		limit = maxMerged
	}
	v := s.view(tail)
	s.Filter.History = tail
	for _, change := range batch {
		if err := s.Client.AcquireSlot(); err != nil {
			return err
		}
		set, matches := v.Changes(change, s.Filter, limit)
		s.Client.ReleaseSlot()
		if !matches {
			continue
		}
		if err := s.sendSet(&set); err != nil {
			return err
		}
		if s.Debounce == 0 {
			s.Metrics.ObserveLag(s.cursor, change)
		}
	}
	return nil
}

func (s *Stream) sendSet(set *api.ChangeSet) error {
	if s.Debounce == 0 {
		return s.Client.Send(set.Revision, &api.WatchItem{
			Event:     api.ItemChange,
			Revision:  set.Revision,
			Time:      set.Time,
			Cause:     &set.Cause,
			Counts:    set.Counts,
			Truncated: set.Truncated,
			Changes:   set.Changes,
		})
	}
	if s.merged.add(set); s.merged.full() {
		return s.sendMerged()
	}
	return nil
}

func (s *Stream) sendMerged() error {
	if !s.merged.pending() {
		return nil
	}
	item := s.merged.take()
	return s.Client.Send(item.Revision, &item)
}

func (s *Stream) sendReset(ctx context.Context, tail registry.Tail, reason string) error {
	s.Metrics.CountReset(reason)
	s.Filter.HideTopics = s.cursor.HidesTopics()
	s.merged.take() // obsolete
	if err := s.send(api.WatchItem{Event: api.ItemReset, Reason: reason}); err != nil || !s.Snapshot {
		return err
	}
	return s.sendSnapshot(ctx, tail)
}

// sendSnapshot sends the state in parts, and then a bookmark.
func (s *Stream) sendSnapshot(ctx context.Context, tail registry.Tail) error {
	if s.tailIsEarly || !Ready(s.Registry, s.Behind) {
		s.tailIsEarly = false
		if err := s.awaitReady(ctx); err != nil {
			return err
		}
		tail = s.Registry.Tail()
		s.cursor = NewCursor(tail, s.Watcher)
		s.Filter.HideTopics = s.cursor.HidesTopics()
	}
	if err := s.Client.AcquireSlot(); err != nil {
		return err
	}
	var part []api.Change
	for change := range s.view(tail).Creations(s.Filter) {
		if part = append(part, change); len(part) < convert.StreamLimit {
			continue
		}
		s.Client.ReleaseSlot()
		if err := s.send(api.WatchItem{Event: api.ItemSnapshot, Changes: part}); err != nil {
			return err
		}
		if err := s.Client.AcquireSlot(); err != nil {
			return err
		}
		part = nil
	}
	s.Client.ReleaseSlot()
	if len(part) > 0 {
		if err := s.send(api.WatchItem{Event: api.ItemSnapshot, Changes: part}); err != nil {
			return err
		}
	}
	return s.send(api.WatchItem{Event: api.ItemBookmark})
}

// awaitReady repeats hello until the server is ready. A bookmark would end the snapshot, and clients of
// earlier releases know no other event that leaves their state alone.
func (s *Stream) awaitReady(ctx context.Context) error {
	if err := s.Client.Flush(); err != nil {
		return err
	}
	reminders := time.NewTicker(waitingInterval)
	defer reminders.Stop()
	timeout := time.After(maxWaiting)
	for !Ready(s.Registry, s.Behind) {
		select {
		case <-timeout:
			return errNotReady
		case <-reminders.C:
			if err := s.sendWaiting(); err != nil {
				return err
			}
		case <-time.After(ReadyCheckInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if !s.Client.IsStillAuthorized() {
		return errUnauthorized
	}
	return nil
}

func (s *Stream) sendWaiting() error {
	if !s.Client.IsStillAuthorized() {
		return errUnauthorized
	}
	if err := s.send(api.WatchItem{Event: api.ItemHello, Waiting: true}); err != nil {
		return err
	}
	return s.Client.Flush()
}

// send sends an item with the cursor's revision and the current time.
func (s *Stream) send(item api.WatchItem) error {
	item.Revision, item.Time = s.cursor.Revision(), api.TimeOf(time.Now())
	return s.Client.Send(item.Revision, &item)
}

func (s *Stream) view(tail registry.Tail) *convert.View {
	return &convert.View{
		Snapshot:    tail.Snapshot,
		Now:         time.Now(),
		Language:    s.Language,
		LegacyForms: s.LegacyForms,
		Advertised:  s.Watcher.Advertised,
	}
}
