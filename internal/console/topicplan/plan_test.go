package topicplan

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

const version4 = wire.V5_0_0 - 1

var errDown = errors.New("down")

// holder returns a 5.x broker of cluster C that has the topic with 8 empty queues.
func holder(name string, traits ...func(*Broker)) *Broker {
	b := &Broker{Name: name, Cluster: "C", Listed: true}
	b.Version, b.Admission.Creates = wire.V5_5_0, true
	b.Config = &brokers.TopicConfig{Name: "T", ReadQueues: 8, WriteQueues: 8, Perm: 6}
	for _, trait := range traits {
		trait(b)
	}
	return b
}

func absent(b *Broker)     { b.Config, b.Listed = nil, false }
func offline(b *Broker)    { b.Config, b.Offline, b.Err = nil, true, errDown }
func denied(b *Broker)     { b.Config, b.Err = nil, &nsclient.Error{Code: wire.NoPermission} }
func old(b *Broker)        { b.Version = version4 }
func static(b *Broker)     { b.Static = true }
func wiped(b *Broker)      { b.Wiped, b.RefusesWrites = true, true }
func subscribed(b *Broker) { b.Subscribers = []string{"G", "new"} }
func stored(b *Broker)     { b.Queues = []brokers.QueueEnds{{QueueID: 7, Min: 10, Max: 50}} }

// unreadQueues gives the broker 16 write queues, and messages in one that consumers do not read.
func unreadQueues(b *Broker) {
	b.Config.WriteQueues, b.Queues = 16, []brokers.QueueEnds{{QueueID: 12, Max: 5}}
}

func lite(b *Broker)          { typed(liteType)(b) }
func unnamedGroups(b *Broker) { b.MoreSubscribers = true }

// retries gives the broker a retry topic with 5 messages that is deleted too.
func retries(err error, others ...string) func(*Broker) {
	return func(b *Broker) {
		queues := []brokers.QueueEnds{{Max: 5}}
		b.RetryTopics = []brokers.RetryTopic{{Name: "%RETRY%G_T", Group: "G", Others: others, Queues: queues, Err: err}}
	}
}

func perm(p int32) func(*Broker) { return func(b *Broker) { b.Config.Perm = p } }

func typed(name string) func(*Broker) {
	return func(b *Broker) { b.Config.Attributes = map[string]string{typeAttribute: name} }
}

func offset(next int64) func(*Broker) {
	return func(b *Broker) {
		b.Offsets = []brokers.GroupPositions{{Group: "G", Queues: []brokers.Position{{QueueID: 7, Next: next}}}}
	}
}

func summary(p *Plan, err error) string {
	if err != nil {
		return err.Error()
	}
	var parts []string
	for _, s := range p.Steps {
		switch c := s.After; {
		case p.Refused():
		case s.Err != nil:
			parts = append(parts, s.Broker.Name+" fails")
		case s.Unchanged:
			parts = append(parts, s.Broker.Name+" unchanged")
		case c == nil:
			parts = append(parts, s.Broker.Name+" deleted")
		default:
			parts = append(parts, fmt.Sprintf("%s %d/%d %d %s", s.Broker.Name, c.WriteQueues, c.ReadQueues, c.Perm, MessageType(*c)))
		}
	}
	for _, f := range p.Findings {
		parts = append(parts, f.Severity+" "+f.Code)
	}
	return strings.Join(parts, ", ")
}

func TestPlans(t *testing.T) {
	four := new(int32(4))
	shrink := Request{Settings: api.TopicSettings{ReadQueueNums: four, WriteQueueNums: four}}
	extend := Request{Settings: api.TopicSettings{BrokerNames: []string{"b"}}}
	permit := func(p int32) Request { return Request{Settings: api.TopicSettings{Perm: &p}} }
	retype := func(name string) Request { return Request{Settings: api.TopicSettings{MessageType: name}} }
	remove := Request{Delete: true}
	empty := holder("b", absent)
	expect := func(name string, r Request, want string, all ...*Broker) {
		t.Helper()
		r.Topic = "T"
		plan := Put
		if r.Delete {
			plan = Delete
		}
		if got := summary(plan(State{Brokers: all}, r)); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, want)
		}
	}
	const pending, hides = "warning pending-messages", "risk unconsumed-messages"
	const noProducers, noConsumers = "warning producers-cut-off", "warning consumers-cut-off"
	const unconsumed = hides + ", " + pending
	normal, fifo := typed("NORMAL"), typed("FIFO")

	expect("consumed", shrink, "a 4/4 6 NORMAL, "+pending, holder("a", normal, stored, offset(50)))
	expect("lag", shrink, unconsumed+", "+pending, holder("a", normal, stored, offset(49)), holder("b", normal))
	expect("no offset", shrink, unconsumed, holder("a", normal, stored))
	expect("offset past the end", shrink, unconsumed, holder("a", normal, stored, offset(51)))
	expect("second group without offset", shrink, unconsumed, holder("a", normal, stored, offset(50), subscribed))
	expect("read permission", permit(2), hides, holder("a", stored))
	expect("forced", Request{Settings: shrink.Settings, Force: true}, "a 4/4 6 NORMAL, "+unconsumed, holder("a", normal, stored))
	expect("cannot be forced", Request{Settings: api.TopicSettings{ReadQueueNums: four}, Force: true}, "error unread-queues", holder("a", normal))
	expect("delay", shrink, "risk pending-messages", holder("a", typed("DELAY")))
	expect("transaction", shrink, "risk pending-messages", holder("a", typed("TRANSACTION")))
	expect("untyped", shrink, "a 4/4 6 NORMAL, warning pending-messages", holder("a", old))
	expect("write queues first", Request{Settings: api.TopicSettings{WriteQueueNums: four}}, "a 4/8 6 NORMAL, "+pending, holder("a", old))
	expect("fifo", shrink, "a 4/4 6 FIFO, "+pending+", warning message-order", holder("a", fifo))
	expect("static", shrink, "risk static-topic, "+pending, holder("a", normal, static))
	expect("static permission", permit(4), "a 8/8 4 NORMAL, "+noProducers, holder("a", static))

	eight := new(int32(8))
	even := Request{Settings: api.TopicSettings{ReadQueueNums: eight, WriteQueueNums: eight}}
	expect("write queues that nobody reads", even, unconsumed, holder("a", unreadQueues))
	expect("reading them", Request{Settings: api.TopicSettings{ReadQueueNums: new(int32(16))}}, "a 16/16 6 NORMAL", holder("a", unreadQueues))
	expect("closing them", permit(4), "a 16/8 4 NORMAL, "+noProducers, holder("a", unreadQueues))
	expect("opening them", permit(6), "error unread-queues", holder("a", unreadQueues, perm(4)))
	expect("too many queues to read", shrink, "risk consumption-unknown, "+pending,
		holder("a", func(b *Broker) { b.Config.ReadQueues = brokers.MaxQueues + 1 }))
	expect("unnamed groups", shrink, "risk consumption-unknown, "+pending, holder("a", stored, offset(50), unnamedGroups))
	expect("a group of another broker", shrink, unconsumed+", "+pending, holder("a", stored, offset(50)), holder("b", subscribed))
	expect("write-only without lag", permit(2), "a 8/8 2 NORMAL, "+noConsumers, holder("a", stored, offset(50)))
	closeB := Request{Settings: api.TopicSettings{BrokerNames: []string{"b"}, Perm: four}}
	expect("close one of two", closeB, "b 8/8 4 NORMAL", holder("a"), holder("b"))
	expect("close the one beside a wiped one", closeB, "b 8/8 4 NORMAL, "+noProducers, holder("a", wiped), holder("b"))

	expect("extend", extend, "b 8/8 4 FIFO", holder("a", fifo, perm(4)), empty)
	expect("extend fifo", extend, "b 8/8 6 FIFO, warning message-order", holder("a", fifo), empty)
	expect("close fifo", permit(4), "a 8/8 4 FIFO, "+noProducers+", warning message-order", holder("a", fifo))
	expect("new fifo", retype("FIFO"), "b 8/8 6 FIFO", empty)
	expect("new lite", retype("LITE"), "b 8/8 6 LITE", empty)
	version := func(v wire.Version) *Broker { return holder("a", absent, func(b *Broker) { b.Version = v }) }
	expect("lite on 5.4.0", retype("LITE"), "risk attributes-unsupported", version(493))
	expect("priority on 5.3.4", retype("PRIORITY"), "risk attributes-unsupported", version(481))
	expect("priority on 5.4.0", retype("PRIORITY"), "a 8/8 6 PRIORITY", version(493))

	const slavesLoseTopics = ", warning attributes-unsupported"
	withSlave := func(v wire.Version) func(*Broker) { return func(b *Broker) { b.Version, b.HasSlave = v, true } }
	for v, warning := range map[wire.Version]string{475: "", 477: slavesLoseTopics, 479: slavesLoseTopics, 481: "", wire.V5_5_0: ""} {
		expect("fifo with a slave on "+v.String(), retype("FIFO"), "a 8/8 6 FIFO"+warning, holder("a", absent, withSlave(v)))
	}
	affected, forceNormal := withSlave(479), Request{Settings: retype("NORMAL").Settings, Force: true}
	expect("5.3.3 without a slave", retype("FIFO"), "a 8/8 6 FIFO", version(479))
	expect("5.3.3 without a type", retype("NORMAL"), "a 8/8 6 NORMAL", holder("a", absent, affected))
	expect("5.3.3 keeps a type", permit(4), "a 8/8 4 NORMAL, "+noProducers, holder("a", normal, affected))
	expect("5.3.3 copies a type", extend, "b 8/8 6 NORMAL"+slavesLoseTopics, holder("a", normal), holder("b", absent, affected))
	expect("5.3.3 back to normal", forceNormal, "a 8/8 6 NORMAL"+slavesLoseTopics+", risk message-type", holder("a", fifo, affected))

	expect("extend mixed versions", extend, "b 8/8 6 NORMAL", holder("a", normal), empty, holder("c", old))
	expect("extend disagreeing", extend, "risk settings-differ", holder("a", perm(4)), empty, holder("c"))
	expect("extend offline", extend, "risk settings-unknown", holder("a", offline), empty)
	expect("extend static", extend, "risk static-topic", holder("a", static), empty)
	expect("extend to 4.x", extend, "risk attributes-unsupported, warning message-order", holder("a", fifo), holder("b", absent, old))

	expect("type change", retype("NORMAL"), "risk message-type", holder("a", fifo))
	expect("fifo on 4.x", retype("FIFO"), "risk attributes-unsupported", holder("a", absent, old))
	expect("normal on 4.x", retype("NORMAL"), "a 8/8 6 NORMAL", holder("a", absent, old))
	expect("create only", Request{CreateOnly: true, Force: true}, "topic T already exists on a", holder("a", offline), empty)
	expect("inherit bit", permit(6), "a unchanged", holder("a", perm(7)))
	expect("offline holder", permit(6), "a fails", holder("a", offline), empty)
	expect("offline bystander", Request{}, "b 8/8 6 NORMAL, warning broker-offline", holder("a", absent, offline), empty)
	expect("wiped", shrink, pending+", risk writes-stopped", holder("a", normal, wiped))
	expect("repeat a partial creation", Request{}, "a unchanged, warning topic-missing", holder("a"), empty)
	expect("repeat on a named broker", extend, "b unchanged", holder("a", absent), holder("b"))
	expect("create again", Request{}, "a 8/8 6 NORMAL, warning stale-offsets", holder("a", absent, old, offset(20)))

	expect("delete on 4.x", remove, "a deleted, "+noConsumers+", warning stale-offsets", holder("a", old, offset(20)))
	expect("delete on 5.x", remove, "a deleted, b unchanged, "+noConsumers, holder("a", offset(20)), empty)
	expect("delete with lag", remove, "a deleted, warning unconsumed-messages, "+noConsumers, holder("a", stored, offset(49)))
	expect("delete without lag", remove, "a deleted, "+noConsumers, holder("a", stored, offset(50)))
	expect("delete beside a slave", remove, "a deleted, "+noConsumers+", warning stale-offsets", holder("a", stored, offset(50), affected))
	expect("delete unused beside a slave", remove, "a deleted", holder("a", affected))
	expect("delete without a group", remove, "a deleted, warning unconsumed-messages", holder("a", stored))
	expect("delete lite", remove, "risk consumption-unknown", holder("a", stored, lite))
	expect("delete empty lite", remove, "a deleted, warning consumption-unknown", holder("a", lite))
	expect("delete with unnamed groups", remove, "risk consumption-unknown, "+noConsumers, holder("a", stored, offset(50), unnamedGroups))
	expect("delete delay", remove, "a deleted, "+pending, holder("a", typed("DELAY")))
	expect("delete own retries", remove, "a deleted, warning retry-topic", holder("a", retries(nil)))
	expect("delete others' retries", remove, "risk retry-topic", holder("a", retries(nil, "G_T")))
	expect("delete unknown retries", remove, "risk retry-topic", holder("a", retries(errDown)))
	expect("delete offline", remove, "a fails, b deleted", holder("a", offline), holder("b"))
	expect("delete with only the admin key", remove, "risk settings-unknown", holder("a", denied))
	expect("and forced", Request{Delete: true, Force: true}, "a deleted, risk settings-unknown", holder("a", denied))
	expect("delete wiped", remove, "risk writes-stopped", holder("a", wiped))
}

func TestStrandedQueuesAreNamed(t *testing.T) {
	b := holder("a", unreadQueues, offset(0))
	b.Queues = []brokers.QueueEnds{{QueueID: 7, Max: 9}, {QueueID: 8, Max: 1}, {QueueID: 9, Max: 1}, {QueueID: 10}, {QueueID: 15, Max: 3}}
	p, err := Put(State{Brokers: []*Broker{b}}, Request{Settings: api.TopicSettings{WriteQueueNums: new(int32(8))}})
	const want = "group G has not consumed would become unreadable: 5. Their queues: 8-9, 15. Raise the read queues to 16 first"
	if err != nil || !hasFinding(p, "a", "unconsumed-messages", want) {
		t.Errorf("got %+v, %v", p, err)
	}
}

func TestSystemTopic(t *testing.T) {
	state := State{Brokers: []*Broker{holder("a")}, System: true}
	grow := Request{Settings: api.TopicSettings{ReadQueueNums: new(int32(9))}}
	for want, got := range map[string]string{
		"a 8/9 6 NORMAL, warning system-topic": summary(Put(state, grow)),
		"a deleted, warning system-topic":      summary(Delete(state, Request{Delete: true})),
		"a unchanged":                          summary(Put(state, Request{})),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOrder(t *testing.T) {
	state := State{Brokers: []*Broker{holder("a"), holder("b", absent)}, Servers: []*Server{{Order: "a:8"}, {Err: errDown}}}
	p, err := Put(state, Request{Settings: api.TopicSettings{ClusterNames: []string{"C"}, WriteQueueNums: new(int32(4))}})
	if got := summary(p, err); got != "warning pending-messages, warning route-unknown, warning message-order, risk order-config" {
		t.Fatalf("with a name server down: %s", got)
	}
	for before, want := range map[string]string{"": "", "a:8": "a:4;b:4", "aa:8;a:8;": "aa:8;a:4;b:4", "b:4;a:4;": "b:4;a:4;"} {
		if got := p.Order(before, p.Steps); got != want {
			t.Errorf("%q becomes %q, want %q", before, got, want)
		}
	}
	if got := p.Order("a:8", p.Steps[:1]); got != "a:4" {
		t.Errorf("after b failed: %q", got)
	}
	state.Brokers[1] = holder("b")
	if got := summary(Put(state, Request{})); got != "a unchanged, b unchanged, warning route-unknown, warning order-config" {
		t.Errorf("with a broker that the entry omits: %s", got)
	}
}

func TestOvertakenMessagesAreCounted(t *testing.T) {
	extend := Request{Settings: api.TopicSettings{BrokerNames: []string{"b"}}}
	first := holder("a", typed("FIFO"), stored, offset(45))
	for want, other := range map[string]*Broker{
		"wait now: 45.":             holder("c", typed("FIFO"), stored),
		"because c cannot be read.": holder("c", offline),
	} {
		p, err := Put(State{Brokers: []*Broker{first, holder("b", absent), other}}, extend)
		if err != nil || !hasFinding(p, "", "message-order", want) {
			t.Errorf("got %+v, %v; want %s", p, err, want)
		}
	}
}

func TestDeletionNamesTheOrderConfiguration(t *testing.T) {
	state := State{Brokers: []*Broker{holder("a")}, Servers: []*Server{{Order: "a:8"}, {Order: "a:8"}, {}}}
	if got := summary(Delete(state, Request{Delete: true})); got != "a deleted, warning order-config" {
		t.Error(got)
	}
}

func hasFinding(p *Plan, broker, code, text string) bool {
	return slices.ContainsFunc(p.Findings, func(f api.TopicFinding) bool {
		return f.BrokerName == broker && f.Code == code && strings.Contains(f.Detail, text)
	})
}
