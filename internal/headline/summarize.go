package headline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/topicname"
	"fingerpost/registry"
)

// Summarize returns the most important thing that a change set did, or nil if nobody needs to know.
func Summarize(c *registry.Change) *Summary {
	if c.Cause.Action == "restore" {
		return nil // it was there before the restart
	}
	t := summarizer{c: c}
	for _, op := range c.Server {
		t.add(eventOf[api.KindServer][op], "")
	}
	t.members()
	for i := range c.WritePerms {
		t.writePerm(&c.WritePerms[i])
	}
	t.topics()
	t.tables()
	for _, x := range c.Peers {
		t.peer(&x)
	}
	if t.best != nil && ByHand(c.Cause) {
		t.best.actor = c.Cause.Actor
	}
	return t.best
}

// eventOf has the events of the changes that their kind and operation describe completely.
var eventOf = map[string]map[registry.Op]*event{
	api.KindServer: {
		registry.OpStarted: serverStarted, registry.OpStopping: serverStopping,
		registry.OpDraining: serverDraining, registry.OpServing: serverServing,
		registry.OpMassExpiry: massExpiry, registry.OpMassExpiryOver: massExpiryOver,
	},
	api.KindWritePerm: {registry.OpWiped: writesStopped, registry.OpRestored: writesAllowed},
	api.KindKV:        {registry.OpCreated: keyAdded, registry.OpChanged: keyChanged, registry.OpDeleted: keyRemoved},
	api.KindPeer: {
		registry.OpDiverged: peerDiffers, registry.OpChanged: peerDiffers, registry.OpConverged: peerAgrees,
		registry.OpUnreachable: peerLost, registry.OpReachable: peerBack,
	},
}

// LateHeartbeat returns the summary of a broker that has sent no heartbeat for half of its timeout.
func LateHeartbeat(broker string, last time.Time) *Summary {
	return &Summary{event: brokerLate, names: []string{broker}, why: []api.Sentence{lang.Say("last heartbeat at {at}", "at", last)}}
}

// WipeLostAtRestart returns the summary of a broker to which writes had been stopped before a restart.
func WipeLostAtRestart(broker string) *Summary {
	return &Summary{event: writesAllowed, names: []string{broker}, why: []api.Sentence{lang.Say("the name server restarted")}}
}

// byThemselves are the actions of brokers, services and the server.
var byThemselves = map[string]bool{
	"registerBroker": true, "unregisterBroker": true, "connectionClosed": true, "connectionIdle": true, "registerTopic": true,
	"registerMember": true, "heartbeat": true, "unregisterMember": true,
}

// ByHand reports whether a person caused a change, or a program that administers.
func ByHand(c registry.Cause) bool {
	return c.Actor != "" && (c.Face == "dashboard" || c.Face != "server" && !byThemselves[c.Action])
}

// summarizer finds the summary of a change set.
type summarizer struct {
	c    *registry.Change
	best *Summary
	seen map[string]bool // names of the best summary, once there are several
}

// add returns the summary to which the name was added, or nil if there is a more important one.
func (t *summarizer) add(e *event, name string, why ...api.Sentence) *Summary {
	if len(name) > maxName {
		name = strings.ToValidUTF8(name[:maxName], "") + "…"
	}
	switch {
	case t.best == nil || e.rank < t.best.rank:
		t.best, t.seen = &Summary{event: e, why: why}, make(map[string]bool)
	case e.rank > t.best.rank:
		return nil
	case !t.seen[name]:
		t.best.addr, t.best.why, t.best.topics = "", nil, 0
	}
	if !t.seen[name] {
		t.seen[name] = true
		t.best.names = append(t.best.names, name)
	}
	return t.best
}

func (t *summarizer) members() {
	if len(t.c.Members) == 0 {
		return
	}
	moves := movesByBroker(t.c)
	moved := make(map[string]bool) // addresses that had another id
	for i := range t.c.Members {
		m := &t.c.Members[i]
		if m.After == nil && m.Code == "address-moved" {
			moved[m.Before.Addr] = true
			continue // the new id follows
		}
		e := memberEvent(m, moves[m.Broker])
		if e == newAddress && m.ID == 0 && moved[m.After.Addr] {
			e = newMaster
		}
		var why []api.Sentence
		info := m.After
		switch {
		case info == nil:
			info, why = m.Before, []api.Sentence{Departure(m, t.c.Cause)}
		case m.Before != nil && m.Before.Addr != info.Addr:
			why = []api.Sentence{lang.Say("previously {addr}", "addr", m.Before.Addr)}
		case m.OfProbe() && info.Probe.Reason != "":
			why = []api.Sentence{convert.ProbeReason(info.Probe.Reason)}
		case m.Detail != "":
			why = []api.Sentence{lang.Say(m.Detail, m.Args...)}
		}
		s := t.add(e, m.Broker, why...)
		if s == nil {
			continue
		}
		if len(s.names) == 1 {
			s.addr = info.Addr
			if e == brokerCame || e == brokerLeft {
				s.topics = moves[m.Broker].count
			}
		}
		s.Minor = e == brokerChanged && m.ID != 0
		s.Serious = s.Serious || m.Op == registry.OpRejected || m.Op == registry.OpOwnerChanged || m.Conflict() ||
			m.Op == registry.OpSuspended || m.Op == registry.OpUnreachable ||
			m.Op == registry.OpExpired || m.Op == registry.OpDisconnected || m.After == nil && t.c.Cause.Action == ActionMirror
	}
}

// writePerm tells of a wipe or its end. An end that nobody asked for is also told beside a more important event.
func (t *summarizer) writePerm(x *registry.WritePermChange) {
	e := eventOf[api.KindWritePerm][x.Op]
	switch x.Code {
	case registry.WipeEndedByReturn:
		e = cameWritable
	case registry.WipeEndedReadOnly:
		e = brokerReadOnly
	}
	var why []api.Sentence
	if x.Code != "" {
		why = []api.Sentence{convert.WipeEndReason(x.Code)}
	}
	s := t.add(e, x.Broker, why...)
	switch {
	case s == nil && (e == writesAllowed || e == cameWritable):
		t.best.why = append(t.best.why, lang.Say("writes to {broker} are allowed again", "broker", x.Broker))
	case s != nil && e != cameWritable:
		s.topics = x.Topics
	}
}

// topicMoves is what a change did to the topics of a broker.
type topicMoves struct {
	came, left bool // whether the broker got its first topics, or lost all
	count      int  // without those that brokers and consumers make for themselves
}

func movesByBroker(c *registry.Change) map[string]topicMoves {
	clusterOf := make(map[string]string)
	for _, m := range c.Members {
		clusterOf[m.Broker] = cmp.Or(m.After, m.Before).Cluster
	}
	moves := make(map[string]topicMoves)
	for _, x := range c.Topics {
		m := moves[x.Broker]
		m.came = m.came || x.Op == registry.OpCreated
		m.left = m.left || x.Op == registry.OpDeleted
		for _, topic := range x.Topics {
			if topicname.IsNormal(topic, x.Broker, clusterOf[x.Broker]) {
				m.count++
			}
		}
		moves[x.Broker] = m
	}
	return moves
}

// memberEvent returns what the change of a member means.
func memberEvent(m *registry.MemberChange, topics topicMoves) *event {
	b, a := m.Before, m.After
	switch {
	case m.Op == registry.OpRejected:
		return refused
	case m.Op == registry.OpOwnerChanged:
		return newOwner
	case m.Op == registry.OpSuspended && m.ID == 0:
		return masterSuspended
	case m.Op == registry.OpSuspended:
		return slaveSuspended
	case m.Op == registry.OpUnreachable:
		return brokerUnreachable
	case m.Op == registry.OpReachable:
		return brokerReachable
	case m.Code == "broker-in-other-cluster":
		return twoClusters
	case a == nil && topics.left:
		return brokerLeft
	case a == nil && m.ID == 0:
		return masterLeft
	case a == nil:
		return slaveLeft
	case b == nil && topics.came:
		return brokerCame
	case b == nil && m.ID == 0:
		return masterCame
	case b == nil:
		return slaveCame
	case a.ID == 0 && b.ID != 0:
		return newMaster
	case a.Addr != b.Addr:
		return newAddress
	case b.Suspended() && !a.Suspended():
		return brokerResumed
	}
	return brokerChanged
}

// ActionMirror is the action of changes that package mirror found on other name servers.
const ActionMirror = "readNameServers"

// Departure returns why a member was removed.
func Departure(m *registry.MemberChange, cause registry.Cause) api.Sentence {
	switch {
	case m.Op == registry.OpExpired, cause.Action == "connectionIdle":
		return lang.Say("heartbeat timed out")
	case m.Op == registry.OpDisconnected && cause.Action == "probe":
		return lang.Say("it has not responded to probes since this name server started")
	case m.Op == registry.OpDisconnected:
		return lang.Say("connection closed")
	case m.Detail != "":
		return lang.Say(m.Detail, m.Args...)
	case cause.Action == ActionMirror:
		return lang.Say("no longer registered with any name server")
	case ByHand(cause):
		return lang.Say("removed manually")
	}
	return lang.Say("shut down")
}

// topics tells of topics if there is nothing more important. Those that brokers and consumers make
// for themselves are left out when other topics changed too.
func (t *summarizer) topics() {
	if t.best != nil && t.best.rank < topicLeft.rank {
		return // there may be very many
	}
	before := t.best
	for _, normal := range []bool{true, false} {
		for _, x := range t.c.Topics {
			for _, topic := range x.Topics {
				if topicname.IsNormal(topic, x.Broker, "") == normal {
					t.topic(topic, x)
				}
			}
		}
		if t.best != before {
			t.best.Minor = !normal
			return
		}
	}
}

func (t *summarizer) topic(name string, x *registry.TopicChange) {
	e := topicChanged
	var why []api.Sentence
	switch {
	case x.Op == registry.OpCreated:
		e = topicCame
	case x.Op == registry.OpDeleted:
		e = topicLeft
	case x.Mapping:
	case x.Before.WriteQueues != x.After.WriteQueues || x.Before.ReadQueues != x.After.ReadQueues:
		e = queuesChanged
		why = []api.Sentence{lang.Say("from {n2} to {n}", "n", int(x.After.WriteQueues), "n2", int(x.Before.WriteQueues))}
	case x.Before.Perm != x.After.Perm:
		e = permChanged
		why = []api.Sentence{lang.Say("from {perm2} to {perm}", "perm", convert.PermText(x.After.Perm), "perm2", convert.PermText(x.Before.Perm))}
	}
	if s := t.add(e, name, why...); s != nil && !slices.Contains(s.on, x.Broker) {
		s.on = append(s.on, x.Broker)
	}
}

func (t *summarizer) peer(x *registry.PeerChange) {
	var why []api.Sentence
	if x.Detail != "" {
		why = []api.Sentence{lang.Say("{text}", "text", x.Detail)}
	}
	if s := t.add(eventOf[api.KindPeer][x.Op], x.Peer, why...); s != nil {
		s.Serious = x.Op == registry.OpUnreachable || x.Op == registry.OpDiverged
	}
}

func (t *summarizer) tables() {
	for i := range t.c.KV {
		x := &t.c.KV[i]
		if x.Namespace == registry.OrderNamespace {
			var why []api.Sentence
			if x.Op == registry.OpChanged && len(x.Before)+len(x.After) < 100 {
				why = []api.Sentence{lang.Say("from {value2} to {value}", "value", x.After, "value2", x.Before)}
			}
			t.add(orderChanged, x.Key, why...)
			continue
		}
		t.add(eventOf[api.KindKV][x.Op], x.Namespace+"/"+x.Key)
	}
	for _, x := range t.c.Config {
		if x.Key == "advertise.addresses" { // up to 64 KiB, too long for a headline
			t.add(settingChanged, x.Key)
			continue
		}
		t.add(settingChanged, x.Key, lang.Say("from {value2} to {value}", "value", x.After, "value2", x.Before))
	}
}
