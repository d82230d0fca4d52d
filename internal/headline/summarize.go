package headline

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/topicname"
	"fingerpost/registry"
)

// Summarize returns the most important thing that a change set did, followed by what else happened to members:
// one scan can remove a whole broker set, the master of another and a slave of a third. The result is empty if
// nobody needs to know.
func Summarize(c *registry.Change) []*Summary { return summarize(c, new(convert.Filter)) }

// summarize is Summarize without the events of topics that the filter does not select.
func summarize(c *registry.Change, f *convert.Filter) []*Summary {
	if c.Cause.Action == "restore" {
		return nil // what is restored was already there before the restart
	}

	t := summarizer{c: c, filter: f}
	for _, op := range c.Server {
		t.add(eventOf[api.KindServer][op], "")
	}
	members := memberReports(f.History.Snapshot, c)
	for _, m := range members {
		t.member(m)
	}
	for i := range c.WritePerms {
		t.writePerm(&c.WritePerms[i])
	}
	t.topics()
	t.tables()
	for _, x := range c.Peers {
		t.peer(&x)
	}

	if t.best == nil {
		return nil
	}

	all := append([]*Summary{t.best}, t.outranked(members)...)
	if IsByOperator(c.Cause) {
		for _, s := range all {
			s.actor = c.Cause.Actor
		}
	}
	return all
}

// outranked returns the summaries of the members that the best summary leaves out, the most important first.
func (t *summarizer) outranked(members []memberReport) (out []*Summary) {
	byEvent := make(map[*event]*summarizer)
	for _, m := range members {
		isRegistration := m.After != nil && !m.OfProbe()
		isImplied := m.event == brokerChanged || (isRegistration && t.seen[m.Broker])
		if m.event == t.best.event || isImplied {
			continue
		}
		if byEvent[m.event] == nil {
			byEvent[m.event] = &summarizer{c: t.c}
		}
		byEvent[m.event].member(m)
	}

	for _, other := range byEvent {
		out = append(out, other.best)
	}
	slices.SortFunc(out, func(a, b *Summary) int { return cmp.Compare(a.rank, b.rank) })
	return out
}

// eventOf has the events of the changes that their kind and operation describe completely.
var eventOf = map[string]map[registry.Op]*event{
	api.KindServer: {
		registry.OpStarted:        serverStarted,
		registry.OpStopping:       serverStopping,
		registry.OpDraining:       serverDraining,
		registry.OpServing:        serverServing,
		registry.OpMassExpiry:     massExpiry,
		registry.OpMassExpiryOver: massExpiryOver,
	},
	api.KindWritePerm: {registry.OpWiped: writesStopped, registry.OpRestored: writesAllowed},
	api.KindKV: {
		registry.OpCreated: keyAdded,
		registry.OpChanged: keyChanged,
		registry.OpDeleted: keyRemoved,
	},
	api.KindPeer: {
		registry.OpDiverged:    peerDiffers,
		registry.OpChanged:     peerDiffers,
		registry.OpConverged:   peerAgrees,
		registry.OpUnreachable: peerLost,
		registry.OpReachable:   peerBack,
	},
}

// LateHeartbeat returns the summary of a broker that has sent no heartbeat for half of its timeout.
func LateHeartbeat(broker string, last time.Time) *Summary {
	return &Summary{
		event: brokerLate,
		names: []string{broker},
		why:   []api.Sentence{lang.Say("last heartbeat at {at}", "at", last)},
	}
}

// WipeLostAtRestart returns the summary of a broker to which writes had been stopped before a restart.
func WipeLostAtRestart(broker string) *Summary {
	return &Summary{
		event: writesAllowed,
		names: []string{broker},
		why:   []api.Sentence{lang.Say("the name server restarted")},
	}
}

// byThemselves are the actions that brokers, services and the server take without an operator.
var byThemselves = map[string]bool{
	"registerBroker":   true,
	"unregisterBroker": true,
	"connectionClosed": true,
	"connectionIdle":   true,
	"registerTopic":    true,
	"registerMember":   true,
	"heartbeat":        true,
	"unregisterMember": true,
}

// IsByOperator reports whether a change was caused by a person or an administration tool.
func IsByOperator(c registry.Cause) bool {
	return c.Actor != "" &&
		(c.Face == "dashboard" || (c.Face != "server" && !byThemselves[c.Action]))
}

// summarizer finds the summary of a change set.
type summarizer struct {
	c      *registry.Change
	filter *convert.Filter
	best   *Summary
	seen   map[string]bool // names of the best summary, once there are several
}

// add records an event for a name, and returns the summary that now has the name. It returns nil if a more
// important event has been recorded.
func (t *summarizer) add(e *event, name string, why ...api.Sentence) *Summary {
	if len(name) > maxName {
		name = strings.ToValidUTF8(name[:maxName], "") + "…"
	}

	switch {
	case t.best == nil || e.rank < t.best.rank:
		t.best = &Summary{event: e, why: why, firstWhy: why}
		t.seen = make(map[string]bool)
	case e.rank > t.best.rank:
		return nil
	case !t.seen[name]:
		t.best.addr = ""
		t.best.why = nil
		t.best.topics = 0
	case !reflect.DeepEqual(why, t.best.why): // such as a topic that changed differently on two brokers
		t.best.why = nil
	}

	if !t.seen[name] {
		t.seen[name] = true
		t.best.names = append(t.best.names, name)
	}
	return t.best
}

// writePerm records a wipe or its end. If writes are allowed again but a more important event has the headline, that
// headline's detail mentions the writes.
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
	case s != nil && e != cameWritable && len(s.names) == 1:
		s.topics = x.Topics
	}
}

// topics records the changes of topics, unless there is a more important event. Topics that brokers and consumers create for
// themselves are left out when other topics changed too.
func (t *summarizer) topics() {
	if t.best != nil && t.best.rank < topicLeft.rank {
		return // there may be very many
	}

	before := t.best
	for _, normal := range []bool{true, false} {
		for _, x := range t.c.Topics {
			for _, topic := range x.Topics {
				if t.filter.SelectsTopic(topic) && topicname.IsNormal(topic, x.Broker, "") == normal {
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
		why = queueChanges(x.Before, x.After)
	case x.Before.Perm != x.After.Perm:
		e = permChanged
		why = []api.Sentence{lang.Say("from {perm2} to {perm}",
			"perm", convert.PermText(x.After.Perm),
			"perm2", convert.PermText(x.Before.Perm))}
	}

	if s := t.add(e, name, why...); s != nil && !slices.Contains(s.on, x.Broker) {
		s.on = append(s.on, x.Broker)
	}
}

// queueChanges describes how the numbers of read and write queues changed. If both changed alike, one sentence covers both.
func queueChanges(before, after registry.QueueSpec) (out []api.Sentence) {
	read := []any{"n", int(after.ReadQueues), "n2", int(before.ReadQueues)}
	write := []any{"n", int(after.WriteQueues), "n2", int(before.WriteQueues)}
	if slices.Equal(read, write) {
		return []api.Sentence{lang.Say("from {n2} to {n}", write...)}
	}
	if before.WriteQueues != after.WriteQueues {
		out = append(out, lang.Say("write queues from {n2} to {n}", write...))
	}
	if before.ReadQueues != after.ReadQueues {
		out = append(out, lang.Say("read queues from {n2} to {n}", read...))
	}
	return out
}

func (t *summarizer) peer(x *registry.PeerChange) {
	if s := t.add(eventOf[api.KindPeer][x.Op], x.Peer, convert.PeerDetail(x)...); s != nil {
		s.Serious = x.Op == registry.OpUnreachable || x.Op == registry.OpDiverged
	}
}

// maxOrderConfBytes is the length from which order configurations are left out of a headline.
const maxOrderConfBytes = 100

func (t *summarizer) orderConf(x *registry.KVChange) {
	switch {
	case x.Op == registry.OpDeleted:
		t.add(orderRemoved, x.Key)
	case len(x.Before)+len(x.After) >= maxOrderConfBytes:
		t.add(orderChanged, x.Key)
	case x.Op == registry.OpCreated:
		t.add(orderChanged, x.Key, lang.Say("set to {value}", "value", x.After))
	default:
		t.add(orderChanged, x.Key, lang.Say("from {value2} to {value}", "value", x.After, "value2", x.Before))
	}
}

func (t *summarizer) tables() {
	for i := range t.c.KV {
		x := &t.c.KV[i]
		if x.Namespace == registry.OrderNamespace {
			t.orderConf(x)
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
