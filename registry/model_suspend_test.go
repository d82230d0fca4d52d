package registry

import (
	"maps"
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

// routed returns the addresses in a topic's route, and all that are registered for it, by broker.
func (m *model) routed(topic string) (shown, all map[string][]string) {
	shown, all = map[string][]string{}, map[string][]string{}
	for broker := range m.topics[topic] {
		members := m.groups[broker].members
		for _, id := range slices.Sorted(maps.Keys(members)) {
			x := members[id]
			all[broker] = append(all[broker], x.addr)
			if m.lives[liveID{x.cluster, x.addr}].info.Probe.State != ProbeSuspended {
				shown[broker] = append(shown[broker], x.addr)
			}
		}
	}
	if len(shown) == 0 || isSyncTopic(topic) {
		return all, all
	}
	return shown, all
}

func (p *pair) probe(t *rapid.T) {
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
	p.same(t, "notices", []MinIDChange(nil), p.notices())
}

// compareRoutes compares who is in the routes.
func (p *pair) compareRoutes(t *rapid.T) {
	addrs := func(rt *Route) map[string][]string {
		out := map[string][]string{}
		for _, b := range rt.Brokers {
			for _, m := range b.Addrs {
				out[b.Name] = append(out[b.Name], m.Addr)
			}
		}
		return out
	}
	s := p.Snapshot()
	for topic := range s.Topics() {
		shown, all := p.m.routed(topic.Name)
		p.same(t, "route of "+topic.Name, shown, addrs(s.RouteOf(topic)))
		p.same(t, "registered route of "+topic.Name, all, addrs(s.RegisteredRoute(topic)))
		for broker := range all {
			p.same(t, broker+" is in the route", shown[broker] != nil, s.InRoute(topic, broker))
			for _, m := range s.Group(broker).Members {
				p.same(t, m.Addr+" is left out", !slices.Contains(shown[broker], m.Addr), s.LeavesOut(topic, m))
			}
		}
		hidden := func(m *Mapping) bool { return shown[m.Broker] == nil }
		p.same(t, "mappings of "+topic.Name, slices.DeleteFunc(slices.Clone(topic.Mappings()), hidden), s.RouteOf(topic).Mappings)
	}
}
