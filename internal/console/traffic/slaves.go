package traffic

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

// slavesOf returns the slaves of a broker. g may be nil.
func slavesOf(g *registry.Group) []registry.Member {
	if g == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(g.Members), func(m registry.Member) bool { return m.ID <= 0 || !isBroker(m) })
}

// askSlaves compares the slaves with the master, whose figures are from just now, or nil. It does not
// wait for them.
func (m *master) askSlaves(ctx context.Context, slaves []registry.Member, ofMaster *brokers.Runtime) {
	all, clients, last := make([]api.SlaveStatus, len(slaves)), make([]Broker, len(slaves)), m.report().slaves
	for i, slave := range slaves {
		all[i], clients[i] = api.SlaveStatus{BrokerID: slave.ID, BrokerAddr: slave.Addr}, m.client(slave.Addr)
		if at := slices.IndexFunc(last, func(s api.SlaveStatus) bool { return s.BrokerAddr == slave.Addr }); at >= 0 {
			all[i] = last[at]
			all[i].BrokerID = slave.ID
		}
	}
	ofMaster = cmp.Or(ofMaster, &brokers.Runtime{})
	hasPositions := m.hasPositions
	m.slaves.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, runtimeInterval/2)
		defer cancel()
		var asking sync.WaitGroup
		for i, client := range clients {
			asking.Go(func() { all[i] = askSlave(ctx, client, all[i], ofMaster, hasPositions) })
		}
		asking.Wait()
		m.update(func(s *status) { s.slaves = all })
	})
}

// askSlave returns the status that follows s. A slave that responds to either request is alive, and
// keeps the figures that it did not send, with the time at which they were read.
func askSlave(ctx context.Context, client Broker, s api.SlaveStatus, ofMaster *brokers.Runtime, masterHasPositions bool) api.SlaveStatus {
	s.BehindBytes, s.Error = nil, ""
	own, runtimeErr := client.Runtime(ctx)
	if runtimeErr == nil {
		s.Version, s.ReadAt = own.Version, api.TimeOf(time.Now())
		s.DiskUsed, s.DiskFree = figure(own, "commitLogDiskRatio"), own.DiskFree()
		if has, ends := figure(own, "commitLogMaxOffset"), figure(ofMaster, "commitLogMaxOffset"); has != nil && ends != nil {
			s.BehindBytes = new(max(0, int64(*ends-*has)))
		}
	}
	positions, err := client.Positions(ctx)
	if err == nil {
		s.NoPositions = masterHasPositions && len(positions) == 0
	}
	if err != nil && runtimeErr != nil && stateOf(err) != busy {
		return api.SlaveStatus{BrokerID: s.BrokerID, BrokerAddr: s.BrokerAddr, Error: err.Error()}
	}
	return s
}

// complete adds the last known consumer offsets to those of a slave. A slave of 5.5.0 has only those
// that consumers have committed to it.
func (r *reading) complete(ofSlave []brokers.GroupPositions) []brokers.GroupPositions {
	all := slices.Clone(ofSlave)
	for _, p := range r.groups {
		at := indexOf(all, p.group.Value())
		if at < 0 {
			at, all = len(all), append(all, brokers.GroupPositions{Group: p.group.Value()})
		}
		queues := slices.Clone(all[at].Queues)
		for i, q := range r.queues {
			if _, ok := all[at].In(q.id); !ok && r.position(p, i) != noPosition {
				queues = append(queues, brokers.Position{QueueID: q.id, Next: r.position(p, i)})
			}
		}
		slices.SortFunc(queues, func(a, b brokers.Position) int { return cmp.Compare(a.QueueID, b.QueueID) })
		all[at].Queues = queues
	}
	return all
}

// markFromSlave marks a new reading as that of a slave, and as stale the groups whose lag rests on an
// offset that the slave has not reported.
func (r *reading) markFromSlave(reported []brokers.GroupPositions) {
	r.onSlave = true
	for g := range r.groups {
		p := &r.groups[g]
		at := indexOf(reported, p.group.Value())
		for i, q := range r.queues {
			isReported := at >= 0 && validPosition(reported[at], q.id) != noPosition
			p.stale = p.stale || !isReported && q.lag(r.position(*p, i)) > 0
		}
	}
}
