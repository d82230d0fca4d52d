package registry

import (
	"fmt"
	"runtime"
	"testing"
)

// The dimensions of BenchmarkGrowth: the number of topics on ten brokers, and the number of
// brokers with ten thousand topics. Each topic is on three brokers.
var growthAxes = []struct {
	name            string
	topics, brokers []int
}{
	{"topics", []int{100, 1_000, 10_000, 100_000, 1_000_000}, []int{10}},
	{"brokers", []int{10_000}, []int{3, 10, 30, 100, 300, 1_000}},
}

// BenchmarkGrowth measures the same operations on registries of different sizes. The cost of a lookup, a registration
// and a broker's removal must not grow with the size. It also reports the memory in bytes for each topic on a broker.
// The broker that registers has a hundred topics and shares a tenth of them.
func BenchmarkGrowth(b *testing.B) {
	for _, axis := range growthAxes {
		for _, topics := range axis.topics {
			for _, brokers := range axis.brokers {
				n := topics
				if axis.name == "brokers" {
					n = brokers
				}
				b.Run(fmt.Sprintf("%s=%d", axis.name, n), func(b *testing.B) { newGrowthFixture(b, topics, brokers).measure(b) })
			}
		}
	}
}

// growthFixture is a registry of some size with one more broker, x, on which the operations run.
type growthFixture struct {
	*fixture
	names   [][]byte
	own     []string // the topics of x
	perPart float64  // bytes of memory
}

func newGrowthFixture(tb testing.TB, topics, brokers int) *growthFixture {
	before := heapInUse()
	g := &growthFixture{fixture: newUncheckedFixture(tb, Options{})}
	parts := 0
	for i := range brokers {
		name := fmt.Sprintf("broker-%d", i)
		st := Topics{}
		for k := range topics {
			if (i-k%brokers+brokers)%brokers < 3 {
				st.Add(fmt.Sprintf("Topic-number-%d", k), TopicConfig{QueueSpec: QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 6}})
				parts++
			}
		}
		if _, err := g.Register(Registration{MemberInfo: growthInfo(name, 1), Topics: st}, g.conn(name), Cause{}); err != nil {
			tb.Fatal(err)
		}
	}
	g.history = history{} // not measured: the history has its own size limit
	g.perPart = float64(heapInUse()-before) / float64(parts)
	for k := range topics {
		g.names = append(g.names, fmt.Appendf(nil, "Topic-number-%d", k))
		if _, err := g.Snapshot().Route(g.names[k]); err != nil {
			tb.Fatal(err)
		}
	}
	for k := range 100 {
		name := fmt.Sprintf("Own-topic-%d", k)
		if k%10 == 0 {
			name = fmt.Sprintf("Topic-number-%d", k)
		}
		g.own = append(g.own, name)
	}
	g.register(1)
	return g
}

func growthInfo(name string, version int64) MemberInfo {
	return MemberInfo{
		Cluster: "c", Addr: "@" + name, Name: name, Timeout: DefaultTimeout,
		Version: DataVersion{Counter: version},
	}
}

func heapInUse() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // frees what finalizers and pools released in the first collection
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// register registers the broker x; the version decides the queues of one of its topics.
func (g *growthFixture) register(version int64) {
	st := Topics{}
	for k, topic := range g.own {
		c := TopicConfig{QueueSpec: QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}}
		if k == 7 {
			c.ReadQueues = int32(1 + version%2)
		}
		st.Add(topic, c)
	}
	reg := Registration{MemberInfo: growthInfo("x", version), Topics: st, Print: Fingerprint{Len: 1}}
	if _, err := g.Register(reg, g.conn("x"), Cause{}); err != nil {
		g.Fatal(err)
	}
}

func (g *growthFixture) measure(b *testing.B) {
	version := int64(1)
	op := func(name string, f func(*testing.B)) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			f(b)
		})
	}
	op("lookup", func(b *testing.B) {
		for i := 0; b.Loop(); i += 7919 {
			if _, err := g.Snapshot().Route(g.names[i%len(g.names)]); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(g.perPart, "B/part")
	})
	op("unchanged", func(b *testing.B) {
		h := g.conn("x")
		for b.Loop() {
			if _, ok := g.Reaffirm("c", "@x", Fingerprint{Len: 1}, h); !ok {
				b.Fatal("Reaffirm failed, want it to recognize the repeat")
			}
		}
	})
	op("changed", func(b *testing.B) {
		for b.Loop() {
			version++
			g.register(version)
		}
	})
	op("lost", func(b *testing.B) {
		for b.Loop() {
			g.Release(g.conn("x"), Cause{})
			b.StopTimer()
			g.register(1)
			b.StartTimer()
		}
	})
}

// BenchmarkSubscribers measures a change with different numbers of subscriptions. The writer sends the change to each
// subscription without waiting.
func BenchmarkSubscribers(b *testing.B) {
	for _, n := range []int{1, 10, 100, 1_000, 10_000} {
		b.Run(fmt.Sprintf("subscribers=%d", n), func(b *testing.B) {
			g := newGrowthFixture(b, 1_000, 10)
			subs := make([]*Subscription, n)
			for i := range subs {
				_, subs[i] = g.Subscribe(64)
			}
			b.ReportAllocs()
			version := int64(1)
			for b.Loop() {
				version++
				g.register(version)
				b.StopTimer()
				for _, s := range subs {
					<-s.C
				}
				b.StartTimer()
			}
		})
	}
}

// TestCostsDoNotGrowWithTheRegistry compares the allocations of the same operations on a small
// and on a large registry. Changes copy paths of the index, which grow with the logarithm of
// the size, and must not copy anything proportional to the size.
func TestCostsDoNotGrowWithTheRegistry(t *testing.T) {
	if testing.Short() {
		t.Skip("it registers 30,000 topics")
	}
	small, large := newGrowthFixture(t, 1_000, 10), newGrowthFixture(t, 30_000, 10)
	for _, c := range []struct {
		name string
		do   func(g *growthFixture, i int)
	}{
		{"a changed topic", func(g *growthFixture, i int) { g.register(int64(i + 2)) }},
		{"a lost broker that comes again", func(g *growthFixture, _ int) {
			g.Release(g.conn("x"), Cause{})
			g.register(1)
		}},
	} {
		a, b := allocatedBytes(small, c.do), allocatedBytes(large, c.do)
		t.Logf("%s: %d bytes with 1,000 topics, %d with 30,000", c.name, a, b)
		// Allow for one more index level (up to 64 entries on the path of each of a hundred topics), plus 50% for the
		// allocator's size classes.
		if b > a*5/2 {
			t.Errorf("%s takes %d bytes with 30,000 topics and %d with 1,000, want at most 2.5 times as many", c.name, b, a)
		}
	}
}

// allocatedBytes returns the number of bytes that one round of do allocates.
func allocatedBytes(g *growthFixture, do func(*growthFixture, int)) uint64 {
	const rounds = 20
	do(g, 0)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range rounds {
		do(g, i+1)
	}
	runtime.ReadMemStats(&after)
	return (after.TotalAlloc - before.TotalAlloc) / rounds
}
