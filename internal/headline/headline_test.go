package headline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// news is a registry whose changes the test summarizes.
type news struct {
	*registry.Registry
	t    *testing.T
	seen int
}

func (n *news) register(name string, id int64, addr string, topics ...string) {
	n.t.Helper()
	reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: name, ID: id, Addr: addr, Timeout: time.Minute}, Topics: registry.Topics{}}
	for _, x := range append([]string{"TBW102", "SELF_TEST_TOPIC"}, topics...) {
		name, queues, _ := strings.Cut(x, ":")
		reg.Topics.Add(name, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: int32(4 + len(queues)), Perm: 6}})
	}
	_, _ = n.Register(reg, nil, registry.Cause{Face: "remoting", Action: "registerBroker", Actor: addr})
}

// summaries returns the summaries of the changes since the last call.
func (n *news) summaries() (out []*Summary) {
	changes, _ := n.History()
	for _, c := range changes[n.seen:] {
		out = append(out, Summarize(c)...)
	}
	n.seen = len(changes)
	return out
}

func textOf(l lang.Language, s *Summary) string {
	if s == nil {
		return "nothing"
	}
	h := s.Headline()
	Write(l, time.Now(), &h)
	parts := []string{h.What.Text}
	for _, d := range h.Detail {
		parts = append(parts, d.Text)
	}
	return strings.Join(parts, " · ")
}

func TestHeadlines(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	lena := registry.Cause{Face: "dashboard", Action: "x", Actor: "lena"}
	for _, x := range []struct {
		name string
		do   func()
		want string // of each change
	}{
		{"a broker", func() { n.register("a", 0, "10.0.0.1:1", "Paid", "Sent", "%RETRY%g") }, "a registered · 10.0.0.1:1 · 2 topics"},
		{"its slave", func() { n.register("a", 1, "10.0.0.2:1", "Paid", "Sent") }, "Slave of a registered · 10.0.0.2:1"},
		{"a topic", func() { n.register("a", 0, "10.0.0.1:1", "Paid", "Sent", "Lost") }, "Topic Lost created · on a"},
		{"topics", func() { n.register("a", 0, "10.0.0.1:1", "T1", "T2", "T3", "%RETRY%h") }, "3 topics created: T1, T2 and 1 more · on a"},
		{"a consumer", func() { n.register("a", 0, "10.0.0.1:1", "%RETRY%i", "T1") }, "Topic %RETRY%i created · on a"},
		{"queues", func() { n.register("a", 0, "10.0.0.1:1", "T1:1234", "T2") }, "Queues of T1 changed · on a · write queues from 4 to 8"},
		{"no writes", func() { n.WipeWritePerm("a", lena) }, "Writes to a stopped · 11 topics · lena"},
		{"writes again", func() { n.RestoreWritePerm("a", lena) }, "Writes to a are allowed again · 11 topics · lena"},
		{"a deletion", func() { n.DeleteTopic("T1", "", lena) }, "Topic T1 removed · on a · lena"},
		{"a new master", func() { n.register("a", 0, "10.0.0.2:1", "Paid") }, "a has a new master · 10.0.0.2:1 · previously 10.0.0.1:1"},
		{"a lost master", func() {
			_, _ = n.Unregister("c", "a", "10.0.0.2:1", 0, registry.Cause{Face: "remoting", Action: "unregisterBroker", Actor: "10.0.0.2:77"})
		}, "a went offline · 10.0.0.2:1 · 5 topics · shut down"},
		{"two", func() { n.register("b", 0, "b0", "Paid"); n.register("b", 1, "b1") }, "b registered · b0 · 1 topic|Slave of b registered · b1"},
		{"one went offline", func() { _, _ = n.Remove("b", 0, registry.Claim{Force: true}, lena) }, "b lost its master · b0 · removed manually · lena"},
		{"back", func() { n.register("b", 0, "b0", "Paid") }, "Master of b registered · b0"},
		{"one fewer", func() { _, _ = n.Remove("b", 1, registry.Claim{Force: true}, lena) }, "b lost a slave · b1 · removed manually · lena"},
		{"a key", func() { _, _, _ = n.PutKV("n", "k", "hunter2", registry.KVCondition{}, lena) }, "Key n/k added · lena"},
		{"another value", func() { _, _, _ = n.PutKV("n", "k", "hunter3", registry.KVCondition{}, lena) }, "Key n/k changed · lena"},
		{"no key", func() { _, _ = n.DeleteKV("n", "k", registry.KVCondition{}, lena) }, "Key n/k removed · lena"},
		{"an order", func() { _, _, _ = n.PutKV(registry.OrderNamespace, "Paid", "a:4;b:4", registry.KVCondition{}, lena) }, "Order configuration of Paid changed · set to a:4;b:4 · lena"},
		{"another order", func() { _, _, _ = n.PutKV(registry.OrderNamespace, "Paid", "a:4;b:8", registry.KVCondition{}, lena) }, "Order configuration of Paid changed · from a:4;b:4 to a:4;b:8 · lena"},
		{"a smaller order", func() { _, _, _ = n.PutKV(registry.OrderNamespace, "Paid", "a:4", registry.KVCondition{}, lena) }, "Order configuration of Paid changed · from a:4;b:8 to a:4 · lena"},
		{"no order", func() { _, _ = n.DeleteKV(registry.OrderNamespace, "Paid", registry.KVCondition{}, lena) }, "Order configuration of Paid removed · lena"},
		{"a setting", func() {
			n.SetRules(registry.Rules{}, []registry.ConfigChange{{Key: "k", Before: "1", After: "2"}}, lena)
		}, "Setting k changed · from 1 to 2 · lena"},
		{"address rules", func() {
			n.SetRules(registry.Rules{}, []registry.ConfigChange{{Key: "advertise.addresses", After: "*=outer"}}, lena)
		}, "Setting advertise.addresses changed · lena"},
		{"the server", func() { n.Report(registry.Change{Server: []registry.Op{registry.OpStarted}}) }, "The name server started"},
		{"a peer", func() {
			n.Report(registry.Change{Peers: []registry.PeerChange{{Op: registry.OpUnreachable, Peer: "p:1", Detail: "no route {x}"}}})
		}, "Peer p:1 is unreachable · no route {x}"},
	} {
		x.do()
		var got []string
		for _, s := range n.summaries() {
			got = append(got, textOf(lang.English, s))
		}
		if s := strings.Join(got, "|"); s != x.want {
			t.Errorf("%s: got %s, want %s", x.name, s, x.want)
		}
	}
}

// What brokers report one after the other is one headline.
func TestStoriesJoin(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	leave := func(name string, id int64) { _, _ = n.Remove(name, id, registry.Claim{Force: true}, registry.Cause{}) }
	for _, x := range []struct {
		name   string
		do     func()
		en, zh string
	}{
		{
			"brokers come", func() {
				n.register("a", 1, "a1")
				n.register("a", 0, "a0", "T")
				n.register("b", 0, "b0", "T")
				n.register("b", 1, "b1")
			},
			"2 broker sets registered: a and b", "2 个 Broker 组上线：a 和 b",
		},
		{
			"a topic comes on both", func() { n.register("a", 0, "a0", "T", "New"); n.register("b", 0, "b0", "T", "New") },
			"Topic New created · on a and b", "新增 Topic New · 位于 a 和 b",
		},
		{
			"topics come on both", func() { n.register("a", 0, "a0", "T", "N1", "N2"); n.register("b", 0, "b0", "T", "N1", "N2", "N3") },
			"3 topics created: N1, N2 and 1 more · on a and b", "新增 3 个 Topic：N1、N2 和另外 1 个 · 位于 a 和 b",
		},
		{
			"queues of several change alike", func() {
				n.register("a", 0, "a0", "T:1234", "N1", "N2")
				n.register("a", 0, "a0", "T:1234", "N1:1234", "N2")
			},
			"Queues of 2 topics changed: T and N1 · on a", "2 个 Topic 的队列数已变更：T 和 N1 · 位于 a",
		},
		{
			"two hosts have the same name and id", func() {
				n.register("b", 0, "b9", "T")
				n.register("b", 0, "b0", "T")
				n.register("b", 0, "b9", "T")
				n.register("b", 0, "b0", "T")
			},
			"b has a new address · b0 · previously b9", "b 的地址已变更 · b0 · 原地址 b9",
		},
		{"a set leaves", func() { leave("a", 1); leave("a", 0) }, "a went offline · a0 · 4 topics · shut down", "a 已离线 · a0 · 4 个 Topic · Broker 已关闭"},
	} {
		x.do()
		all := n.summaries()
		for _, s := range all[1:] {
			if !all[0].Join(s) {
				t.Errorf("%s: %s stands alone", x.name, textOf(lang.English, s))
			}
		}
		if got := textOf(lang.English, all[0]); got != x.en {
			t.Errorf("%s: got %s, want %s", x.name, got, x.en)
		}
		if got := textOf(lang.Chinese, all[0]); got != x.zh {
			t.Errorf("%s: got %s, want %s", x.name, got, x.zh)
		}
	}
	n.register("a", 0, "a0", "T")
	leave("a", 0)
	leave("b", 1)
	if s := n.summaries(); s[0].Join(s[1]) || s[1].Join(s[2]) {
		t.Error("different summaries are joined")
	}
}

func TestEventsHaveChinese(t *testing.T) {
	for _, e := range events {
		for _, text := range []string{e.one, e.many} {
			if text != "" && !lang.Chinese.Has(text) {
				t.Errorf("%q has no Chinese", text)
			}
		}
	}
}

// The headline of a large change set is that of all its changes, however few are listed.
func TestHeadlineOfTruncatedSet(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	n.register("a", 0, "a0", "T")
	topics := []string{"T"}
	for i := range 500 {
		topics = append(topics, fmt.Sprint("T", i))
	}
	n.register("a", 0, "a0", topics...)
	changes, _ := n.History()
	v := convert.View{Snapshot: n.Snapshot(), Language: lang.Chinese}
	set, _ := ChangeSet(&v, changes[1], nil, 1)
	if !set.Truncated || set.Headline.What.Text != "新增 500 个 Topic：T0、T1 和另外 498 个" {
		t.Errorf("%+v", set.Headline)
	}
}

// A filter can match a headline without its change set.
func TestFilterOfHeadlines(t *testing.T) {
	for _, x := range []struct {
		summary Summary
		filter  convert.Filter
		want    bool
	}{
		{Summary{event: brokerLeft, names: []string{"a"}}, convert.Filter{Brokers: []string{"a"}, Kinds: []string{api.KindMember}}, true},
		{Summary{event: brokerLeft, names: []string{"a"}}, convert.Filter{Brokers: []string{"b"}}, false},
		{Summary{event: brokerLeft, names: []string{"a"}}, convert.Filter{Topics: []string{"a"}}, false},
		{Summary{event: brokerLeft, names: []string{"a", "b", "c"}}, convert.Filter{Brokers: []string{"c"}}, true}, // one of "1 more"
		{Summary{event: topicCame, names: []string{"a", "b", "c"}}, convert.Filter{Topics: []string{"x"}}, false},  // it may never have been
		{Summary{event: topicCame, names: []string{"T"}, on: []string{"a", "b"}}, convert.Filter{Brokers: []string{"b"}, Topics: []string{"T*"}, Kinds: []string{api.KindTopic}}, true},
		{Summary{event: orderChanged, names: []string{"T"}}, convert.Filter{Topics: []string{"T"}, Kinds: []string{api.KindKV}}, true},
		{Summary{event: writesStopped, names: []string{"a"}}, convert.Filter{Kinds: []string{api.KindWritePerm}}, true},
		{Summary{event: writesStopped, names: []string{"a"}}, convert.Filter{Kinds: []string{api.KindMember}}, false},
		{Summary{event: serverStarted}, convert.Filter{Kinds: []string{api.KindServer}}, true},
		{Summary{event: serverStarted}, convert.Filter{Brokers: []string{"a"}}, false},
	} {
		h := x.summary.Headline()
		if got := Matches(&x.filter, &h); got != x.want {
			t.Errorf("%+v with %+v: %v", x.summary, x.filter, got)
		}
	}
}

func TestTopicsNamedAfterBrokerAndClusterDoNotCount(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	n.register("a", 0, "a0", "Paid", "a", "c")
	_, _ = n.Unregister("c", "a", "a0", 0, registry.Cause{})
	n.register("b", 0, "b0")
	n.register("b", 0, "b0", "Paid", "b")
	summaries := n.summaries()
	for i, want := range []string{
		"a registered · a0 · 1 topic",
		"a went offline · a0 · 1 topic · shut down",
		"b registered · b0",
		"Topic Paid created · on b",
	} {
		if got := textOf(lang.English, summaries[i]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
