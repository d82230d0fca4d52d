package overview

import (
	"maps"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// findUnprobed returns a finding for each reason why members cannot be probed.
func (f *facts) findUnprobed() (found []finding) {
	members := make(map[string][]*registry.Live)
	for _, g := range f.Groups() {
		for _, m := range g.Members {
			if l := f.LiveOf(m); l.Probe.State == registry.ProbeUnreachable {
				members[l.Probe.Reason] = append(members[l.Probe.Reason], l)
			}
		}
	}
	for _, reason := range registry.ProbeReasons() {
		if members[reason] != nil {
			found = append(found, f.describeUnprobed(reason, members[reason]))
		}
	}
	return found
}

// describeUnprobed describes members that are sorted by name.
func (f *facts) describeUnprobed(reason string, members []*registry.Live) finding {
	first := slices.MinFunc(members, func(a, b *registry.Live) int { return a.Probe.Since.Compare(b.Probe.Since) })
	x := api.Incident{ID: unprobed + "/" + reason, Level: warn, Kind: unprobed, Since: api.TimeOf(first.Probe.Since)}
	var addrs []string
	for _, l := range members {
		x.BrokerNames, addrs = append(x.BrokerNames, l.Name), append(addrs, l.Addr)
	}
	x.BrokerNames = slices.Compact(x.BrokerNames)
	x.What = lang.Say("{broker} cannot be probed", "broker", all(x.BrokerNames))
	x.Effect = lang.Say("If a broker that is not probed hangs, producers keep sending to it until it expires.")
	switch reason {
	case registry.ProbeNotAllowed:
		x.Help = lang.Say("The registration of {addr} came from another host. If this server can reach that address, list it in remoting.access.brokerAddresses, along with all hosts that brokers register from.", "addr", all(addrs))
	case registry.ProbeNoConnection:
		x.Help = lang.Say("This server cannot connect to {addr}: check firewalls and network policies.", "addr", all(addrs))
	case registry.ProbeRejected:
		x.Help = lang.Say("Probes to {addr} are rejected: check that it is a broker, and whether it requires a client certificate.", "addr", all(addrs))
	case registry.ProbeTooMany:
		x.Help = lang.Say("There are too many brokers to probe. Check for registrations that do not belong here.")
	default:
		x.Help = checkSilent(all(addrs))
	}
	if f.isMirror { // the advice is about the server that probes
		x.Help = lang.Say("Run “{command}” on a name server to see why, and what helps.", "command", "fingerpost status")
	}
	return finding{Incident: x}
}

// findForeignServices reports masters that registered over REST for topics of another cluster's real brokers.
// Producers then send to them too, and nothing checks that they accept messages.
func (f *facts) findForeignServices() (found []finding) {
	shared, takesAll := make(map[string]*outage), make(map[string]bool)
	for _, a := range f.stats.alike {
		for _, q := range a.Queues() {
			if !q.Writable() || f.JoinedCluster(f.Group(q.Broker), a.Topic) == "" {
				continue
			}
			if shared[q.Broker] == nil {
				shared[q.Broker] = new(outage)
			}
			takesAll[q.Broker] = takesAll[q.Broker] || !f.hasRealWriter(a.Topic)
			shared[q.Broker].topics += a.n
			shared[q.Broker].names.add(a.names...)
		}
	}
	for _, broker := range slices.Sorted(maps.Keys(shared)) {
		x := api.Incident{
			ID: foreignService + "/" + broker, Level: warn, Kind: foreignService, BrokerNames: []string{broker}, TopicNames: shared[broker].names,
			What:   lang.Say("{broker} registered over REST for {topics} of another cluster", "broker", broker, "topics", shared[broker].topics),
			Effect: lang.Say("RocketMQ's producers send it a share of their messages, and those sends fail unless it is a real broker. It is not probed."),
			Help:   lang.Say("Give it topics of its own, or unregister it."),
		}
		if takesAll[broker] {
			x.Level = bad
			x.Effect = lang.Say("For at least one of them no other broker accepts writes, so all sends fail unless it is a real broker. It is not probed.")
		}
		found = append(found, finding{Incident: x})
	}
	return found
}

// hasRealWriter reports whether a master that registered over remoting takes messages for a topic.
func (f *facts) hasRealWriter(t *registry.Topic) bool {
	return slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		return f.WritableQueues(t, q) > 0 && f.Snapshot.Member(q.Broker, 0).Source == registry.FromRemoting
	})
}
