package convert

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

func TestMatch(t *testing.T) {
	for _, x := range []struct {
		pattern, name string
		want          bool
	}{
		{"", "", true},
		{"", "a", false},
		{"*", "", true},
		{"*", "abc", true},
		{"a*", "abc", true},
		{"a*", "bac", false},
		{"*c", "abc", true},
		{"*c", "abcd", false},
		{"a*c", "abbc", true},
		{"a*b*c", "a-b-b-c", true},
		{"a*b*c", "a-c-b", false},
		{"?", "a", true},
		{"?", "", false},
		{"??", "a", false},
		{"?", "中", true},
		{"a?c", "a中c", true},
		{"*??a*", "中ab", false},
		{"*??a*", "中文ab", true},
		{"a\\*", "a*", false},
		{"%RETRY%*", "%RETRY%g", true},
		{"[ab]", "a", false},
		{"[ab]", "[ab]", true},
		{"**", "x", true},
		{"a**", "a", true},
	} {
		if got := Match(x.pattern, x.name); got != x.want {
			t.Errorf("%q %q: %v", x.pattern, x.name, got)
		}
	}
	// Long patterns must not take long.
	if Match(strings.Repeat("*a", 200)+"b", strings.Repeat("a", 2000)) {
		t.Error("matched")
	}
}

// obvious is a simple, slow implementation of Match.
func obvious(p, n []rune) bool {
	switch {
	case len(p) == 0:
		return len(n) == 0
	case p[0] == '*':
		return obvious(p[1:], n) || len(n) > 0 && obvious(p, n[1:])
	case len(n) == 0:
		return false
	}
	return (p[0] == '?' || p[0] == n[0]) && obvious(p[1:], n[1:])
}

func TestMatchIsTheObviousOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := rapid.StringOfN(rapid.SampledFrom([]rune("ab*?中")), 0, 8, -1).Draw(t, "pattern")
		n := rapid.StringOfN(rapid.SampledFrom([]rune("ab中")), 0, 8, -1).Draw(t, "name")
		if Match(p, n) != obvious([]rune(p), []rune(n)) {
			t.Fatalf("%q %q: %v", p, n, Match(p, n))
		}
	})
}

func server(t testing.TB) *registry.Registry {
	t.Helper()
	rules := registry.DefaultRules()
	rules.OrderMessageEnable = true
	r := registry.New(registry.Options{Rules: &rules, KV: registry.KV{registry.OrderNamespace: {"T": "a:4;\"b\":1"}}})
	st := registry.Topics{}
	for _, n := range []string{"T", "中\t文\x01", "%RETRY%g"} {
		st.Add(n, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 8, Perm: 6}, Attributes: registry.FormatAttributes(map[string]string{"+message.type": "fifo"})})
	}
	for id := range int64(2) {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "C\"1", Name: "b\\a", ID: id, Addr: fmt.Sprint("h:", id+1), Timeout: time.Minute, Zone: "z", HasZone: true}}
		reg.Filters, reg.HasFilters = []string{"f:1", "f:2"}, true
		if id == 0 {
			reg.Topics = st
			reg.Mappings = []*registry.Mapping{{Topic: "T", Said: "T", Broker: "b\\a", TotalQueues: 8, Epoch: math.MaxInt64, Scope: "__global__", HasScope: true, CurrIDs: []registry.QueueID{{Logical: 1, Physical: 0}, {Logical: 10, Physical: 3}}}}
		}
		if _, err := r.Register(reg, nil, registry.Cause{Face: "remoting", Action: "registerBroker", Actor: "h"}); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func view(r *registry.Registry) *View {
	return &View{Snapshot: r.Snapshot(), Now: time.Now()}
}

// A route has the fields of RocketMQ's TopicRouteData.
func TestRoute(t *testing.T) {
	s := server(t).Snapshot()
	raw, err := json.Marshal(Route(s.RouteOf(s.Topic("T"))))
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"brokerDatas":[{"brokerAddrs":{"0":"h:1","1":"h:2"},"brokerName":"b\\a","cluster":"C\"1","enableActingMaster":false,"zoneName":"z"}],` +
		`"filterServerTable":{"h:1":["f:1","f:2"],"h:2":["f:1","f:2"]},"orderTopicConf":"a:4;\"b\":1","queueDatas":[{"brokerName":"b\\a","perm":6,"readQueueNums":4,"topicSysFlag":0,"writeQueueNums":8}],` +
		`"topicQueueMappingByBroker":{"b\\a":{"bname":"b\\a","currIdMap":{"1":0,"10":3},"dirty":false,"epoch":"9223372036854775807","scope":"__global__","topic":"T","totalQueues":8}}}`
	if string(raw) != want {
		t.Errorf("got  %s\nwant %s", raw, want)
	}
}

func TestTypesOfTopics(t *testing.T) {
	v := view(server(t))
	for name, want := range map[string]string{
		"Orders": TypeNormal, "%RETRY%g": TypeRetry, "%DLQ%g": TypeDLQ, "%LMQ%x": TypeLMQ, "TBW102": TypeSystem, "rmq_sys_SYNC_BROKER_MEMBER_b": TypeSystem,
		"b\\a": TypeSystem, "C\"1": TypeSystem, "DefaultCluster_REPLY_TOPIC": TypeReply, "RMQ_SYS_TRACE_TOPIC": TypeSystem, "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC": TypeSystem, "RMQ_SYS_orders": TypeNormal, "retry": TypeNormal,
	} {
		if got := v.TopicType(name); got != want {
			t.Errorf("%s is %s", name, got)
		}
	}
	if got := v.MessageType(v.Snapshot.Topic("T")); got != "FIFO" {
		t.Errorf("the message type is %s", got)
	}
	for perm, want := range map[int32]string{0: "---", 1: "--X", 2: "-W-", 4: "R--", 6: "RW-", 7: "RWX", 15: "RWX"} {
		if got := PermText(perm); got != want {
			t.Errorf("%d is %s", perm, got)
		}
	}
}

// kindsOf returns the changes that pass a filter as short sorted texts, because the topics of
// a change are unordered.
func kindsOf(v *View, c *registry.Change, f *Filter) string {
	var out []string
	set, _ := v.Changes(c, f, math.MaxInt)
	for _, x := range set.Changes {
		out = append(out, x.Kind+x.BrokerName+x.Topic)
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

func TestFilters(t *testing.T) {
	r := server(t)
	v := view(r)
	changes, _ := r.History()
	first := changes[0]
	for _, x := range []struct {
		f    *Filter
		want string
	}{
		{nil, "cluster memberb\\a topicb\\a%RETRY%g topicb\\aT topicb\\aT topicb\\a中\t文\x01"},
		{&Filter{Kinds: []string{"cluster", "kv"}}, "cluster"},
		{&Filter{Topics: []string{"T"}}, "memberb\\a topicb\\aT topicb\\aT"},
		{&Filter{Topics: []string{"%RETRY%*"}, Kinds: []string{"topic"}}, "topicb\\a%RETRY%g"},
		{&Filter{Topics: []string{"nope*"}}, ""},
		{&Filter{Brokers: []string{"b*"}, Kinds: []string{"member"}}, "memberb\\a"},
		{&Filter{Brokers: []string{"x"}}, ""},
		{&Filter{Clusters: []string{"C*"}, Kinds: []string{"cluster", "member"}}, "cluster memberb\\a"},
		{&Filter{Clusters: []string{"x"}}, ""},
	} {
		if got := kindsOf(v, first, x.f); got != x.want {
			t.Errorf("%+v: %s, want %s", x.f, got, x.want)
		}
		if v.Passes(first, x.f) != (x.want != "") {
			t.Errorf("%+v: passes %v", x.f, v.Passes(first, x.f))
		}
	}
	set, ok := v.Changes(first, &Filter{Kinds: []string{"topic"}}, 2)
	if !ok || !set.Truncated || len(set.Changes) != 2 || set.Counts["topic"] != 4 || set.Cause.RequestID != nil {
		t.Errorf("got %+v", set)
	}
}

// TestFilterOfALongHistory has a broker with many topics that changed a thousand times, and many patterns.
func TestFilterOfALongHistory(t *testing.T) {
	r := registry.New(registry.Options{})
	b := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "b", Addr: "b:1"}}
	for i := range 2000 {
		b.Topics.Add(fmt.Sprint("a-topic-with-a-usual-name-", i), registry.TopicConfig{})
	}
	if _, err := r.Register(b, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	f, change := new(Filter), &registry.Change{Members: []registry.MemberChange{{Op: registry.OpChanged, Broker: "b", Before: &b.MemberInfo, After: &b.MemberInfo}}}
	for i := range 100 {
		f.Topics = append(f.Topics, fmt.Sprintf("*%d*z", i))
	}
	pass := func(n int) time.Duration {
		began := time.Now()
		for range n {
			if view(r).Passes(change, f) {
				t.Fatal("the change passes")
			}
		}
		return time.Since(began)
	}
	// The topics are searched once, and not for each change.
	if first, rest := pass(1), pass(1000); rest > 100*first {
		t.Errorf("the first change took %s, a thousand more %s", first, rest)
	}
}

// A long poll uses its filter again after each change, by which a broker may have got the topic.
func TestFilterFollowsTheTopics(t *testing.T) {
	r := registry.New(registry.Options{})
	b := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "b", Addr: "b:1"}}
	f, change := &Filter{Topics: []string{"Later"}}, &registry.Change{Members: []registry.MemberChange{{Op: registry.OpChanged, Broker: "b", Before: &b.MemberInfo, After: &b.MemberInfo}}}
	for _, topics := range [][]string{{"A", "B"}, {"A", "B", "Later"}} {
		b.Topics = nil
		for _, name := range topics {
			b.Topics.Add(name, registry.TopicConfig{})
		}
		if _, err := r.Register(b, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		if got, want := view(r).Passes(change, f), len(topics) == 3; got != want {
			t.Errorf("with the topics %s, a change of the broker passes: %t", topics, got)
		}
	}
}

// When a broker leaves, its topics are removed: a watch of one of them receives that, although
// the broker has no topics any more.
func TestTheEndOfABrokerPassesItsTopics(t *testing.T) {
	r := server(t)
	for id := range int64(2) {
		if _, err := r.Unregister("C\"1", "b\\a", fmt.Sprint("h:", id+1), id, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	changes, _ := r.History()
	last := changes[len(changes)-1]
	if got := kindsOf(view(r), last, &Filter{Topics: []string{"T"}}); got != "memberb\\a topicb\\aT" {
		t.Errorf("got %s", got)
	}
}

func TestMembers(t *testing.T) {
	r := server(t)
	v := view(r)
	g := v.Group("b\\a")
	set := v.BrokerSet(g)
	if !set.HasMaster || len(set.Members) != 2 || set.Members[1].Role != "slave" || *set.ZoneName != "z" || set.TopicCount != 3 {
		t.Errorf("got %+v", set)
	}
	v.Now = v.Now.Add(45 * time.Second)
	if m := v.Member(g, g.Members[0]); m.State != StateLate || m.LeftMillis > 15_000 || m.LeftMillis < 13_000 || !slices.Equal(m.FilterServerList, []string{"f:1", "f:2"}) {
		t.Errorf("got %+v", m)
	}
	v.Now = v.Now.Add(time.Hour)
	if m := v.Member(g, g.Members[0]); m.LeftMillis != 0 {
		t.Errorf("left %d", m.LeftMillis)
	}
}

func FuzzMatch(f *testing.F) {
	f.Add("a*b?", "axxbc")
	f.Fuzz(func(t *testing.T, pattern, name string) {
		if len(pattern) < 200 && len(name) < 2000 {
			_ = Match(pattern, name) // neither panics nor takes long
		}
		if !strings.ContainsAny(pattern, "*?") && Match(pattern, pattern) != true {
			t.Errorf("%q does not match itself", pattern)
		}
	})
}

// A change says only what differs, and which command takes it back.
func TestChanges(t *testing.T) {
	testenv.UsePOSIXShell(t)
	four, eight := registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}, registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 6}
	old, moved := registry.MemberInfo{Cluster: "c", Addr: "b:1"}, registry.MemberInfo{Cluster: "c", Addr: "b:2"}
	c := &registry.Change{
		Members:    []registry.MemberChange{{Op: registry.OpChanged, Broker: "b", Before: &old, After: &moved}},
		WritePerms: []registry.WritePermChange{{Op: registry.OpWiped, Broker: "b"}, {Op: registry.OpRestored, Broker: "b"}},
		Topics: []*registry.TopicChange{
			{Op: registry.OpCreated, Broker: "b", Topics: []string{"T"}, After: four},
			{Op: registry.OpChanged, Broker: "b", Topics: []string{"T"}, Before: four, After: eight},
			{Op: registry.OpDeleted, Broker: "b", Topics: []string{"T"}, Before: four},
		},
		KV: []registry.KVChange{
			{Op: registry.OpCreated, Namespace: registry.OrderNamespace, Key: "T", After: "b:4"},
			{Op: registry.OpChanged, Namespace: "n", Key: "T", Before: "it's", After: "-"},
			{Op: registry.OpDeleted, Namespace: "n", Key: "-k", Before: "v"},
		},
	}
	v := view(registry.New(registry.Options{}))
	for _, x := range []struct {
		f    Filter
		want string
	}{
		{Filter{Brokers: []string{"x"}}, ""},
		{Filter{Kinds: []string{"kv"}, Topics: []string{"T"}}, "kv created undo fingerpost kv delete ORDER_TOPIC_CONFIG T, nil to value:b:4"},
		{Filter{}, `member changed undo , brokerAddr:b:1 to brokerAddr:b:2
writePerm wiped undo fingerpost brokers restore b, nil to nil
writePerm restored undo , nil to nil
topic created undo , nil to perm:6 readQueueNums:4 topicSysFlag:0 writeQueueNums:4
topic changed undo , readQueueNums:4 writeQueueNums:4 to readQueueNums:8 writeQueueNums:8
topic deleted undo , perm:6 readQueueNums:4 topicSysFlag:0 writeQueueNums:4 to nil
kv created undo fingerpost kv delete ORDER_TOPIC_CONFIG T, nil to value:b:4
kv changed undo fingerpost kv put n T 'it'\''s', value:it's to value:-
kv deleted undo fingerpost kv put n -- -k v, value:v to nil`},
	} {
		set, _ := v.Changes(c, &x.f, math.MaxInt)
		var got []string
		for _, one := range set.Changes {
			values := func(m map[string]any) string {
				if m == nil {
					return "nil"
				}
				return strings.TrimSuffix(strings.TrimPrefix(fmt.Sprint(m), "map["), "]")
			}
			got = append(got, fmt.Sprintf("%s %s undo %s, %s to %s", one.Kind, one.Op, one.Undo, values(one.Before), values(one.After)))
		}
		if got := strings.Join(got, "\n"); got != x.want {
			t.Errorf("%+v:\n%s\nwant\n%s", x.f, got, x.want)
		}
	}
}

// The history shows whatever has changed of a registration.
func TestChangesOfMembersShow(t *testing.T) {
	before := registry.MemberInfo{Source: registry.FromREST, HasZone: true}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[registry.MemberInfo]()) {
		after := before
		switch v := reflect.ValueOf(&after).Elem().FieldByIndex(f.Index); v.Kind() {
		case reflect.Bool:
			v.SetBool(!v.Bool())
		case reflect.String:
			v.SetString("x")
		case reflect.Uint8:
			v.SetUint(2)
		case reflect.Struct:
			if f.Name == "Probe" {
				after.Probe.State = registry.ProbeSuspended
			} else {
				v.Field(0).SetInt(1)
			}
		default:
			v.SetInt(int64(time.Second))
		}
		was, is := differ(new(View).memberFields(&before), new(View).memberFields(&after))
		if len(was)+len(is) == 0 && f.Name != "Name" && f.Name != "HasHA" { // the event has the name
			t.Errorf("a change of %s does not show: add it to memberFields", f.Name)
		}
	}
}

func TestUndo(t *testing.T) {
	testenv.UsePOSIXShell(t)
	for want, c := range map[string]registry.Change{
		"fingerpost kv delete n k":                       {KV: []registry.KVChange{{Op: registry.OpCreated, Namespace: "n", Key: "k", After: "v"}}},
		"fingerpost kv put n k 'a:4;b:4'":                {KV: []registry.KVChange{{Op: registry.OpChanged, Namespace: "n", Key: "k", Before: "a:4;b:4", After: "v"}}},
		`fingerpost kv put n %RETRY%k 'it'\''s'`:         {KV: []registry.KVChange{{Op: registry.OpDeleted, Namespace: "n", Key: "%RETRY%k", Before: "it's"}}},
		"fingerpost kv put n k -- -5":                    {KV: []registry.KVChange{{Op: registry.OpChanged, Namespace: "n", Key: "k", Before: "-5", After: "v"}}},
		"fingerpost kv delete n -- -k":                   {KV: []registry.KVChange{{Op: registry.OpCreated, Namespace: "n", Key: "-k", After: "-v"}}},
		"fingerpost kv put n k ''":                       {KV: []registry.KVChange{{Op: registry.OpChanged, Namespace: "n", Key: "k", After: "v"}}},
		"fingerpost config set orderMessageEnable=false": {Config: []registry.ConfigChange{{Key: "orderMessageEnable", Before: "false", After: "true"}}},
		"fingerpost brokers restore a":                   {WritePerms: []registry.WritePermChange{{Op: registry.OpWiped, Broker: "a"}}},
		"":                                               {KV: []registry.KVChange{{Op: registry.OpChanged, Key: "k", Before: strings.Repeat("x", 4000)}}},
	} {
		set, _ := (&View{Snapshot: registry.New(registry.Options{}).Snapshot()}).Changes(&c, nil, 1)
		if got := set.Changes[0].Undo; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
