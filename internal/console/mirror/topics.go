package mirror

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// maxBusyRoutes is how many routes a busy server may refuse before the reading is left to the next server.
const maxBusyRoutes = 3

// busyPauses are the times between the requests for a route that a busy server refuses.
var busyPauses = []time.Duration{10 * time.Millisecond, 50 * time.Millisecond, 250 * time.Millisecond}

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
			if nsclient.Refused(err) && !m.mustWaitFor(err) {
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

// mustWaitFor reports whether the first reading must be repeated after a refusal. What it left out would be news later.
func (m *Mirror) mustWaitFor(err error) bool { return !m.complete && nsclient.RefusedForNow(err) }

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
	case s.unreadRoutes > 0 && rest >= refresh:
		return true
	}
	return s.node.TopicsDigest != s.digest
}

// readRoutes returns the topics of brokers with these masters. A topic whose route is refused or unreadable stays as it is.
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
	s.unreadRoutes = 0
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
		rt, ordering, err := s.readRoute(ctx, name)
		switch {
		case err == nil:
			addRoute(read, name, rt, ordering)
		case nsclient.Is(err, wire.TopicNotExist): // it was just deleted
		case !isAnswer(err) || m.mustWaitFor(err):
			return read, err
		default:
			s.unreadRoutes++
			refusesAll := s.unreadRoutes == len(names)
			isOverloaded := s.unreadRoutes > maxBusyRoutes && nsclient.RefusedForNow(err)
			if refusesAll || isOverloaded {
				return read, err
			}
			keepTopic(read, name, m.Registry.Snapshot())
		}
	}
	check()
	return read, err
}

// readRoute asks again while the server is busy. Otherwise a server that refuses a few lookups would never be read to the end.
func (s *server) readRoute(ctx context.Context, name string) (*wire.Route, nsclient.Ordering, error) {
	for attempt := 0; ; attempt++ {
		rt, ordering, err := s.client.RouteWithOrdering(ctx, name)
		if !nsclient.Is(err, wire.SystemBusy) || attempt == len(busyPauses) {
			return rt, ordering, err
		}
		select {
		case <-ctx.Done():
			return nil, ordering, ctx.Err()
		case <-time.After(busyPauses[attempt]):
		}
	}
}

// addRoute adds a topic to those of the brokers in its route.
func addRoute(read map[string]*topics, name string, rt *wire.Route, ordering nsclient.Ordering) {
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

// keepTopic adds a topic as it was read before, if it was.
func keepTopic(read map[string]*topics, name string, before *registry.Snapshot) {
	topic := before.Topic(name)
	if topic == nil {
		return
	}
	for _, q := range topic.Queues() {
		if t := read[q.Broker]; t != nil {
			config, _ := before.Registered(q.Broker, name)
			config.Perm = q.Perm // as in a route, which shows a wipe
			t.list.Add(name, config)
		}
	}
	for _, mapping := range topic.Mappings() {
		if t := read[mapping.Broker]; t != nil {
			t.mappings = append(t.mappings, mapping)
		}
	}
}

// isAnswer reports whether the server has answered, although with an error or with what cannot be
// read.
func isAnswer(err error) bool {
	_, unreadable := errors.AsType[*wire.BodyError](err)
	return unreadable || nsclient.Refused(err)
}
