package registry

import (
	"slices"

	"pgregory.net/rapid"
)

// probed applies the result of a probe.
func (m *model) probed(id liveID, state ProbeState, reason string) {
	l := m.lives[id]
	if !m.placed(l) {
		return
	}
	p := &l.info.Probe
	isAllowed := map[ProbeState]bool{
		ProbeResponding:  true,
		ProbeSuspended:   p.State == ProbeResponding,
		ProbeUnreachable: p.State == ProbePending || p.State == ProbeUnreachable,
	}[state]
	if !isAllowed {
		return
	}
	if p.State != state {
		p.State, p.Since = state, clockStart.Add(m.now)
	}
	p.Reason = reason
	l.responded = state != ProbeUnreachable
}

// probeAfterRegistration returns the status of a member whose last registration was live, which may be nil.
func (m *model) probeAfterRegistration(live *modelLive) ProbeStatus {
	switch {
	case live == nil:
		return ProbeStatus{}
	case live.info.Probe.State == ProbeSuspended:
		return ProbeStatus{Since: clockStart.Add(m.now)}
	default:
		return live.info.Probe
	}
}

// masterState reports whether a broker has a master, and whether the master is suspended.
func (m *model) masterState(broker string) (hasMaster, isSuspended bool) {
	x, hasMaster := m.groups[broker].members[0]
	return hasMaster, hasMaster && m.lives[liveID{x.cluster, x.addr}].info.Probe.State == ProbeSuspended
}

func (p *modelFixture) probe(t *rapid.T) {
	lives := p.m.sorted(func(*modelLive) bool { return true })
	if len(lives) == 0 {
		t.Skip("nothing to probe")
	}
	info := rapid.SampledFrom(lives).Draw(t, "member").info
	anyResult := rapid.SampledFrom([]ProbeResult{
		{State: ProbeResponding},
		{State: ProbeSuspended, Reason: ProbeNoResponse},
		{State: ProbeUnreachable, Reason: ProbeNoResponse},
		{State: ProbeUnreachable, Reason: ProbeRejected},
	})
	results := rapid.SliceOfN(anyResult, 1, 4).Draw(t, "results")
	for i, result := range results {
		results[i].Of = p.Snapshot().Live(info.Cluster, info.Addr)
		p.m.probed(liveID{info.Cluster, info.Addr}, result.State, result.Reason)
	}
	p.SetProbeResults(results, Cause{Action: "probe"})
	p.wantEqual(t, "notices", []MinIDChange(nil), p.notices())
}

// compareRoutes checks that suspensions remove the expected write permissions, and change nothing else.
func (p *modelFixture) compareRoutes(t *rapid.T) {
	s := p.Snapshot()
	for topic := range s.Topics() {
		shown, registered := s.RouteOf(topic), s.RegisteredRoute(topic)
		p.wantEqual(t, "registered queues of "+topic.Name, topic.Queues(), registered.Queues)
		p.wantEqual(t, "addresses of "+topic.Name, routedMembers(registered), routedMembers(shown))
		p.wantEqual(t, "mappings of "+topic.Name, topic.Mappings(), shown.Mappings)

		steered, hasOtherMaster := slices.Clone(topic.Queues()), false
		for i, q := range steered {
			hasMaster, isSuspended := p.m.masterState(q.Broker)
			if isSuspended {
				steered[i].Perm &^= PermWrite
			} else if hasMaster && q.Writable() && q.WriteQueues > 0 {
				hasOtherMaster = true
			}
		}
		if !hasOtherMaster || !s.isSteerable(topic) {
			steered = topic.Queues()
		}
		p.wantEqual(t, "queues of "+topic.Name, steered, shown.Queues)

		sendsToSuspended := slices.ContainsFunc(steered, func(q QueueData) bool {
			_, isSuspended := p.m.masterState(q.Broker)
			return isSuspended && q.Writable() && q.WriteQueues > 0
		})
		if s.Order(topic) == "" {
			p.wantEqual(t, "writability of "+topic.Name, hasOtherMaster && !sendsToSuspended, s.Writable(topic))
		}
	}
}
