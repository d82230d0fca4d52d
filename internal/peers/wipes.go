package peers

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// No request asks whether a write permission is wiped. It shows in the route of any topic that the broker has
// registered as writable, so one such topic is looked up for each broker, on all servers at the same moment.
// The price is that a broker also looks wiped if it has registered that topic as read-only with only some servers.

const (
	// wipeInterval is the time between two readings of the write permissions.
	wipeInterval = 15 * time.Second
	// wipeDelay is how soon a wipe or restoration on this server causes a reading.
	wipeDelay = time.Second
	// selfTest is a topic of every RocketMQ broker, so that one lookup usually covers all of them.
	selfTest = "SELF_TEST_TOPIC"
)

// PartialWipe is a broker whose write permission is wiped on some name servers only. Servers that do not respond, or
// do not have its master, are not counted.
type PartialWipe struct {
	Broker string
	// Wiped and Writable are the sorted addresses of the servers. This one is "", unless it is a mirror.
	Wiped, Writable []string
}

// PartialWipes returns what [Watcher.WatchWipes] last found, sorted by broker. It must not be changed.
func (w *Watcher) PartialWipes() []PartialWipe {
	if w == nil {
		return nil
	}
	return w.wipes.last()
}

// WatchWipes keeps [Watcher.PartialWipes] up to date until ctx ends.
func (w *Watcher) WatchWipes(ctx context.Context) { w.wipes.run(ctx) }

// wipeComparer compares the write permissions of all peers repeatedly.
type wipeComparer struct {
	list  *list
	found atomic.Pointer[[]PartialWipe]
	due   chan struct{} // asks run for a reading soon
}

func (w *wipeComparer) last() []PartialWipe {
	if found := w.found.Load(); found != nil {
		return *found
	}
	return nil
}

func (w *wipeComparer) run(ctx context.Context) {
	interval := min(wipeInterval, w.list.opts.Interval)
	var readAt time.Time
	var wipedThen []string
	for requested := false; ; {
		select {
		case <-time.After(min(wipeDelay, interval)):
		case <-ctx.Done():
			return
		}
		tail := w.list.opts.Registry.Tail()
		wiped := wipedBrokers(tail.Snapshot)
		if requested || !slices.Equal(wiped, wipedThen) || time.Since(readAt) >= interval {
			w.publishWipes(w.findPartialWipes(ctx, tail.Snapshot))
			readAt, wipedThen, requested = time.Now(), wiped, false
		}
		select {
		case <-w.due:
			requested = true
		case <-tail.Changed:
		case <-time.After(time.Until(readAt.Add(interval - wipeDelay))):
		case <-ctx.Done():
			return
		}
	}
}

// publishWipes stores a result. If it is new, the last comparisons are outdated, and are repeated.
func (w *wipeComparer) publishWipes(found []PartialWipe) {
	same := slices.EqualFunc(found, w.last(), func(a, b PartialWipe) bool {
		return a.Broker == b.Broker && slices.Equal(a.Wiped, b.Wiped)
	})
	w.found.Store(&found)
	if same {
		return
	}
	for _, p := range w.list.others() {
		p.comparer.compareSoon()
	}
}

func wipedBrokers(s *registry.Snapshot) (names []string) {
	for _, g := range s.Groups() {
		if s.Wiped(g.Name) != nil {
			names = append(names, g.Name)
		}
	}
	return names
}

// writePerms says for each broker that a server has whether producers may write to it.
type writePerms map[string]bool

// sample is what is looked up on the peers.
type sample struct {
	topics map[string]string // by broker
	here   writePerms
	digest string // of this server's topics
}

// sampleOf chooses a topic for each broker with a master.
func sampleOf(s *registry.Snapshot) sample {
	out := sample{topics: make(map[string]string), here: make(writePerms), digest: s.TopicsDigest()}
	choose := func(t *registry.Topic) {
		for _, q := range t.Queues() {
			if out.topics[q.Broker] != "" || !s.Group(q.Broker).HasMaster() {
				continue
			}
			if registered, _ := s.Registered(q.Broker, t.Name); registered.Writable() {
				out.topics[q.Broker], out.here[q.Broker] = t.Name, q.Writable()
			}
		}
	}
	if t := s.Topic(selfTest); t != nil {
		choose(t)
	}
	brokers := len(s.Groups())
	for t := range s.Topics() {
		if len(out.topics) == brokers {
			break
		}
		choose(t)
	}
	return out
}

func (w *wipeComparer) findPartialWipes(ctx context.Context, s *registry.Snapshot) (found []PartialWipe) {
	sample, others := sampleOf(s), w.list.others()
	if len(sample.topics) == 0 {
		return nil
	}
	there := readWritePermsOf(ctx, others, sample)
	for _, broker := range slices.Sorted(maps.Keys(sample.topics)) {
		wipe := PartialWipe{Broker: broker}
		if !w.list.opts.Mirror {
			wipe.count("", sample.here)
		}
		for i, p := range others {
			wipe.count(p.addr, there[i])
		}
		if len(wipe.Wiped) > 0 && len(wipe.Writable) > 0 {
			found = append(found, wipe)
		}
	}
	return found
}

// count adds a server, if it has the broker.
func (x *PartialWipe) count(addr string, perms writePerms) {
	switch writable, known := perms[x.Broker]; {
	case writable:
		x.Writable = append(x.Writable, addr)
	case known:
		x.Wiped = append(x.Wiped, addr)
	}
}

// readWritePermsOf reads several peers at the same moment.
func readWritePermsOf(ctx context.Context, others []*peer, sample sample) []writePerms {
	there := make([]writePerms, len(others))
	var wg sync.WaitGroup
	for i, p := range others {
		wg.Go(func() { there[i] = p.readWritePerms(ctx, sample) })
	}
	wg.Wait()
	return there
}

// readWritePerms returns nil for a peer that fails, which the comparison reports.
func (r *reader) readWritePerms(ctx context.Context, sample sample) (perms writePerms) {
	_ = r.visit(ctx, func(s session) error {
		perms = s.writePerms(ctx, sample)
		return nil
	})
	return perms
}

// writePerms returns nil if a request fails.
func (s session) writePerms(ctx context.Context, sample sample) writePerms {
	if s.node.Topics == sample.digest {
		return sample.here
	}
	perms, routes := make(writePerms), make(map[string]*wire.Route)
	for _, b := range s.node.Brokers {
		topic := sample.topics[b.Name]
		hasMaster := slices.ContainsFunc(b.Addrs, func(a wire.BrokerAddr) bool { return a.ID == 0 })
		if topic == "" || !hasMaster {
			continue
		}
		if routes[topic] == nil {
			var err error
			routes[topic], err = s.Route(ctx, topic)
			if nsclient.Is(err, wire.TopicNotExist) {
				routes[topic] = new(wire.Route)
			} else if err != nil {
				return nil
			}
		}
		for _, q := range routes[topic].Queues {
			if q.Broker == b.Name {
				perms[b.Name] = q.Perm&registry.PermWrite != 0
			}
		}
	}
	return perms
}
