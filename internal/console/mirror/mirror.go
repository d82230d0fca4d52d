// Package mirror keeps a registry equal to what other name servers have. They may be Java servers
// and are only read.
//
// Brokers are read every few seconds from every server. Topics, which need a request each, are read
// rarely, and usually from one server.
package mirror

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Options configure a [Mirror]. Registry, Addrs and Log are required.
type Options struct {
	// Registry gets the brokers. Nothing else may register any with it.
	Registry *registry.Registry
	// Addrs are the remoting addresses of the name servers. If they disagree, the one that has run
	// the longest is right, and of equals the first.
	Addrs []string
	// Client configures the connections to them. Its Names expands the DNS names in Addrs.
	Client nsclient.Options
	// Interval is the time between two readings of the brokers (5 s).
	Interval time.Duration
	Log      *slog.Logger
}

const (
	// refresh is the time between two readings of the topics and the settings.
	refresh = 30 * time.Second
	// routePause is the time between two requests for a route, so that a server gets at most 2,000
	// per second.
	routePause = 500 * time.Microsecond
)

// Mirror reads name servers while Run runs, which alone uses its fields except the atomic ones.
type Mirror struct {
	Options
	servers     []*server
	brokers     map[string]*wire.BrokerData // of all servers
	members     []registry.MemberInfo       // registered ones, sorted by name and id
	readAt      time.Time                   // when the brokers were read
	setAt       time.Time                   // when the settings were read
	complete    bool                        // whether all brokers have been registered with their topics
	faults      int                         // number of servers that do not answer
	again       chan struct{}               // see Refresh
	read        chan struct{}               // closed by hasRead after the first reading
	hasRead     func()
	problem     atomic.Pointer[error] // see Ready
	status      atomic.Pointer[status]
	awaited     awaited
	lacksTopics bool    // whether the topics of some broker could be read from no server
	senior      *server // of those that answered last, the one that has run the longest
}

// New returns a mirror.
func New(o Options) *Mirror {
	o.Interval = cmp.Or(o.Interval, 5*time.Second)
	m := &Mirror{Options: o, again: make(chan struct{}, 1), read: make(chan struct{})}
	m.problem.Store(new(errors.New("the name servers have not been read yet")))
	m.hasRead = sync.OnceFunc(func() { close(m.read) })
	m.setServers(o.Addrs)
	m.publishStatus()
	return m
}

// Run keeps the registry up to date until ctx ends.
func (m *Mirror) Run(ctx context.Context) {
	tick := time.NewTicker(m.Interval)
	defer tick.Stop()
	names := m.Client.Names
	names.Resolve(ctx, m.Addrs)
	var following sync.WaitGroup
	defer following.Wait()
	following.Go(func() { names.Follow(ctx, m.Addrs, func() {}) })
	for ctx.Err() == nil {
		m.setServers(names.Expand(m.Addrs))
		m.readBrokers(ctx)
		m.readSettings(ctx)
		m.readTopics(ctx)
		m.report(ctx)
		m.hasRead()
		select {
		case <-ctx.Done():
		case <-tick.C:
		case <-m.again:
			m.setAt = time.Time{} // the order configuration changes with a topic
			for _, s := range m.servers {
				s.masters = nil // its topics are due
			}
		}
	}
	for _, s := range m.servers {
		s.close()
	}
}

// Wait waits until all name servers have been read once or do not answer, for some seconds at most.
func (m *Mirror) Wait(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-m.read:
	case <-time.After(m.Interval):
	}
}

// Refresh makes Run read all topics and the order configuration at once.
func (m *Mirror) Refresh() {
	select {
	case m.again <- struct{}{}:
	default: // it will anyway
	}
}

// Ready returns nil if the registry has all brokers with their topics, and a name server answers.
// Otherwise the error says what is missing.
func (m *Mirror) Ready() error {
	return *m.problem.Load()
}

// report updates the result of Ready, and logs which servers do not answer if that has changed.
func (m *Mirror) report(ctx context.Context) {
	if ctx.Err() != nil {
		return // its end is no fault of the servers
	}
	var faults []string
	answers := false
	for _, s := range m.servers {
		answers = answers || s.node != nil
		if err := cmp.Or(s.err, s.topicsErr); err != nil {
			faults = append(faults, s.addr+": "+err.Error())
		}
	}
	why := strings.Join(faults, "; ")
	var problem error
	switch {
	case !answers:
		why = "no name server answers; brokers are shown as they were: " + why
		problem = errors.New(why)
	case !m.complete:
		problem = errors.New("the topics have not been read yet: " + cmp.Or(why, "this takes some time"))
	}
	if len(faults) > m.faults {
		m.Log.Warn("a name server does not answer", "err", why)
	} else if len(faults) < m.faults {
		m.Log.Info("a name server answers again", "err", why)
	}
	m.faults = len(faults)
	m.problem.Store(&problem)
}

// readBrokers reads the brokers of all servers and applies them. If no server answers, they stay as
// they are.
func (m *Mirror) readBrokers(ctx context.Context) {
	var wg sync.WaitGroup
	for _, s := range m.servers {
		wg.Go(func() { s.read(ctx, m.Client) })
	}
	wg.Wait()
	first := m.readAt.IsZero()
	m.readAt = time.Now()
	if ctx.Err() != nil {
		return
	}
	for _, s := range m.servers {
		if s.node != nil {
			s.noteAnswer(m.brokers, m.readAt, first)
		}
	}
	if slices.ContainsFunc(m.servers, func(s *server) bool { return s.node != nil }) {
		m.mergeBrokers()
		m.apply(nil)
	} else {
		m.awaited = awaited{} // the wait starts over when a server is back
	}
	m.publishStatus()
}

// mergeBrokers sets m.brokers to those of the servers that answered, and the awaited ones.
func (m *Mirror) mergeBrokers() {
	var listed []wire.BrokerData
	var senior *server
	stayedUp := false
	for _, s := range m.byUptime() {
		if s.node != nil {
			senior = cmp.Or(senior, s)
			listed = append(listed, s.node.Brokers...)
			stayedUp = stayedUp || !s.reconnected
		}
	}
	onlyFreshRemain := senior != m.senior && senior.isFresh()
	m.senior = senior
	// A wait is not extended, or a proxy that closes connections would keep brokers listed forever.
	if (!stayedUp || onlyFreshRemain) && len(m.awaited.brokers) == 0 {
		m.awaited = await(m.brokers)
	}
	m.awaited.update(union(listed))
	for _, name := range m.awaited.names() {
		listed = append(listed, *m.awaited.brokers[name])
	}
	m.brokers = union(listed)
}

// readTopics reads the topics of each broker from the longest running server that has it, if they may
// have changed, and applies them.
func (m *Mirror) readTopics(ctx context.Context) {
	done, unread := make(map[string]bool), make(map[string]bool)
	servers := m.byUptime()
	for i, s := range servers {
		masters := m.masters(s)
		maps.DeleteFunc(masters, func(name string, _ wire.BrokerAddr) bool { return done[name] })
		if len(masters) == 0 {
			s.masters, s.topicsErr = nil, nil
			continue
		}
		if s.isDue(masters) {
			began, digest := time.Now(), s.node.TopicsDigest
			read, err := m.readRoutes(ctx, s, masters)
			s.masters, s.topicsErr = nil, err
			if err != nil {
				for name := range masters {
					unread[name] = true
				}
			}
			if nsclient.Refused(err) {
				for _, t := range read {
					t.list = nil // the brokers are shown without
				}
			} else if err != nil {
				continue // the next server may have them
			}
			s.bare = bareBrokers(read, masters, servers[i+1:])
			maps.DeleteFunc(read, func(name string, _ *topics) bool { return s.bare[name] })
			if m.apply(read); err == nil {
				s.masters, s.digest, s.topicsAt, s.took = maps.Clone(masters), digest, time.Now(), time.Since(began)
				maps.DeleteFunc(s.masters, func(name string, _ wire.BrokerAddr) bool { return read[name] == nil && !s.bare[name] })
			}
		}
		for name := range masters {
			done[name] = !s.bare[name]
			if s.topicsErr == nil {
				delete(unread, name)
			}
		}
	}
	if ctx.Err() == nil {
		m.lacksTopics = len(unread) > 0
		m.publishStatus()
	}
}

// bareBrokers returns the brokers that were read without topics, and that one of the other servers has too.
// A restarted server gets no topics from a slave whose master is down.
func bareBrokers(read map[string]*topics, masters map[string]wire.BrokerAddr, others []*server) map[string]bool {
	bare := make(map[string]bool)
	for name, t := range read {
		if len(t.list) == 0 {
			bare[name] = slices.ContainsFunc(others, func(s *server) bool { return s.hasTopicsOf(name, masters[name]) })
		}
	}
	return bare
}

// masters returns the masters of the brokers whose topics a server has.
func (m *Mirror) masters(s *server) map[string]wire.BrokerAddr {
	out := make(map[string]wire.BrokerAddr)
	if s.node != nil {
		for _, b := range s.node.Brokers {
			if all := m.brokers[b.Name]; all != nil && s.hasTopicsOf(b.Name, master(all)) {
				out[b.Name] = master(all)
			}
		}
	}
	return out
}

// isDue reports whether topics must be read again: at once for other masters, and else so that this
// takes at most a quarter of the time.
func (s *server) isDue(masters map[string]wire.BrokerAddr) bool {
	switch rest := time.Since(s.topicsAt); {
	case !maps.Equal(masters, s.masters):
		return true
	case rest < 3*s.took:
		return false
	case s.node.TopicsDigest == "": // a Java server, which has no digest
		return rest >= refresh
	}
	return s.node.TopicsDigest != s.digest
}

// readRoutes returns the topics of brokers with these masters.
func (m *Mirror) readRoutes(ctx context.Context, s *server, masters map[string]wire.BrokerAddr) (map[string]*topics, error) {
	read := make(map[string]*topics)
	for name := range masters {
		read[name] = &topics{list: registry.Topics{}}
	}
	check := func() { // what was read while a broker was away is incomplete
		m.readBrokers(ctx)
		now := m.masters(s)
		maps.DeleteFunc(read, func(name string, _ *topics) bool { return now[name] != masters[name] })
	}
	names, err := s.client.Topics(ctx)
	odd := 0
	tick := time.NewTicker(routePause)
	defer tick.Stop()
	for _, name := range names {
		<-tick.C
		if time.Since(m.readAt) >= m.Interval {
			check()
			m.report(ctx)
		}
		if s.node == nil {
			return read, s.err
		}
		rt, ordering, err := s.client.RouteWithOrdering(ctx, name)
		if nsclient.Is(err, wire.TopicNotExist) {
			continue // it was just deleted
		}
		if isAnswer(err) {
			if odd++; odd < len(names) { // else the server refuses all routes
				continue
			}
		}
		if err != nil {
			return read, err
		}
		config := registry.TopicConfig{Order: ordering.IsOrdered}
		if ordering.MessageType != "" {
			config.Attributes = registry.FormatAttributes(map[string]string{"message.type": ordering.MessageType})
		}
		for _, q := range rt.Queues {
			if t := read[q.Broker]; t != nil {
				config.QueueSpec = registry.QueueSpec{ReadQueues: q.ReadQueues, WriteQueues: q.WriteQueues, Perm: q.Perm, SysFlag: q.SysFlag}
				t.list.Add(name, config)
			}
		}
		for _, x := range rt.Mappings {
			if t := read[x.Broker]; t != nil {
				t.mappings = append(t.mappings, &registry.Mapping{
					Topic: strings.Clone(name), Said: x.Topic, Broker: x.Broker, Scope: x.Scope, HasScope: x.HasScope,
					Epoch: x.Epoch, TotalQueues: x.TotalQueues, Dirty: x.Dirty, CurrIDs: x.IDs,
				})
			}
		}
	}
	check()
	return read, err
}

// isAnswer reports whether the server has answered, although with an error or with what cannot be
// read.
func isAnswer(err error) bool {
	_, unreadable := errors.AsType[*wire.BodyError](err)
	return unreadable || nsclient.Refused(err)
}

// readSettings copies what else routes depend on: the rules from the longest running server that tells
// them, and the order configuration from the first of them that has any. Brokers do not register it, so a
// server that started without its files never gets it back. If all servers withhold the rules, the last ones stay.
func (m *Mirror) readSettings(ctx context.Context) {
	if time.Since(m.setAt) < refresh {
		return
	}
	var order []wire.Field
	answered, hasRules := false, false
	for _, s := range m.byUptime() {
		if s.node == nil || hasRules && len(order) > 0 {
			continue
		}
		entries, err := s.client.KVList(ctx, registry.OrderNamespace)
		if err != nil && !nsclient.Is(err, wire.QueryNotFound) {
			continue
		}
		if !hasRules {
			if resp, err := s.client.Call(ctx, wire.GetNamesrvConfig, nil, nil); err == nil { // some servers refuse it
				m.setRules(string(resp.Body))
				hasRules = true
			}
		}
		if len(order) == 0 {
			order, answered = entries, true
		}
	}
	if answered {
		m.setOrder(order)
		m.setAt = time.Now()
	}
}
