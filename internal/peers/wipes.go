package peers

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// No request asks whether a write permission is wiped. It shows in the route of any topic that the broker has
// registered as writable, so one such topic is looked up for each broker, on all servers at the same moment.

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
	if w == nil || w.partialWipes.Load() == nil {
		return nil
	}
	return *w.partialWipes.Load()
}

// WatchWipes keeps [Watcher.PartialWipes] up to date until ctx ends.
func (w *Watcher) WatchWipes(ctx context.Context) {
	interval := min(wipeInterval, w.opts.Interval)
	var readAt time.Time
	var wipedThen []string
	for requested := false; ; {
		select {
		case <-time.After(min(wipeDelay, interval)):
		case <-ctx.Done():
			return
		}
		tail := w.opts.Registry.Tail()
		wiped := wipedBrokers(tail.Snapshot)
		if requested || !slices.Equal(wiped, wipedThen) || time.Since(readAt) >= interval {
			w.publishWipes(w.findPartialWipes(ctx, tail.Snapshot))
			readAt, wipedThen, requested = time.Now(), wiped, false
		}
		select {
		case <-w.wipesDue:
			requested = true
		case <-tail.Changed:
		case <-time.After(time.Until(readAt.Add(interval - wipeDelay))):
		case <-ctx.Done():
			return
		}
	}
}

// recheckWipes makes WatchWipes read the write permissions soon.
func (w *Watcher) recheckWipes() { signal(w.wipesDue) }

// signal wakes the reader of a channel with a buffer of one, unless that is already due.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// publishWipes stores a result. If it is new, the last comparisons are outdated, and are repeated.
func (w *Watcher) publishWipes(found []PartialWipe) {
	same := slices.EqualFunc(found, w.PartialWipes(), func(a, b PartialWipe) bool {
		return a.Broker == b.Broker && slices.Equal(a.Wiped, b.Wiped)
	})
	w.partialWipes.Store(&found)
	if same {
		return
	}
	for _, p := range w.others() {
		select {
		case p.requests <- make(chan struct{}):
		default: // it is being compared
		}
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

func (w *Watcher) findPartialWipes(ctx context.Context, s *registry.Snapshot) (found []PartialWipe) {
	sample, others := sampleOf(s), w.others()
	if len(sample.topics) == 0 {
		return nil
	}
	there := readWritePermsOf(ctx, others, sample)
	for _, broker := range slices.Sorted(maps.Keys(sample.topics)) {
		wipe := PartialWipe{Broker: broker}
		if !w.opts.Mirror {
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
func (p *peer) readWritePerms(ctx context.Context, sample sample) writePerms {
	client, err := p.w.Dial(ctx, p.addr)
	if err != nil {
		return nil
	}
	defer func() { _ = client.Close() }() // the responses have been read
	node, err := p.w.identify(ctx, client)
	if err != nil {
		return nil
	}
	if node.Topics == sample.digest {
		return sample.here
	}
	perms, routes := make(writePerms), make(map[string]*wire.Route)
	for _, b := range node.Brokers {
		topic := sample.topics[b.Name]
		hasMaster := slices.ContainsFunc(b.Addrs, func(a wire.BrokerAddr) bool { return a.ID == 0 })
		if topic == "" || !hasMaster {
			continue
		}
		if routes[topic] == nil {
			routes[topic], err = client.Route(ctx, topic)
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
