package overview

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// unprobed is the kind of the incident for brokers that cannot be probed.
const unprobed = "unprobed"

func masterIsSuspended(g *registry.Group) bool {
	return slices.ContainsFunc(g.Members, func(m registry.Member) bool { return m.ID == 0 && m.Suspended })
}

// Suspended returns the names and addresses of all suspended brokers.
func (a *Answer) Suspended() []string { return a.membersIn(suspended) }

// probeIncidents returns an incident for the suspended members, except the masters of the brokers in
// told, and one for each reason why members cannot be probed.
func (p *analysis) probeIncidents(told map[string]bool) (out []api.Incident) {
	var untold []*registry.Live
	unreachable := make(map[string][]*registry.Live)
	for _, g := range p.Groups() {
		for _, m := range g.Members {
			switch l := p.LiveOf(m); {
			case l.Suspended() && (m.ID != 0 || !told[g.Name]):
				untold = append(untold, l)
			case l.Probe.State == registry.ProbeUnreachable:
				unreachable[l.Probe.Reason] = append(unreachable[l.Probe.Reason], l)
			}
		}
	}
	if untold != nil {
		out = append(out, suspendedIncident(untold))
	}
	for _, reason := range registry.ProbeReasons() {
		if members := unreachable[reason]; members != nil {
			out = append(out, unprobedIncident(reason, members))
		}
	}
	return out
}

// warningAbout returns an incident without sentences for members that are sorted by name, and their
// addresses as a value of a sentence.
func warningAbout(id, kind string, members []*registry.Live) (x api.Incident, addresses any) {
	x = api.Incident{ID: id, Level: warn, Kind: kind}
	var addrs []string
	for _, l := range members {
		x.BrokerNames, addrs = append(x.BrokerNames, l.Name), append(addrs, l.Addr)
		earliest(&x.Since, api.TimeOf(l.Probe.Since))
	}
	x.BrokerNames = slices.Compact(x.BrokerNames)
	return x, all(addrs)
}

func suspendedIncident(members []*registry.Live) api.Incident {
	x, addrs := warningAbout(suspended, suspended, members)
	x.Effect = lang.Say("Producers are steered to other masters, except for ordered topics. Consumers wait until the master responds or expires.")
	if !slices.ContainsFunc(members, func(l *registry.Live) bool { return l.ID == 0 }) {
		x.Effect = lang.Say("Routes are unchanged. A slave that does not respond cannot stand in for its master.")
	}
	x.Help = checkSilent(addrs)
	switch first := members[0]; {
	case len(members) > 1:
		x.What = lang.Say("{brokers} are suspended: {broker}", "brokers", len(members), "broker", all(x.BrokerNames))
	case first.ID == 0:
		x.What = lang.Say("The master of {broker} is suspended", "broker", first.Name)
	default:
		x.What = lang.Say("A slave of {broker} is suspended", "broker", first.Name)
	}
	return x
}

func checkSilent(addrs any) api.Sentence {
	return lang.Say("No response from {addr}: check the process, its machine and the network.", "addr", addrs)
}

// describeSuspended says in an incident that the suspended masters of brokers keep clients from topics.
func (p *analysis) describeSuspended(x *api.Incident, brokers []string) {
	x.Kind = suspended
	x.What = lang.Say("The master of {broker} is suspended", "broker", brokers[0])
	if len(brokers) > 1 {
		x.What = lang.Say("The masters of {broker} are suspended", "broker", all(brokers))
	}
	var addrs []string
	for _, b := range brokers {
		addrs = append(addrs, p.Group(b).Addr(0))
	}
	x.Help = checkSilent(all(addrs))
}

func unprobedIncident(reason string, members []*registry.Live) api.Incident {
	x, addrs := warningAbout(unprobed+"/"+reason, unprobed, members)
	x.What = lang.Say("{broker} cannot be probed", "broker", all(x.BrokerNames))
	x.Effect = lang.Say("If a broker that is not probed hangs, producers keep sending to it until it expires.")
	switch reason {
	case registry.ProbeNotAllowed:
		x.Help = lang.Say("The registration of {addr} came from another host. If this server can reach that address, list it in remoting.access.brokerAddresses, along with all hosts that brokers register from.", "addr", addrs)
	case registry.ProbeNoConnection:
		x.Help = lang.Say("This server cannot connect to {addr}: check firewalls and network policies.", "addr", addrs)
	case registry.ProbeRejected:
		x.Help = lang.Say("Probes to {addr} are rejected: check that it is a broker, and whether it requires a client certificate.", "addr", addrs)
	case registry.ProbeTooMany:
		x.Help = lang.Say("There are too many brokers to probe. Check for registrations that do not belong here.")
	default:
		x.Help = checkSilent(addrs)
	}
	return x
}
