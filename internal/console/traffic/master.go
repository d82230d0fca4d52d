package traffic

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

const (
	roundInterval   = 15 * time.Second
	runtimeInterval = time.Minute
	// tpsWindow is the time over which a broker averages its TPS.
	tpsWindow = 10 * time.Second
	// maxPause is the longest pause between two requests about what does not move.
	maxPause = 5 * time.Minute
	// maxLagPause is the longest pause between two requests about a topic where messages wait.
	maxLagPause = time.Minute
	// maxRound is how long positions are good for comparing them with ends that are read later. If
	// there is more to ask, another round follows at once.
	maxRound = 4 * time.Second
	// maxTopics, maxDelays and maxConsumerLists bound the requests of a round.
	maxTopics, maxDelays, maxConsumerLists = 200, 5, 100
)

// longer doubles the pause between two readings of a topic, to at least two rounds and at most maxPause.
func longer(pause time.Duration) time.Duration {
	return min(max(2*pause, 2*roundInterval), maxPause)
}

// master reads one broker: its master, or a slave while that cannot be read. It outlives failovers
// and the broker's registration, so that last values and counters remain.
type master struct {
	w             *Watcher
	name, cluster string
	stop          context.CancelFunc
	wake          chan struct{} // starts a round
	alerted       chan struct{} // starts an inspection

	// Guarded by w.mu.
	registeredAt time.Time // when the broker was last seen in the registry
	followed     string    // the address of its master then

	// The fields from here to mu are owned by the goroutine.

	// The current round.
	began   time.Time
	slowest time.Duration // its longest response time; see noteResponseTime
	more    bool          // whether it has left requests for the next round

	// The source is the member that is read.
	conn               Broker
	source             string            // its address, "" after a round in which none responded
	onSlave            bool              // whether it is a slave
	resumedAt          int64             // when source last changed, in milliseconds since 1970
	interruptedAt      time.Time         // when source last changed, other than at the start
	slaveCopiesOffsets bool              // whether the slave that is read got the master's offsets
	firstOfSlave       brokers.Positions // that slave's first offsets, sorted by group; used unless slaveCopiesOffsets

	// Kept from round to round.
	early          time.Duration     // by how much the second round comes earlier
	clients        map[string]Broker // by address
	hasPositions   bool
	runtimeAsked   time.Time
	extents        map[string]int32    // by topic with removed queues, how many it had
	beforeLoss     map[string]*reading // by topic, the last reading before consumer offsets vanished
	stats          statistics
	slaves         sync.WaitGroup
	askingSlaves   atomic.Bool
	waitLimit      time.Duration // see sendWaitLimit
	waitLimitAsked time.Time

	// Only the goroutine changes topics, so it reads them without the lock.
	mu       sync.Mutex
	status   status
	topics   map[string]*reading
	implied  map[string][]string // by topic, the groups that consume it without an offset here
	suspects map[string]suspect  // by group; replaced, never changed
}

func newMaster(w *Watcher, g *registry.Group) *master {
	addr := masterAddr(g)
	return &master{
		w:          w,
		name:       g.Name,
		cluster:    g.Cluster,
		followed:   addr,
		waitLimit:  defaultSendWait,
		wake:       make(chan struct{}, 1),
		alerted:    make(chan struct{}, 1),
		extents:    make(map[string]int32),
		beforeLoss: make(map[string]*reading),
		clients:    make(map[string]Broker),
		topics:     make(map[string]*reading),
		status:     status{addr: addr, state: waiting, runtime: &brokers.Runtime{}},
	}
}

// follow starts a round at once if the master has changed. The caller holds w.mu.
func (m *master) follow(addr string) {
	if addr == m.followed {
		return
	}
	m.followed = addr
	signal(m.wake)
}

// signal wakes the goroutine that waits on a channel, now or when it next waits.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// run reads the broker until ctx ends. One that does not respond gets a single request in each round,
// so that its recovery shows at once.
func (m *master) run(ctx context.Context) {
	defer m.closeClients(nil)
	defer m.slaves.Wait()
	for {
		m.round(ctx)
		pause := roundInterval
		switch {
		case m.source != "" && m.isSlow():
			pause = 2 * roundInterval
		case m.more:
			pause = 0
		}
		if !m.rest(ctx, pause-time.Since(m.began)-m.early) {
			return
		}
	}
}

// rest waits for the next round, and inspects new suspects meanwhile. It returns false if ctx has ended.
func (m *master) rest(ctx context.Context, pause time.Duration) bool {
	next := time.After(pause)
	for {
		select {
		case <-ctx.Done():
			return false
		case <-m.alerted:
			_ = m.inspect(ctx) // what fails stays unknown until the next round
		case <-m.wake:
			return true
		case <-next:
			m.early = 0
			return true
		}
	}
}

// client returns the only client of a member, so that it gets one request at a time.
func (m *master) client(addr string) Broker {
	if m.clients[addr] == nil {
		m.clients[addr] = m.w.opts.Connect(addr)
	}
	return m.clients[addr]
}

// closeClients closes the clients of all addresses except those of the members of keep, which may be nil.
func (m *master) closeClients(keep *registry.Group) {
	for addr, client := range m.clients {
		if keep == nil || !slices.ContainsFunc(keep.Members, func(x registry.Member) bool { return x.Addr == addr }) {
			client.Close()
			delete(m.clients, addr)
		}
	}
}

// round requests what is due. Offsets come first, and they alone decide the state of the broker.
func (m *master) round(ctx context.Context) {
	m.began = time.Now()
	m.slowest = 0
	m.more = false
	g := m.w.opts.Registry.Snapshot().Group(m.name)
	m.closeClients(g)

	positions, masterErr := m.chooseSource(ctx, g)
	read := m.source != ""
	if read {
		err := m.readTopics(ctx, positions)
		read = err == nil
		masterErr = cmp.Or(masterErr, err)
	}
	if masterErr == nil && m.isSlow() {
		masterErr = fmt.Errorf("%w %s", errSlow, m.slowest.Round(100*time.Millisecond))
	}

	if m.report().state == waiting {
		defer m.setState(ctx, masterErr, read) // the first callers wait for the details too
	} else {
		m.setState(ctx, masterErr, read)
	}

	if read {
		m.askDetails(ctx)
	}

	readsMaster := read && !m.onSlave
	if m.began.Sub(m.runtimeAsked) >= runtimeInterval ||
		(readsMaster && m.report().doubtsSlave()) {
		m.runtimeAsked = m.began
		var runtime *brokers.Runtime
		if readsMaster {
			runtime = m.askRuntime(ctx)
		}
		m.askSlaves(ctx, slavesOf(g), runtime)
	} else if readsMaster && m.isRuntimeDue() {
		m.askRuntime(ctx)
	}
}

// isRuntimeDue reports whether the master's TPS or refusal may have changed since it was read. A request
// that failed is not repeated early.
func (m *master) isRuntimeDue() bool {
	s := m.report()
	if s.runtimeErr != nil || time.Since(time.UnixMilli(s.runtimeAt)) < tpsWindow {
		return false
	}
	if s.pressure.refusal != "" || s.store.isFull {
		return true
	}
	if _, sent := s.runtime.Table["putTps"]; sent && s.runtime.Number(0, "putTps") != 0 {
		return true // also if it is blank, as just after the broker's start
	}
	for _, r := range m.topics {
		if r.in > 0 || slices.ContainsFunc(r.groups, func(p progress) bool { return p.out > 0 }) {
			return true
		}
	}
	return false
}

// chooseSource returns the consumer offsets of the master, or else those of the first slave that
// responds together with the master's error.
func (m *master) chooseSource(ctx context.Context, g *registry.Group) (brokers.Positions, error) {
	if clockSetBack := m.resumedAt > m.began.UnixMilli(); clockSetBack {
		m.resumedAt = m.began.UnixMilli() - 1 // before this round, in which the source has not changed yet
	}

	masterErr := errOffline
	if addr := masterAddr(g); addr != "" {
		if addr != m.report().addr { // an elected slave may be the source already
			m.runtimeAsked = time.Time{}
			m.update(func(s *status) { s.addr, s.runtimeErr = addr, nil })
		}
		positions, err := m.readPositions(ctx, addr)
		if err == nil {
			m.onSlave = false
			m.hasPositions = len(positions) > 0
			m.firstOfSlave = nil
			return positions, nil
		}
		masterErr = err
	}

	if !brokers.Denied(masterErr) {
		for _, slave := range slavesOf(g) {
			if positions, err := m.readPositions(ctx, slave.Addr); err == nil {
				m.onSlave = true
				if m.resumedAt >= m.began.UnixMilli() {
					m.turnToSlave(ctx, positions)
				} else if version := m.slaveVersion(); version != "" { // turnToSlave may have failed to read it
					m.slaveCopiesOffsets = copiesOffsets(version)
				}
				return positions, masterErr
			}
		}
	}

	m.source = ""
	return nil, masterErr
}

// readPositions requests the consumer offsets of a member, which becomes the source if it responds.
func (m *master) readPositions(ctx context.Context, addr string) (brokers.Positions, error) {
	m.conn = m.client(addr)

	sentAt := time.Now()
	positions, err := m.conn.Positions(ctx)
	m.noteResponseTime(sentAt, err)

	if err == nil && m.source != addr {
		if m.resumedAt != 0 {
			m.interruptedAt = time.Now()
		}
		m.source = addr
		m.resumedAt = time.Now().UnixMilli()
		m.runtimeAsked = time.Time{}
	}
	return positions, err
}

// askDetails requests what adds to the offsets. A kind of request that fails leaves its own figures
// unknown, and holds up no other unless the round's time is over.
func (m *master) askDetails(ctx context.Context) {
	steps := []func(context.Context) error{m.askConsumers, m.askDelays}
	if !m.onSlave {
		askStatistics := func(ctx context.Context) error { return m.stats.ask(ctx, m) }
		steps = append(steps, askStatistics, m.askTransactions)
	}
	steps = append(steps, m.inspect)

	for _, ask := range steps {
		if err := ask(ctx); brokers.Busy(err) || (err != nil && time.Since(m.began) >= maxSlowRound) {
			m.more = false
			return
		}
	}
}

// askRuntime requests what the master says about itself, and returns nil if that fails. The request
// can be slow on a healthy broker.
func (m *master) askRuntime(ctx context.Context) *brokers.Runtime {
	runtime, err := m.conn.Runtime(ctx)
	m.update(func(s *status) {
		if s.runtimeErr = err; err == nil {
			s.store = s.nextStore(runtime)
			s.runtime = runtime
			s.runtimeAt = time.Now().UnixMilli()
		}
	})
	if err == nil {
		m.checkPressure(ctx, runtime)
	}
	return runtime
}
