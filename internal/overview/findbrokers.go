package overview

import (
	"maps"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/input/addrlist"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// A broker set has up to four findings, one each about its master, its slaves, its write permission, and order
// configurations that name it. Each can get worse or end without the others.

// masterOf returns the ID of the finding about a set's master.
func masterOf(broker string) string { return "broker/" + broker }

// slavesOf returns the ID of the finding about a set's slaves.
func slavesOf(broker string) string { return "slaves/" + broker }

// subject returns the ID of the finding that a block belongs to.
func (b block) subject() string {
	switch b.kind {
	case stopped, closed:
		return "writes/" + b.broker
	case orderConf:
		return "order/" + b.broker
	}
	return masterOf(b.broker)
}

// findBrokers returns what the registry and the records show to be wrong with broker sets.
func (f *facts) findBrokers(d *damage) (found []finding) {
	outages := make(map[string][]*outage) // by subject
	blocks := make(map[block]bool)
	for b, ofBlock := range d.byBlock() {
		blocks[b] = true
		for _, o := range ofBlock {
			if !slices.Contains(outages[b.subject()], o) {
				outages[b.subject()] = append(outages[b.subject()], o)
			}
		}
	}
	for _, s := range f.sets {
		isBlocking := func(kind string) bool { return blocks[block{broker: s.name, kind: kind}] }
		for _, x := range []*finding{f.findMaster(s, isBlocking), f.findWrites(s, isBlocking), f.findSlaves(s)} {
			if x != nil {
				found = append(found, x.withOutages(outages[x.ID]))
			}
		}
	}
	misnamed := make(map[string]bool)
	for b := range blocks {
		if b.kind == orderConf {
			misnamed[b.broker] = true
		}
	}
	for _, broker := range slices.Sorted(maps.Keys(misnamed)) {
		x := newFinding(block{broker: broker, kind: orderConf})
		x.What = lang.Say("An order configuration lists queues that do not exist on {broker}", "broker", broker)
		x.Help = lang.Say("Correct the order configuration, or start the broker.")
		found = append(found, x.withOutages(outages[x.ID]))
	}
	return found
}

func newFinding(b block) *finding {
	return &finding{Incident: api.Incident{ID: b.subject(), Kind: b.kind, Level: warn, BrokerNames: []string{b.broker}}}
}

// findMaster follows a master from the first sign of trouble until it is back with its topics, or forgotten.
func (f *facts) findMaster(s *set, isBlocking func(kind string) bool) *finding {
	x := newFinding(block{broker: s.name, kind: noMaster})
	switch master := f.Snapshot.Member(s.name, 0); {
	case s.group == nil && len(s.left) == 0:
		return nil
	case master == nil && s.awaitsMaster && !isBlocking(noMaster) && s.group != nil:
		return nil // it has time to register
	case master == nil:
		f.describeAbsentMaster(x, s)
	case master.Suspended():
		x.Kind, x.Since, x.suspended = suspended, api.TimeOf(master.Probe.Since), []string{describeMember(&master.MemberInfo)}
		x.What = lang.Say("The master of {broker} is suspended", "broker", s.name)
		x.Effect = lang.Say("Producers are steered to other masters, except for ordered topics. Consumers wait until the master responds or expires.")
		x.Help = checkSilent(master.Addr)
	case isBlocking(missingTopics):
		x.Kind, x.Since = missingTopics, api.TimeOf(s.since)
		x.Help = lang.Say("Restore the broker's store, or create the topics again. If they are no longer needed, forget them.")
	case f.isLate(master):
		silence, _ := f.silenceOf(master)
		x.Kind, x.Since, x.expiresAt = silent, api.TimeOf(silence.LastSeen), silence.ExpiresAt
		x.What = lang.Say("No heartbeat from {broker} for {for}", "broker", s.name, "for", silence.LastSeen)
		x.Effect = lang.Say("Expiring {left}. Its topics have other writable brokers.", "left", x.expiresAt)
		x.Help = lang.Say("Check that {host} is up and can reach this server.", "host", addrlist.Host(master.Addr))
		if f.isMirror {
			x.Help = lang.Say("Check that {host} is up and can reach the name servers.", "host", addrlist.Host(master.Addr))
		}
	default:
		return nil
	}
	return x
}

func (f *facts) describeAbsentMaster(x *finding, s *set) {
	x.What = lang.Say("{broker} has no master", "broker", s.name)
	x.Effect, x.slaveReads = f.readingFromSlaves(s)
	x.Help = lang.Say("Start the master of {broker}.", "broker", s.name)
	last := lastToLeave(s.left)
	switch {
	case s.group == nil:
		x.Kind = gone
		x.What = lang.Say("{broker} went offline", "broker", s.name)
		x.Effect = lang.Say("Messages that it has stored cannot be consumed until it is back.")
		x.nameZone(s.left)
		for i := range s.left {
			x.offline = append(x.offline, describeMember(&s.left[i].MemberInfo))
		}
	case last != nil && last.ID == 0:
		x.What = lang.Say("{broker} lost its master", "broker", s.name)
		x.offline = []string{describeMember(&last.MemberInfo)}
		x.nameZone([]Left{*last})
	default:
		return
	}
	x.Since, x.Help = api.TimeOf(last.At), bringBack(last)
	if last.Source == registry.FromREST {
		x.Effect, x.isMinor = lang.Say("It is no longer in the routes of its topics."), true
	}
}

// readingFromSlaves says who can read from a set without a master, after what producers do and alone. A slave
// of 5.x rejects all pulls unless slaveReadEnable is set. One of 4.x serves them anyway.
func (f *facts) readingFromSlaves(s *set) (effect, alone api.Sentence) {
	var versions []wire.Version
	if s.group != nil {
		for _, m := range s.group.Members {
			versions = append(versions, wire.Version(f.LiveOf(m).PeerVersion))
		}
	}
	switch isKnown := len(versions) > 0 && slices.Min(versions) > 0; {
	case isKnown && slices.Min(versions) >= wire.V5_0_0:
		return lang.Say("Producers send to other brokers. Only some consumers can read from a slave, and only with slaveReadEnable=true."),
			lang.Say("Only some consumers can read from a slave, and only with slaveReadEnable=true.")
	case isKnown && slices.Max(versions) < wire.V5_0_0:
		return lang.Say("Producers send to other brokers. Only some consumers can read from a slave."),
			lang.Say("Only some consumers can read from a slave.")
	}
	return lang.Say("Producers send to other brokers. Only some consumers can read from a slave, and on RocketMQ 5 only with slaveReadEnable=true."),
		slaveReadsOfAnyVersion()
}

func slaveReadsOfAnyVersion() api.Sentence {
	return lang.Say("Only some consumers can read from a slave, and on RocketMQ 5 only with slaveReadEnable=true.")
}

// bringBack says what to do about a member that left.
func bringBack(l *Left) api.Sentence {
	if l.Source == registry.FromREST {
		return lang.Say("It registered over REST. Register it again and keep sending heartbeats, or forget it if it is no longer needed.")
	}
	return lang.Say("Restart the broker at {addr}.", "addr", l.Addr)
}

func checkSilent(addrs any) api.Sentence {
	return lang.Say("No response from {addr}: check the process, its machine and the network.", "addr", addrs)
}

func describeMember(m *registry.MemberInfo) string { return m.Name + " at " + m.Addr }

// findWrites reports a master that is registered, but to which producers may not write.
func (f *facts) findWrites(s *set, isBlocking func(kind string) bool) *finding {
	x := newFinding(block{broker: s.name, kind: stopped})
	switch wipe := f.Wiped(s.name); {
	case wipe != nil && s.hasMaster():
		x.Since, x.Restorable = api.TimeOf(wipe.At), []string{s.name}
		x.What = lang.Say("Writes to {broker} are stopped", "broker", s.name)
		x.Effect = lang.Say("Producers send to other brokers, except those that follow an order configuration.")
		x.Help = lang.Say("Restore the write permission.")
		if masterIsSuspended(s.group) {
			x.Help = lang.Say("Restore the write permission once the master responds again.")
		}
		if f.isMirror { // a console cannot restore it
			x.Restorable, x.Help = nil, lang.Say("Restore the write permission on all name servers. See docs/maintenance.md#stop-writes-to-a-broker.")
		}
		if f.reports.AreFingerposts { // addWritePerm would also open the topics that are read-only on purpose
			x.Help = lang.Say("Run “{command}” on each name server.", "command", "fingerpost brokers restore "+convert.ShellWord(s.name))
		}
	case isBlocking(closed):
		x.What = lang.Say("Writes are disabled in the configuration of {broker}", "broker", s.name)
		x.Help = lang.Say("Set brokerPermission=6 on the broker.")
	default:
		return nil
	}
	return x
}

// findSlaves reports the slaves that are offline or suspended while the set has other members.
func (f *facts) findSlaves(s *set) *finding {
	if s.group == nil {
		return nil
	}
	x := &finding{Incident: api.Incident{ID: slavesOf(s.name), Level: warn, BrokerNames: []string{s.name}}, isMinor: true}
	x.Effect = lang.Say("Routes are unchanged. A slave that does not respond cannot stand in for its master.")
	for _, m := range s.group.Members {
		if l := f.LiveOf(m); m.ID != 0 && m.Suspended {
			x.Kind, x.Since, x.Help = suspended, api.TimeOf(l.Probe.Since), checkSilent(m.Addr)
			x.What = lang.Say("A slave of {broker} is suspended", "broker", s.name)
			x.suspended = append(x.suspended, describeMember(&l.MemberInfo))
		}
	}
	for i := range s.left {
		if l := &s.left[i]; l.ID != 0 {
			x.Kind, x.Since, x.Help = slaveGone, api.TimeOf(l.At), bringBack(l)
			x.What = lang.Say("A slave of {broker} went offline", "broker", s.name)
			x.Effect = lang.Say("New messages have fewer copies. A master that waits for its slave (SYNC_MASTER) reports this to producers.")
			x.offline = append(x.offline, describeMember(&l.MemberInfo))
		}
	}
	if len(x.offline) > 1 {
		x.What = lang.Say("{n} slaves of {broker} went offline", "n", len(x.offline), "broker", s.name)
	}
	x.nameZone(slices.DeleteFunc(slices.Clone(s.left), func(l Left) bool { return l.ID == 0 }))
	if x.Kind == "" {
		return nil
	}
	return x
}

// withOutages returns the finding with the topics that it takes down, which then decide its level and effect.
func (x *finding) withOutages(outages []*outage) finding {
	if x.Kind != silent { // a late master that is suspended too has nothing more to lose
		outages = slices.DeleteFunc(slices.Clone(outages), func(o *outage) bool { return o.harm == atRisk })
	}
	if len(outages) == 0 {
		return *x
	}
	x.outages = outages
	x.Topics, x.TopicNames = countTopics(outages)
	switch x.Kind {
	case silent:
		x.Effect = lang.Say("Expiring {left}. That leaves {topics} without a writable broker.", "left", x.expiresAt, "topics", x.Topics)
		return *x
	case missingTopics:
		x.What = lang.Say("{broker} came back without {topics}", "broker", x.BrokerNames[0], "topics", x.Topics)
	}
	x.Level, x.Effect = bad, effectOf(outages, x.BrokerNames)
	return *x
}

func countTopics(outages []*outage) (topics int, names []string) {
	var first firstNames
	for _, o := range outages {
		topics += o.topics
		first.add(o.names...)
	}
	return topics, first
}

// effectOf says what clients cannot do because of some brokers, and names the others that play a part.
func effectOf(outages []*outage, brokers []string) api.Sentence {
	topics, _ := countTopics(outages)
	allAre := func(h harm) bool { return !slices.ContainsFunc(outages, func(o *outage) bool { return o.harm != h }) }
	byHarm := make(map[harm]int)
	others := make(map[string]bool)
	for _, o := range outages {
		byHarm[o.harm] += o.topics
		for _, b := range o.blocks {
			if _, isOwn := slices.BinarySearch(brokers, b.broker); !isOwn {
				others[b.broker] = true
			}
		}
	}
	switch {
	case allAre(unusable):
		return lang.Say("Clients can neither write to nor read {topics}.", "topics", topics)
	case allAre(misordered):
		return lang.Say("Producers still send there for {topics}, following the order configuration.", "topics", topics)
	case byHarm[unsteered] > 0:
		return lang.Say("Producers still send there for {topics}, which a suspension cannot steer to other masters.", "topics", byHarm[unsteered])
	case allAre(unreadable):
		return lang.Say("Consumers cannot read {topics}.", "topics", topics)
	case allAre(atRisk):
		return lang.Say("When they expire, no writable broker is left for {topics}.", "topics", topics)
	case len(others) > 0:
		return lang.Say("No other broker accepts writes for {topics}, partly because of {broker}.",
			"topics", topics-byHarm[unreadable], "broker", all(slices.Sorted(maps.Keys(others))))
	}
	return lang.Say("No other broker accepts writes for {topics}.", "topics", topics-byHarm[unreadable])
}
