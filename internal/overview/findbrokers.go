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

// This file detects the problems of broker sets. It uses three terms:
//   - A finding is one detected problem.
//   - A blocker is a broker set that accepts no writes to a topic, together with the reason.
//   - An outage is a group of topics that the same blockers affect in the same way.
//
// A broker set has up to four independent findings, one each about its master, its slaves, its
// write permission, and the order configurations (orderTopicConf) that name it.

// masterFindingID returns the ID of the finding about a set's master.
func masterFindingID(broker string) string { return "broker/" + broker }

// slavesFindingID returns the ID of the finding about a set's slaves.
func slavesFindingID(broker string) string { return "slaves/" + broker }

// findingID returns the ID of the finding that reports the blocker.
func (b blocker) findingID() string {
	switch b.kind {
	case kindWritesStopped, kindBrokerReadOnly:
		return "writes/" + b.broker
	case kindOrderConf:
		return "order/" + b.broker
	}
	return masterFindingID(b.broker)
}

// findBrokerProblems returns the findings about all broker sets, registered or offline.
func (f *diagnosisFacts) findBrokerProblems(avail *availability) (found []finding) {
	outages := make(map[string][]*outage) // by finding ID
	blockers := make(map[blocker]bool)
	for b, blockerOutages := range avail.outagesByBlocker() {
		blockers[b] = true
		for _, o := range blockerOutages {
			if !slices.Contains(outages[b.findingID()], o) {
				outages[b.findingID()] = append(outages[b.findingID()], o)
			}
		}
	}
	for _, s := range f.sets {
		isBlocking := func(kind string) bool { return blockers[blocker{broker: s.name, kind: kind}] }
		for _, x := range []*finding{f.findMasterProblem(s, isBlocking), f.findWritePermProblem(s, isBlocking), f.findSlaveProblem(s)} {
			if x != nil {
				found = append(found, x.withOutages(outages[x.ID]))
			}
		}
	}
	misconfiguredBrokers := make(map[string]bool)
	for b := range blockers {
		if b.kind == kindOrderConf {
			misconfiguredBrokers[b.broker] = true
		}
	}
	for _, broker := range slices.Sorted(maps.Keys(misconfiguredBrokers)) {
		x := newFinding(blocker{broker: broker, kind: kindOrderConf})
		x.What = lang.Say("An order configuration lists queues that do not exist on {broker}", "broker", broker)
		x.Help = lang.Say("Correct the order configuration, or start the broker.")
		found = append(found, x.withOutages(outages[x.ID]))
	}
	return found
}

func newFinding(b blocker) *finding {
	return &finding{Incident: api.Incident{ID: b.findingID(), Kind: b.kind, Level: levelWarn, BrokerNames: []string{b.broker}}}
}

// findMasterProblem returns a finding if the master is offline, is suspended for failing health
// probes, lacks topics that it had, or is late with its heartbeats. Otherwise it returns nil.
func (f *diagnosisFacts) findMasterProblem(s *brokerSet, isBlocking func(kind string) bool) *finding {
	x := newFinding(blocker{broker: s.name, kind: kindNoMaster})
	switch master := f.Snapshot.Member(s.name, 0); {
	case s.group == nil && len(s.offline) == 0:
		return nil
	case master == nil && s.awaitsMaster && !isBlocking(kindNoMaster) && s.group != nil:
		return nil // this server has just restarted, and the master still has time to register
	case master == nil:
		f.describeAbsentMaster(x, s)
	case master.Suspended():
		x.Kind, x.Since, x.suspended = kindSuspended, api.TimeOf(master.Probe.Since), []string{describeMember(&master.MemberInfo)}
		x.What = lang.Say("The master of {broker} is suspended", "broker", s.name)
		x.Effect = lang.Say("Producers are steered to other masters, except for ordered topics. Consumers wait until the master responds or expires.")
		x.Help = noResponseAdvice(master.Addr)
	case isBlocking(kindMissingTopics):
		x.Kind, x.Since = kindMissingTopics, api.TimeOf(s.unwritableSince)
		x.Help = lang.Say("Restore the broker's store, or create the topics again. If they are no longer needed, forget them.")
	case f.hasLateHeartbeat(master):
		heartbeat, _ := f.heartbeatTimesOf(master)
		x.Kind, x.Since, x.expiresAt = kindLateHeartbeat, api.TimeOf(heartbeat.LastSeen), heartbeat.ExpiresAt
		x.What = lang.Say("No heartbeat from {broker} for {for}", "broker", s.name, "for", heartbeat.LastSeen)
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

func (f *diagnosisFacts) describeAbsentMaster(x *finding, s *brokerSet) {
	x.What = lang.Say("{broker} has no master", "broker", s.name)
	x.Effect, x.slaveReadNote = f.describeSlaveReads(s)
	x.Help = lang.Say("Start the master of {broker}.", "broker", s.name)
	last := masterOrLastOffline(s.offline)
	switch {
	case s.group == nil:
		x.Kind = kindGone
		x.What = lang.Say("{broker} went offline", "broker", s.name)
		x.Effect = lang.Say("Messages that it has stored cannot be consumed until it is back.")
		x.addZone(s.offline)
		for i := range s.offline {
			x.offline = append(x.offline, describeMember(&s.offline[i].MemberInfo))
		}
	case last != nil && last.ID == 0:
		x.What = lang.Say("{broker} lost its master", "broker", s.name)
		x.offline = []string{describeMember(&last.MemberInfo)}
		x.addZone([]Left{*last})
	default:
		return
	}
	x.Since, x.Help = api.TimeOf(last.At), offlineAdvice(last)
	if last.Source == registry.FromREST {
		x.Effect, x.isMinor = lang.Say("It is no longer in the routes of its topics."), true
	}
}

// describeSlaveReads says which consumers can read from a broker set without a master. It returns
// two wordings: effect covers producers and consumers, consumerNote only consumers.
func (f *diagnosisFacts) describeSlaveReads(s *brokerSet) (effect, consumerNote api.Sentence) {
	var versions []wire.Version
	if s.group != nil {
		for _, m := range s.group.Members {
			versions = append(versions, wire.Version(f.LiveOf(m).PeerVersion))
		}
	}
	// A 5.x slave rejects all pulls unless slaveReadEnable is set. A 4.x slave serves them anyway.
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

func offlineAdvice(l *Left) api.Sentence {
	if l.Source == registry.FromREST {
		return lang.Say("It registered over REST. Register it again and keep sending heartbeats, or forget it if it is no longer needed.")
	}
	return lang.Say("Restart the broker at {addr}.", "addr", l.Addr)
}

func noResponseAdvice(addrs any) api.Sentence {
	return lang.Say("No response from {addr}: check the process, its machine and the network.", "addr", addrs)
}

func describeMember(m *registry.MemberInfo) string { return m.Name + " at " + m.Addr }

// findWritePermProblem reports a master that is registered, but to which producers may not write.
func (f *diagnosisFacts) findWritePermProblem(s *brokerSet, isBlocking func(kind string) bool) *finding {
	x := newFinding(blocker{broker: s.name, kind: kindWritesStopped})
	switch wipe := f.Wiped(s.name); {
	case wipe != nil && s.hasMaster():
		x.Since, x.Restorable = api.TimeOf(wipe.At), []string{s.name}
		x.What = lang.Say("Writes to {broker} are stopped", "broker", s.name)
		x.Effect = lang.Say("Producers send to other brokers, except those that follow an order configuration.")
		x.Help = lang.Say("Restore the write permission.")
		if masterIsSuspended(s.group) {
			x.Help = lang.Say("Restore the write permission once the master responds again.")
		}
		if f.isMirror { // a standalone console only mirrors name servers and cannot restore it
			x.Restorable, x.Help = nil, lang.Say("Restore the write permission on all name servers. See docs/maintenance.md#stop-writes-to-a-broker.")
		}
		if f.reports.AreFingerposts { // avoid mqadmin addWritePerm, which also makes read-only topics writable
			x.Help = lang.Say("Run “{command}” on each name server.", "command", "fingerpost brokers restore "+convert.ShellWord(s.name))
		}
	case isBlocking(kindBrokerReadOnly):
		x.What = lang.Say("Writes are disabled in the configuration of {broker}", "broker", s.name)
		x.Help = lang.Say("Set brokerPermission=6 on the broker.")
	default:
		return nil
	}
	return x
}

// findSlaveProblem returns a finding about offline or suspended slaves. It returns nil if there are
// none, or if the whole broker set is offline.
func (f *diagnosisFacts) findSlaveProblem(s *brokerSet) *finding {
	if s.group == nil {
		return nil
	}
	x := &finding{Incident: api.Incident{
		ID: slavesFindingID(s.name), Level: levelWarn, BrokerNames: []string{s.name},
	}, isMinor: true}
	x.Effect = lang.Say("Routes are unchanged. A slave that does not respond cannot stand in for its master.")
	for _, m := range s.group.Members {
		if l := f.LiveOf(m); m.ID != 0 && m.Suspended {
			x.Kind, x.Since, x.Help = kindSuspended, api.TimeOf(l.Probe.Since), noResponseAdvice(m.Addr)
			x.What = lang.Say("A slave of {broker} is suspended", "broker", s.name)
			x.suspended = append(x.suspended, describeMember(&l.MemberInfo))
		}
	}
	for i := range s.offline {
		if l := &s.offline[i]; l.ID != 0 {
			x.Kind, x.Since, x.Help = kindSlaveGone, api.TimeOf(l.At), offlineAdvice(l)
			x.What = lang.Say("A slave of {broker} went offline", "broker", s.name)
			x.Effect = lang.Say("New messages have fewer copies. A master that waits for its slave (SYNC_MASTER) reports this to producers.")
			x.offline = append(x.offline, describeMember(&l.MemberInfo))
		}
	}
	if len(x.offline) > 1 {
		x.What = lang.Say("{n} slaves of {broker} went offline", "n", len(x.offline), "broker", s.name)
	}
	x.addZone(slices.DeleteFunc(slices.Clone(s.offline), func(l Left) bool { return l.ID == 0 }))
	if x.Kind == "" {
		return nil
	}
	return x
}

// attachOutages adds the outages that the finding causes, and sets the finding's level and effect
// from them. It returns a copy of the updated finding.
func (x *finding) withOutages(outages []*outage) finding {
	// Topics "at risk" still work, but will fail if a master with a late heartbeat expires. List them
	// only in a finding about that heartbeat.
	if x.Kind != kindLateHeartbeat {
		outages = slices.DeleteFunc(slices.Clone(outages), func(o *outage) bool { return o.impact == atRisk })
	}
	if len(outages) == 0 {
		return *x
	}
	x.outages = outages
	x.Topics, x.TopicNames = countTopics(outages)
	switch x.Kind {
	case kindLateHeartbeat:
		x.Effect = lang.Say("Expiring {left}. That leaves {topics} without a writable broker.", "left", x.expiresAt, "topics", x.Topics)
		return *x
	case kindMissingTopics:
		x.What = lang.Say("{broker} came back without {topics}", "broker", x.BrokerNames[0], "topics", x.Topics)
	}
	x.Level, x.Effect = levelBad, effectOf(outages, x.BrokerNames)
	return *x
}

func countTopics(outages []*outage) (topics int, names []string) {
	var first nameSample
	for _, o := range outages {
		topics += o.topicCount
		first.add(o.topicNames...)
	}
	return topics, first
}

// describeOutageEffect says what clients cannot do because of the given broker sets, whose names
// must be sorted. It also names other broker sets that contribute to the outages.
func effectOf(outages []*outage, brokers []string) api.Sentence {
	topics, _ := countTopics(outages)
	allAre := func(want impact) bool {
		return !slices.ContainsFunc(outages, func(o *outage) bool { return o.impact != want })
	}
	topicsByImpact := make(map[impact]int)
	others := make(map[string]bool)
	for _, o := range outages {
		topicsByImpact[o.impact] += o.topicCount
		for _, b := range o.blockers {
			if _, isOwn := slices.BinarySearch(brokers, b.broker); !isOwn {
				others[b.broker] = true
			}
		}
	}
	switch {
	case allAre(unusable):
		return lang.Say("Clients can neither write to nor read {topics}.", "topics", topics)
	case allAre(unwritableByOrderConf):
		return lang.Say("Producers still send there for {topics}, following the order configuration.", "topics", topics)
	case topicsByImpact[routedToSuspended] > 0:
		return lang.Say("Producers still send there for {topics}, which a suspension cannot steer to other masters.",
			"topics", topicsByImpact[routedToSuspended])
	case allAre(unreadable):
		return lang.Say("Consumers cannot read {topics}.", "topics", topics)
	case allAre(atRisk):
		return lang.Say("When they expire, no writable broker is left for {topics}.", "topics", topics)
	case len(others) > 0:
		return lang.Say("No other broker accepts writes for {topics}, partly because of {broker}.",
			"topics", topics-topicsByImpact[unreadable], "broker", nameList(slices.Sorted(maps.Keys(others))))
	}
	return lang.Say("No other broker accepts writes for {topics}.", "topics", topics-topicsByImpact[unreadable])
}
