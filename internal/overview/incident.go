package overview

import (
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/input/addrlist"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// Levels of an incident.
const (
	bad  = "bad"
	warn = "warn"
)

// incident describes a cause.
func (p *analysis) incident(c *cause) api.Incident {
	with := func(kind string) (names []string) {
		for b, k := range c.blocks {
			if k == kind {
				names = append(names, b)
			}
		}
		slices.Sort(names)
		return names
	}
	masters, left, halted, shut, misnamed, late := with(noMaster), with(gone), with(stopped), with(closed), with(orderConf), with(silent)
	out := api.Incident{Level: bad, Since: c.since, BrokerNames: slices.Sorted(maps.Keys(c.blocks)), Topics: c.topics, Restorable: halted}
	out.TopicNames = c.names
	away := slices.Concat(left, masters)
	slices.Sort(away)
	out.Effect = lang.Say("No other broker accepts writes for {topics}.", "topics", c.topics)
	switch {
	case len(late) > 1:
		out.Level, out.Kind = warn, silent
		ends := func(b string) time.Time { return p.LiveOf(p.Group(b).Members[0]).ExpiresAt() }
		first := slices.MinFunc(late, func(a, b string) int { return ends(a).Compare(ends(b)) })
		out.What = lang.Say("No heartbeat from {brokers}: {broker}", "brokers", len(late), "broker", all(late))
		out.Effect = lang.Say("The first is expiring {left}. At risk: {topics}.", "left", ends(first), "topics", c.topics)
		out.Help = lang.Say("Check that they are running and can reach this server.")
	case late != nil:
		l := p.LiveOf(p.Group(late[0]).Members[0])
		out.Level, out.Kind = warn, silent
		out.What = lang.Say("No heartbeat from {broker} for {for}", "broker", late[0], "for", l.LastSeen())
		out.Effect = lang.Say("Expiring {left}. That leaves {topics} without a writable broker.", "left", l.ExpiresAt(), "topics", c.topics)
		out.Help = lang.Say("Check that {host} is up and can reach this server.", "host", addrlist.Host(l.Addr))
	case away != nil:
		out.Kind = noMaster
		switch {
		case masters == nil && halted == nil:
			out.Kind = gone
			out.What = lang.Say("{broker} went offline", "broker", all(left))
		case masters == nil:
			out.What = lang.Say("{broker} went offline while writes to {broker2} were stopped", "broker", all(left), "broker2", all(halted))
		case halted != nil && len(away) == 1:
			out.What = lang.Say("{broker} lost its master while writes to {broker2} were stopped", "broker", away[0], "broker2", all(halted))
		case halted != nil:
			out.What = lang.Say("{broker} lost their masters while writes to {broker2} were stopped", "broker", all(away), "broker2", all(halted))
		case len(away) == 1:
			out.What = lang.Say("{broker} lost its master", "broker", away[0])
		default:
			out.What = lang.Say("{broker} lost their masters", "broker", all(away))
		}
		out.Help = p.startAgain(away, halted)
	case with(missingTopics) != nil:
		describeMissingTopics(&out)
	case with(suspended) != nil:
		p.describeSuspended(&out, with(suspended))
	case halted != nil:
		out.Kind = stopped
		out.What = lang.Say("Writes to {broker} are stopped", "broker", all(halted))
		out.Help = lang.Say("Restore the write permission.")
	case shut != nil:
		out.Kind = stopped
		out.What = lang.Say("Writes are disabled in the configuration of {broker}", "broker", all(shut))
		out.Help = lang.Say("Set brokerPermission=6 on the broker.")
	default:
		out.Kind = orderConf
		out.What = lang.Say("An order configuration lists queues that do not exist on {broker}", "broker", all(misnamed))
		out.Help = lang.Say("Correct the order configuration, or start the broker.")
	}
	switch {
	case c.lost == c.topics:
		out.Effect = lang.Say("Clients can neither write to nor read {topics}.", "topics", c.topics)
	case c.ordered == c.topics:
		out.Effect = lang.Say("Producers still send there for {topics}, following the order configuration.", "topics", c.topics)
	}
	out.ID = out.Kind + "/" + out.BrokerNames[0]
	return out
}

// startAgain says which brokers to start, or to which ones to allow writes.
func (p *analysis) startAgain(brokers, halted []string) api.Sentence {
	var hosts []string
	for _, b := range brokers {
		if l := p.last[b]; l != nil {
			hosts = append(hosts, addrlist.Host(l.Addr))
		}
	}
	slices.Sort(hosts)
	if hosts = slices.Compact(hosts); hosts == nil {
		return lang.Say("Start the master of {broker}.", "broker", all(brokers))
	}
	if halted != nil {
		return lang.Say("Restart the broker on {host}, or allow writes to {broker}.", "host", all(hosts), "broker", all(halted))
	}
	return lang.Say("Restart the broker on {host}.", "host", all(hosts))
}

// all returns names as a value of a sentence.
func all(names []string) any {
	if len(names) == 1 {
		return names[0]
	}
	return lang.NamesOf(names, len(names))
}

// answer returns the sentence at the top and the one below.
func (p *analysis) answer(o *api.Overview) (answer, note api.Sentence) {
	r := o.Reach
	unwritable, unreadable := r.Unwritable(), r.Unreadable()
	switch {
	case len(o.Clusters) == 0:
		return lang.Say("Ready. Waiting for the first broker."), lang.Say("Brokers appear here when they register.")
	case p.ReadyIn() > 0:
		return lang.Say("Routes are not served yet."), lang.Say("Route service starts {left}.", "left", p.Now.Add(p.ReadyIn()))
	case unwritable == 0 && !slices.ContainsFunc(p.Groups(), (*registry.Group).HasMaster):
		return lang.Say("No master is online."), note
	case unwritable == 0 && r.Topics == 0:
		return lang.Say("Ready. No topics yet."), p.noSpare(o)
	case unwritable == 0:
		return allWell(), p.noSpare(o)
	}
	switch {
	case unwritable == 1:
		answer = lang.Say("{topics} has not been writable since {since}.", "topics", unwritable, "since", r.UnwritableSince.Time)
	default:
		answer = lang.Say("{topics} have not been writable since {since}.", "topics", unwritable, "since", r.UnwritableSince.Time)
	}
	onSlaves := slices.ContainsFunc(p.Groups(), func(g *registry.Group) bool { return !g.HasMaster() })
	switch {
	case unreadable == 0 && onSlaves: // by default they refuse consumers, which a name server cannot know
		return answer, lang.Say("Consumers fail over to slaves that have slaveReadEnable=true.")
	case unreadable == 0:
		return answer, lang.Say("Consumers can still read all of them.")
	}
	return answer, lang.Say("Consumers cannot read {topics}.", "topics", unreadable)
}

func allWell() api.Sentence { return lang.Say("All topics are writable and readable.") }

func hasMaster(set api.BrokerMap) bool { return set.State != noMaster && set.State != gone }

// noSpare says which clusters or brokers have no master or lost their only slave, which hits no topic, or else
// how many topics are read-only.
func (p *analysis) noSpare(o *api.Overview) api.Sentence {
	var headless, names, down []string
	for _, c := range o.Clusters {
		if !slices.ContainsFunc(c.Sets, hasMaster) {
			down = append(down, c.ClusterName)
		}
		for _, set := range c.Sets {
			if g := p.Group(set.BrokerName); !hasMaster(set) {
				headless = append(headless, set.BrokerName)
			} else if g != nil && len(g.Members) == 1 && len(set.Members) > 1 {
				names = append(names, set.BrokerName)
			}
		}
	}
	switch {
	case down != nil:
		return lang.Say("No master is online in {cluster}.", "cluster", all(down))
	case headless != nil:
		return lang.Say("No master: {broker}. Writes go to other brokers.", "broker", all(headless))
	case names == nil && o.Reach.ReadOnly == 0:
		return api.Sentence{}
	case names == nil:
		return lang.Say("Configured as read-only: {topics}.", "topics", o.Reach.ReadOnly)
	}
	return lang.Say("{broker} lost a slave. Clients are unaffected, but no replica remains.", "broker", all(names))
}
