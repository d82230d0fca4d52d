package traffic

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"fingerpost/internal/brokers"
	"fingerpost/registry"
)

// Broker answers questions, one at a time. It limits how long a request takes, and how many there
// are in a second. [brokers.Broker] is one.
type Broker interface {
	Runtime(ctx context.Context) (*brokers.Runtime, error)
	Positions(ctx context.Context) (brokers.Positions, error)
	Ends(ctx context.Context, topic string) ([]brokers.QueueEnds, error)
	Delay(ctx context.Context, topic, group string) (time.Duration, error)
	Connections(ctx context.Context, group string) (*brokers.Connections, error)
	PerSecond(ctx context.Context, statistic, key string) (float64, error)
	Close()
}

// Options configure a [Watcher]. Registry and Connect are required.
type Options struct {
	// Registry has the brokers and their topics.
	Registry *registry.Registry
	// Connect returns a client for the broker at an address. It does not wait for it.
	Connect func(addr string) Broker
	// Sizes also asks for the bytes of topics and groups, which takes a request for each.
	Sizes bool
	// Log is told when a broker can no longer be read, and when it can again. It may be nil.
	Log *slog.Logger
}

const (
	// interest is how long brokers are asked after somebody wanted to know. It is longer than the
	// time between two scrapes, because everything is read anew after it.
	interest = 150 * time.Second
	// followInterval is the time between two looks at the registry.
	followInterval = 5 * time.Second
	// firstWait is how long a caller waits at most until all brokers have answered once.
	firstWait = 5 * time.Second
)

// Watcher asks brokers while Run runs. Its methods may be called concurrently.
type Watcher struct {
	opts Options
	wake chan struct{}

	mu      sync.Mutex
	wanted  time.Time          // when somebody was interested last
	masters map[string]*master // by broker name; replaced, never changed
	crews   map[string]crew    // by consumer group
}

// New returns a watcher.
func New(o Options) *Watcher {
	return &Watcher{opts: o, wake: make(chan struct{}, 1), crews: make(map[string]crew)}
}

// Run asks brokers until ctx ends, whenever somebody is interested.
func (w *Watcher) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for ctx.Err() == nil {
		w.follow(ctx, &running)
		select {
		case <-ctx.Done():
		case <-w.wake:
		case <-time.After(followInterval):
		}
	}
}

// want tells Run that somebody is interested, and waits until no master is waiting for its first
// answer. It returns the masters, and who consumes for each group.
func (w *Watcher) want(ctx context.Context) (map[string]*master, map[string]crew) {
	w.mu.Lock()
	w.wanted = time.Now()
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
	ctx, cancel := context.WithTimeout(ctx, firstWait)
	defer cancel()
	for {
		w.mu.Lock()
		masters, crews := w.masters, maps.Clone(w.crews)
		w.mu.Unlock()
		waits := masters == nil
		for _, m := range masters {
			b, _ := m.report()
			waits = waits || b.State == waiting
		}
		if !waits || ctx.Err() != nil {
			return masters, crews
		}
		select {
		case <-ctx.Done():
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// follow starts and stops masters so that they are those of the registry, or none if nobody is
// interested. Then it also forgets all figures, so that no old ones are shown later.
func (w *Watcher) follow(ctx context.Context, running *sync.WaitGroup) {
	w.mu.Lock()
	defer w.mu.Unlock()
	old := w.masters
	if time.Since(w.wanted) >= interest {
		w.masters = nil
		clear(w.crews)
	} else {
		w.masters = make(map[string]*master)
		groups := w.opts.Registry.Snapshot().Groups()
		for i, g := range groups {
			at := slices.IndexFunc(g.Members, func(m registry.Member) bool { return m.ID == 0 && !m.Service })
			if at < 0 {
				continue
			}
			lead := g.Members[at]
			m := old[g.Name]
			if m == nil || m.addr != lead.Addr || m.cluster != g.Cluster {
				m = newMaster(w, g.Name, g.Cluster, lead.Addr)
				m.early = roundInterval * time.Duration(i) / time.Duration(len(groups)) // not all at once again
				var own context.Context
				own, m.stop = context.WithCancel(ctx)
				running.Go(func() { m.run(own) })
			}
			w.masters[g.Name] = m
		}
	}
	for name, m := range old {
		if w.masters[name] != m {
			m.stop()
		}
	}
	maps.DeleteFunc(w.crews, func(_ string, c crew) bool { return time.Since(c.asked) > 2*maxPause }) // no broker has it
}
