package registry

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"weak"
)

// topicRange returns the names from T<first> up to but excluding T<last>, in the format of broker.topics.
func topicRange(first, last int) string {
	out := make([]string, 0, last-first)
	for i := first; i < last; i++ {
		out = append(out, fmt.Sprint("T", i))
	}
	return strings.Join(out, " ")
}

// TestBrokersShareWhatTheyListAlike registers the same topics from many brokers: names, values
// and layouts are stored once.
func TestBrokersShareWhatTheyListAlike(t *testing.T) {
	b := newFixture(t)
	const brokers, topics = 12, 300
	for i := range brokers {
		b.mustRegister(broker{
			cluster: "c", name: fmt.Sprint("b", i), addr: fmt.Sprint("@", i), version: 1, topics: topicRange(0, topics),
		}, "")
	}
	s := b.Snapshot()
	listed := map[*Listed]bool{}
	for l := range s.liveMembers.all() {
		for _, x := range l.topics {
			listed[x] = true
		}
	}
	layouts := map[*queueLayout]bool{}
	for topic := range s.Topics() {
		layouts[topic.layout] = true
	}
	if len(listed) != topics || len(layouts) != 1 {
		t.Errorf("%d values for %d topics of %d brokers, %d layouts, want one value per topic and one layout",
			len(listed), topics, brokers, len(layouts))
	}
	// Topics with the same layout share one route and its encoded form.
	rt := s.RouteOf(s.Topic("T0"))
	for topic := range s.Topics() {
		if s.RouteOf(topic) != rt {
			t.Fatalf("topic %s has a route of its own", topic.Name)
		}
	}
}

// TestRepeatKeepsItsList repeats a list unchanged and with one change: equal parts share
// memory.
func TestRepeatKeepsItsList(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: topicRange(0, 100)}
	first := b.mustRegister(x, "").Live.topics
	if again := b.mustRegister(x, "").Live.topics; &again[0] != &first[0] {
		t.Error("an unchanged repeat made a new list")
	}
	x.version, x.topics = 2, strings.Replace(x.topics, "T50", "T50:4/4/6", 1)
	changed := b.mustRegister(x, "").Live.topics
	same := 0
	for i, l := range changed {
		if l == first[i] {
			same++
		}
	}
	if same != 99 {
		t.Errorf("%d of 100 values are shared with the list before, want 99", same)
	}
}

// TestLayoutsGoWithTheirTopics creates many layouts that are no longer used: they are not kept.
func TestLayoutsGoWithTheirTopics(t *testing.T) {
	b := newFixture(t)
	const kinds = 4 * minLayoutPruneSize
	for i := range kinds {
		b.mustRegister(broker{
			cluster: "c", name: "a", addr: "@a", version: int64(i), topics: fmt.Sprintf("T:%d/1/6 U:1/%d/6", i, i),
		}, "")
		if i%(minLayoutPruneSize/4) == 0 { // collect regularly, so that each sweep finds most layouts freed
			b.history.changes = nil // so that only layouts are measured
			b.history.totalBytes, b.history.compactedRevision = 0, b.Snapshot().Revision
			runtime.GC()
		}
	}
	if n := len(b.queueLayouts.byHash); n > 2*minLayoutPruneSize+2 {
		t.Errorf("of %d layouts %d are remembered, want at most %d", 2*kinds, n, 2*minLayoutPruneSize+2)
	}
}

// TestNothingOldIsKeptAlive checks that a snapshot, its responses and a removed broker are
// garbage collected while a cached route and the other brokers remain.
func TestNothingOldIsKeptAlive(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "stays", addr: "@s", version: 1, topics: topicRange(0, 50)}, "")
	b.mustRegister(broker{cluster: "c", name: "goes", addr: "@g", version: 1, topics: topicRange(60, 90)}, "k")
	snapshot, view, live, topic := func() (weak.Pointer[Snapshot], weak.Pointer[groupCache], weak.Pointer[Live], weak.Pointer[Topic]) {
		s := b.Snapshot()
		s.GroupsMemo().Encoded(0, func() []byte { return make([]byte, 1<<20) })
		for topic := range s.Topics() {
			s.RouteOf(topic)
		}
		return weak.Make(s), weak.Make(s.groupCache), weak.Make(s.Live("c", "@g")), weak.Make(s.Topic("T70"))
	}()
	b.Release(b.conn("k"), Cause{})
	runtime.GC()
	runtime.GC()
	if snapshot.Value() != nil {
		t.Error("the old snapshot is kept alive")
	}
	if view.Value() != nil {
		t.Error("the old view is kept alive, with the answers in it")
	}
	if live.Value() != nil || topic.Value() != nil {
		t.Error("the removed member or its topic is kept alive")
	}
	if b.Snapshot().Topic("T1").layout.route.Load() == nil {
		t.Error("the route that stays is not remembered, so this test proves nothing")
	}
	if len(b.leasesByConn) != 0 {
		t.Error("the closed connection is kept")
	}
}

// TestMembersKeepNoOldGroup adds a member to a group: the existing member must notice that its next registration
// needs a comparison, without keeping the old member list in memory. Otherwise thousands of members would take
// gigabytes.
func TestMembersKeepNoOldGroup(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "")
	old := weak.Make(b.Snapshot().Group("a"))
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@b", id: 1, topics: "T U"}, "")
	runtime.GC()
	if s := b.Snapshot(); old.Value() != nil || s.planInputsUnchanged(s.Live("c", "@a")) ||
		!s.planInputsUnchanged(s.Live("c", "@b")) {
		t.Errorf("the old group is kept: %v, want it freed, and a full comparison only for @a", old.Value() != nil)
	}
}

// TestRefusalsKeepNoTopics refuses a registration: the history has it, but not its topics.
func TestRefusalsKeepNoTopics(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{
		cluster: "c", name: "a", addr: "@a", topics: "T U", change: func(r *Registration) { r.Version.State = 1 },
	}, "")
	var topics weak.Pointer[Listed]
	_, err := b.tryRegister(broker{
		cluster: "c", name: "a", addr: "@b", topics: "T U", change: func(r *Registration) { topics = weak.Make(&r.Topics[0]) },
	}, "")
	if changes, _ := b.History(); err == nil || changes[len(changes)-1].Members[0].Op != OpRejected {
		t.Fatalf("Register = %v, want a refusal that is in the history", err)
	}
	runtime.GC()
	if topics.Value() != nil {
		t.Error("the topics are kept alive")
	}
}

// TestHistoryOfNotices has two members that take the smallest id from each other. Each time, many other members are
// notified.
func TestHistoryOfNotices(t *testing.T) {
	if testing.Short() {
		t.Skip("it fills the history")
	}
	b := newFixture(t, func(r *Rules) { r.NotifyMinBrokerIDChanged = true })
	for id := range int64(250) {
		b.mustRegister(broker{cluster: "c", name: "a", addr: fmt.Sprint("@", id), id: 10 + id}, "")
	}
	for i := range 8000 {
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@first", id: int64(1 + i%2*100_000)}, "")
	}
	told := 0
	changes, _ := b.History()
	for _, c := range changes {
		for _, m := range c.MinIDs {
			told += len(m.NoticeToAddr)
		}
	}
	if told == 0 || 16*told > maxHistoryBytes {
		t.Errorf("the history has %d addresses to which notices were sent, want 1 to %d", told, maxHistoryBytes/16)
	}
}

// TestBigRegistryFitsItsBudget registers many brokers with the same topics and reads all
// routes: the memory for each topic on a broker is limited.
func TestBigRegistryFitsItsBudget(t *testing.T) {
	const brokers, topics = 30, 2000
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before := heap()
	b := newUncheckedFixture(t, Options{})
	for i := range brokers {
		b.mustRegister(broker{
			cluster: "c", name: fmt.Sprint("b", i), addr: fmt.Sprint("@", i), version: 1, topics: topicRange(0, topics),
		}, "")
	}
	for topic := range b.Snapshot().Topics() {
		b.Snapshot().RouteOf(topic)
	}
	b.history = history{} // not measured: the history has its own size limit
	used := heap() - before
	// 300 brokers with 10,000 topics each in 1 GB allow 350 bytes for each topic on a broker.
	if perPart := used / (brokers * topics); perPart > 120 {
		t.Errorf("%d bytes for each of %d parts, %d in all, want at most 120 each", perPart, brokers*topics, used)
	}
	runtime.KeepAlive(b)
}

// TestListOfAllTopicsHasEachOnce lists many topics of several brokers, and also requests each list while its setting
// disables it.
func TestListOfAllTopicsHasEachOnce(t *testing.T) {
	b := newFixture(t)
	for i := range 3 {
		b.mustRegister(broker{
			cluster: fmt.Sprint("c", i%2), name: fmt.Sprint("b", i), addr: fmt.Sprint("@", i), version: 1,
			topics: topicRange(i*100, i*100+1000) + fmt.Sprintf(" unit%d:1/1/6/1 sub%d:1/1/6/2 both%d:1/1/6/3", i, i, i),
		}, "")
	}
	s := b.Snapshot()
	all, err := s.AllTopics()
	if err != nil || len(all) != 1200+9 {
		t.Errorf("%d topics, %v, want 1209", len(all), err)
	}
	for i := 1; i < len(all); i++ {
		if all[i-1] >= all[i] {
			t.Fatalf("%s comes after %s, want sorted names without duplicates", all[i], all[i-1])
		}
	}
	count := func(list []string, err error) string { return fmt.Sprint(len(list), " ", err) }
	b.want("topics of c0", count(s.TopicsOfCluster("c0")), "1206 <nil>")
	b.want("topics of c1", count(s.TopicsOfCluster("c1")), "1003 <nil>")
	b.want("topics of nobody", count(s.TopicsOfCluster("nobody")), "0 <nil>")
	b.want("unit topics", count(s.UnitTopics(func(f int32) bool { return f&FlagUnit != 0 })), "6 <nil>")
	b.want("subscribed units", count(s.UnitTopics(func(f int32) bool {
		return f&FlagUnit == 0 && f&FlagUnitSub != 0
	})), "3 <nil>")
	r := DefaultRules()
	r.EnableAllTopicList, r.EnableTopicList = false, false
	b.SetRules(r, nil, Cause{})
	s = b.Snapshot()
	for what, f := range map[string]func() ([]string, error){
		"all":     s.AllTopics,
		"cluster": func() ([]string, error) { return s.TopicsOfCluster("c0") },
		"unit":    func() ([]string, error) { return s.UnitTopics(func(int32) bool { return true }) },
	} {
		if list, err := f(); KindOf(err) != Disabled || list != nil {
			t.Errorf("%s, switched off: %d topics, %v, want Disabled", what, len(list), err)
		}
	}
	if s.TopicCount() != len(s.TopicNames()) || s.BrokerTopicCount("b0") != 1003 || s.BrokerTopicCount("nobody") != 0 {
		t.Errorf("%d topics, %d of b0, want %d and 1003", s.TopicCount(), s.BrokerTopicCount("b0"), len(s.TopicNames()))
	}
	n := 0
	for topic, c := range s.BrokerTopics("b1") {
		if q, ok := topic.Queue("b1"); !ok || q.QueueSpec != c.QueueSpec {
			t.Errorf("%s of b1 is %v, want the registered %v", topic.Name, q, c)
		}
		n++
	}
	if n != 1003 {
		t.Errorf("%d topics of b1, want 1003", n)
	}
}

func TestLayoutsWithEqualSumsStayApart(t *testing.T) {
	layouts := &New(Options{}).queueLayouts
	if a, b := layouts.intern([]QueueData{{Broker: "a"}}, 1), layouts.intern([]QueueData{{Broker: "b"}}, 1); a == b {
		t.Error("different queues with equal sums share a layout, want two layouts")
	}
}

func TestHistoryFreesWhatItDropsWithoutCopyingItselfEachTime(t *testing.T) {
	h := history{changes: make([]*Change, 0, 100)}
	value := strings.Repeat("x", maxHistoryBytes/2)
	for range 2 {
		h.add(&Change{KV: []KVChange{{After: value}}})
	}
	dropped := weak.Make(h.changes[0])
	h.changes = slices.Grow(h.changes, 1) // so that the next change goes into the same array
	h.add(&Change{KV: []KVChange{{After: value}}})
	if runtime.GC(); dropped.Value() != nil {
		t.Error("a change that was dropped is kept alive")
	}
	small := new(Change)
	if n := testing.AllocsPerRun(100, func() { h.add(small) }); n != 0 {
		t.Errorf("adding a change makes %v allocations, want 0", n)
	}
}

// The unit of cost is the size of one index of the broker's topics, because indexes account for most of the memory.
func TestRegistrationIndexesItsTopicsOnce(t *testing.T) {
	const runs = 3
	b, x := newUncheckedFixture(t, Options{}), broker{
		cluster: "c", name: "a", addr: "@a", topics: topicRange(0, 1000), change: stateOf(1),
	}
	listed := b.mustRegister(x, "").Live.topics
	oneIndex := testing.AllocsPerRun(runs, func() { newIndex(listed) })
	topics := make(Topics, len(listed))
	for i, l := range listed {
		topics[i] = *l
	}
	for name, x := range map[string]struct {
		broker
		indexes float64
	}{
		"a new broker": {broker: broker{cluster: "c", name: "b", addr: "@b"}, indexes: 2}, // its own and the global index
		"a refusal":    {broker: broker{cluster: "c", name: "a", addr: "@b"}},
	} {
		n := testing.AllocsPerRun(runs, func() { b.WouldRegister(Registration{MemberInfo: x.info(), Topics: topics}) })
		if n/oneIndex > x.indexes+0.25 {
			t.Errorf("%s allocates as often as %.1f indexes, want %v", name, n/oneIndex, x.indexes)
		}
	}
}

// TestUnchangedListCostsAComparison counts the allocations of a repeated registration with
// many topics.
func TestUnchangedListCostsAComparison(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: topicRange(0, 2000)}
	b.mustRegister(x, "")
	reg := Registration{MemberInfo: x.info()}
	allocs := func() float64 {
		return testing.AllocsPerRun(10, func() {
			reg.Topics = Topics{}
			for i := range b.Snapshot().Live("c", "@a").topics {
				l := b.Snapshot().Live("c", "@a").topics[i]
				reg.Topics.Add(l.Name, l.Config)
			}
			if res, err := b.Register(reg, nil, Cause{}); err != nil || res.Changed {
				t.Errorf("Register = %+v, %v, want no change", res, err)
			}
		})
	}
	if n := allocs(); n > 40 {
		t.Errorf("an unchanged list of 2,000 topics makes %v allocations, want at most 40", n)
	}
	b.WipeWritePerm("a", Cause{})
	b.mustRegister(x, "")
	if n := allocs(); n > 40 {
		t.Errorf("an unchanged list of 2,000 wiped topics makes %v allocations, want at most 40", n)
	}
}
