package web

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/readgate"
	"fingerpost/internal/testing/testenv"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// Unlike subscribers share one node and its encoded messages. After each message, a subscriber has the node's state at
// that revision, or has been told to start again.
func TestSubscribersTogetherMissNothing(t *testing.T) {
	for seed := range testenv.Seeds(5) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { subscribeTogether(t, rand.New(rand.NewPCG(seed, 4))) })
		})
	}
}

func subscribeTogether(t *testing.T, rnd *rand.Rand) {
	reg := registry.New(registry.Options{})
	gate := readgate.New(reg, nil)
	e := newEnv(t, FeedOptions{Registry: reg, Gate: gate})
	ctx, cancel := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	subscribers := allKindsOfSubscriber()
	for _, s := range subscribers {
		if strings.HasSuffix(s.via, "stream") {
			readers.Go(func() { s.readStream(ctx, e, gate) })
		} else {
			c := s.dial(e)
			readers.Go(func() { s.readSocket(c) })
		}
	}
	synctest.Wait()
	states := playBurstsAndDrains(t, reg, gate, rnd)
	time.Sleep(2 * time.Minute) // until the slow ones have read everything
	cancel()
	e.close()
	readers.Wait()
	for _, s := range subscribers {
		s.check(t, states, viewOf(reg.Snapshot()).CurrentRevision())
	}
}

// playBurstsAndDrains returns the state at each revision.
func playBurstsAndDrains(t *testing.T, reg *registry.Registry, gate *readgate.Gate, rnd *rand.Rand) map[string]*registry.Snapshot {
	states := make(map[string]*registry.Snapshot)
	record := func() { states[viewOf(reg.Snapshot()).CurrentRevision()] = reg.Snapshot() }
	record()
	pauses := []time.Duration{0, batchInterval / 2, 2 * batchInterval, 3 * time.Second}
	for range 25 {
		gate.SetPortClosed(rnd.IntN(4) == 0)
		for range 1 + rnd.IntN(12) {
			if rnd.IntN(6) == 0 {
				reg.EndRelaying()
			} else {
				regroupAtRandom(t, reg, rnd)
			}
			record()
		}
		time.Sleep(pauses[rnd.IntN(len(pauses))])
	}
	gate.SetPortClosed(false)
	return states
}

// A subscriber records its messages. As a stream's client, it implements [watch.Client].
type subscriber struct {
	itemPipe
	via            string
	topics         []string
	takesSnapshots bool
	delay          time.Duration // for each message

	items    []api.WatchItem
	messages []api.FeedMessage
}

func allKindsOfSubscriber() (all []*subscriber) {
	for _, delay := range []time.Duration{0, 3 * batchInterval} {
		for _, topics := range [][]string{nil, {"common"}, {"t1?"}} {
			for _, via := range []string{"socket", "stream", "quiet stream"} {
				all = append(all, &subscriber{via: via, topics: topics, delay: delay})
				all = append(all, &subscriber{via: via, topics: topics, delay: delay, takesSnapshots: true})
			}
			all = append(all, &subscriber{via: "url", topics: topics, delay: delay, takesSnapshots: true})
		}
	}
	return all
}

func (s *subscriber) dial(e *env) *client {
	if s.via == "url" {
		return e.dialGeneric(url.Values{"topic": s.topics}.Encode())
	}
	c := e.dialAndReadSnapshot()
	c.subscribe(api.FeedRequest{ID: "s", Topics: s.topics, Snapshot: s.takesSnapshots})
	return c
}

func (s *subscriber) readSocket(c *client) {
	defer c.CloseNow()
	for m, err := c.read(); err == nil; m, err = c.read() {
		s.messages = append(s.messages, m)
		time.Sleep(s.delay)
	}
}

func (s *subscriber) readStream(ctx context.Context, e *env, gate *readgate.Gate) {
	stream := &watch.Stream{Gate: gate, Metrics: e.feed.metrics, Client: s, Filter: &convert.Filter{Topics: s.topics}, Snapshot: s.takesSnapshots}
	if s.via == "quiet stream" {
		stream.Debounce = batchInterval
	}
	_ = stream.Run(ctx) // one that ends early lacks the last revision
}

func (s *subscriber) Send(_ string, item *api.WatchItem) error {
	s.items = append(s.items, *item)
	time.Sleep(s.delay)
	return nil
}

// check replays the messages.
func (s *subscriber) check(t *testing.T, states map[string]*registry.Snapshot, lastRevision string) {
	t.Helper()
	name := fmt.Sprintf("%s of %v, snapshots %v, delay %s", s.via, s.topics, s.takesSnapshots, s.delay)
	stateAt := func(revision string) string { return filteredText(states[revision], &convert.Filter{Topics: s.topics}) }
	own := newMirror()
	advance := func(revision string, changes []api.Change) {
		for _, c := range changes {
			own.change(c)
		}
		own.revision = revision
		if want, got := stateAt(revision), own.text(); got != want {
			t.Fatalf("%s differs at %s:\n%s", name, revision, cmp.Diff(want, got))
		}
	}
	startAgain := func(revision string) {
		own = newMirror()
		if !s.takesSnapshots {
			own.load(stateAt(revision))
		}
	}
	for _, m := range s.messages {
		switch m.Op {
		case opReset:
			startAgain(m.Revision)
		case opSnapshot:
			if err := own.snapshot(m); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		case opChanges:
			for _, set := range m.Items {
				advance(set.Revision, set.Changes)
			}
		case opBookmark:
			advance(m.Revision, nil)
		}
	}
	for _, item := range s.items {
		switch item.Event {
		case api.ItemReset:
			startAgain(item.Revision)
		case api.ItemSnapshot, api.ItemChange, api.ItemBookmark: // these snapshots fit into one item
			advance(item.Revision, item.Changes)
		}
	}
	if own.revision != lastRevision {
		t.Errorf("%s ends at %s, want %s", name, own.revision, lastRevision)
	}
}

// load stands for a lookup. It reads the lines of [mirror.text].
func (m *mirror) load(text string) {
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); fields[0] == "member" {
			m.members[fields[1]] = fields[2]
		} else {
			m.queues[fields[1]+" "+fields[2]] = strings.Join(fields[3:], " ")
		}
	}
}
