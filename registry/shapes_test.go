package registry

import (
	"fmt"
	"math"
	"runtime"
	"testing"
	"weak"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

func configOf(topic wire.TopicConfig) TopicConfig {
	attributes := make(map[string]string)
	for _, field := range topic.Attributes {
		attributes[field.Name] = field.Value
	}
	return TopicConfig{
		QueueSpec:  QueueSpec{ReadQueues: topic.ReadQueues, WriteQueues: topic.WriteQueues, Perm: topic.Perm},
		Attributes: FormatAttributes(attributes),
	}
}

// mastersOf returns the registrations of a generated cluster, for the sets b0, b1 and so on.
func mastersOf(spec clustergen.Spec) (masters []Registration) {
	for set, topics := range spec.Generate().Sets {
		master := Registration{MemberInfo: growthInfo(fmt.Sprint("b", set), 1)}
		for _, topic := range topics {
			master.Topics.Add(topic.Name, configOf(topic))
		}
		masters = append(masters, master)
	}
	return masters
}

func (b *fixture) registerAll(members ...Registration) {
	for _, member := range members {
		if _, err := b.Register(member, b.conn(member.Name), Cause{}); err != nil {
			b.Fatal(err)
		}
	}
}

func newShapedFixture(t *testing.T, shape clustergen.Shape) *fixture {
	b := newFixture(t)
	b.registerAll(mastersOf(clustergen.Spec{Shape: shape, Sets: 16, TopicsPerSet: 150, Seed: testenv.Seed(1)})...)
	b.ForceWritePerm("b0", Cause{}) // so that a wipe changes all its topics
	return b
}

func (b *fixture) lookUpAll() {
	for topic := range b.Snapshot().Topics() {
		b.Snapshot().RouteOf(topic)
	}
}

func (b *fixture) cachedRouteCount() int {
	routes := make(map[*Route]bool)
	for topic := range b.Snapshot().Topics() {
		routes[topic.layout.route.Load()] = true
	}
	delete(routes, nil)
	return len(routes)
}

func TestRouteCacheKeepsToItsLimit(t *testing.T) {
	const routeBytes = 8 * cachedBytesPerBrokerSet
	b := newShapedFixture(t, clustergen.Random)
	const overflow = 3
	b.routeOverflow.maxBytes = overflow * routeBytes
	wantCached := func(when string, want int) {
		t.Helper()
		if b.lookUpAll(); b.cachedRouteCount() != want {
			t.Errorf("%s: %d routes are cached, want %d", when, b.cachedRouteCount(), want)
		}
	}
	layouts := make(map[LayoutID]bool)
	for topic := range b.Snapshot().Topics() {
		layouts[topic.LayoutID()] = true
	}
	wantCached("without a limit", len(layouts))
	b.LimitRouteCache(10*routeBytes, 0)
	wantCached("after freeing ten", len(layouts)-10+overflow)
	b.LimitRouteCache(math.MaxInt64, 20*routeBytes)
	wantCached("with room for twenty", 20+overflow)
	b.mustRegister(broker{cluster: "c", name: "b0", addr: "@slave", id: 1}, "")
	wantCached("after all routes became outdated", 20+overflow)
	b.LimitRouteCache(0, math.MaxInt64)
	wantCached("with room again", len(layouts))
}

func TestReadersShareARouteThatFindsNoRoom(t *testing.T) {
	b := newShapedFixture(t, clustergen.Random)
	b.LimitRouteCache(math.MaxInt64, 0)
	s := b.Snapshot()
	topic := s.Topic(s.TopicNames()[0])
	first := s.RouteOf(topic)
	b.lookUpAll()
	if s.RouteOf(topic) != first {
		t.Error("the route was built again for its second reader")
	}
}

func TestChangeListsEqualChangesTogether(t *testing.T) {
	b := newShapedFixture(t, clustergen.Random)
	topicCount, _ := b.WipeWritePerm("b0", Cause{})
	changes := b.lastChange().Topics
	const queueCounts = 5 // generated topics have 1, 4, 8, 16 or 32 queues
	listed := 0
	for _, change := range changes {
		listed += len(change.Topics)
	}
	if len(changes) > queueCounts || listed != topicCount {
		t.Errorf("the wipe has %d topics in %d lists, want %d in one list for each queue count", listed, len(changes), topicCount)
	}
}

func TestHistoryCountsSpareCapacity(t *testing.T) {
	change := Change{Topics: []*TopicChange{{Topics: make([]string, 1, 1000)}}}
	if size := change.estimateSize(); size < 16_000 {
		t.Errorf("room for 1,000 names counts as %d bytes, want at least 16,000", size)
	}
}

func TestHistoryKeepsLittleSpareCapacity(t *testing.T) {
	for _, kindCount := range []int{1, 10} {
		b, master := newFixture(t), Registration{MemberInfo: growthInfo("b0", 1)}
		for i := range 1000 {
			master.Topics.Add(fmt.Sprint("T", i), configOf(wire.TopicConfig{ReadQueues: int32(1 + i%kindCount)}))
		}
		b.registerAll(master)
		capacity := 0
		for _, entry := range b.lastChange().Topics {
			capacity += cap(entry.Topics)
		}
		if capacity < 1000 || capacity > 1250 {
			t.Errorf("1,000 topics of %d kinds have room for %d, want at most a quarter more", kindCount, capacity)
		}
	}
}

func TestReplacedLayoutsAreFreed(t *testing.T) {
	for _, shape := range clustergen.Shapes {
		b := newShapedFixture(t, shape)
		var replaced []weak.Pointer[queueLayout]
		for topic := range b.Snapshot().BrokerTopics("b0") {
			replaced = append(replaced, weak.Make(topic.layout))
		}
		b.WipeWritePerm("b0", Cause{})
		runtime.GC()
		for _, layout := range replaced {
			if layout.Value() != nil {
				t.Fatalf("%s: a layout that no topic uses is kept alive", shape)
			}
		}
	}
}

func TestOldSnapshotKeepsNoReplacedRoutes(t *testing.T) {
	b := newShapedFixture(t, clustergen.Random)
	b.lookUpAll()
	old := b.Snapshot()
	b.WipeWritePerm("b0", Cause{})
	for topic := range old.Topics() {
		isCached, isReplaced := topic.layout.route.Load() != nil, old.InRoute(topic, "b0")
		if isCached == isReplaced {
			t.Fatalf("the route of %s is replaced: %v, and cached: %v", topic.Name, isReplaced, isCached)
		}
	}
}

func TestRemovingManySetsKeepsNoIntermediateLayouts(t *testing.T) {
	b := newShapedFixture(t, clustergen.Even)
	s, d := b.Snapshot(), b.newDraft(Cause{})
	d.dropGroup(s.Group("b0"))
	intermediate := weak.Make(d.next.Topic(s.TopicNames()[0]).layout)
	d.dropGroup(s.Group("b1"))
	d.dropGroup(s.Group("b2"))
	if runtime.GC(); intermediate.Value() != nil {
		t.Error("the transaction keeps the layout from its first removal")
	}
	runtime.KeepAlive(d)
}

// BenchmarkShapes restarts one of 50 masters with 3,000 topics. It also reports the memory for each topic on a set,
// with the history and the routes.
func BenchmarkShapes(b *testing.B) {
	for _, shape := range clustergen.Shapes {
		b.Run(string(shape), func(b *testing.B) {
			masters := mastersOf(clustergen.Spec{Shape: shape, Sets: 50, TopicsPerSet: 3000})
			f, before := newUncheckedFixture(b, Options{}), heapInUse()
			f.registerAll(masters...)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				master := masters[i%len(masters)]
				f.Release(f.conn(master.Name), Cause{})
				f.registerAll(master)
			}
			f.lookUpAll()
			used, parts := heapInUse()-before, 0
			for _, master := range masters {
				parts += f.Snapshot().BrokerTopicCount(master.Name)
			}
			b.ReportMetric(float64(used)/float64(parts), "B/part")
		})
	}
}
