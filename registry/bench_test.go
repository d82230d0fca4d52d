package registry

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/internal/testing/clustergen"
)

// sizes are the numbers of topics of a normal and of a very large broker.
var sizes = []int{2_000, 50_000}

// benchFixture is a registry in which five brokers have the same topics.
type benchFixture struct {
	*fixture
	names   []string
	configs []TopicConfig
	wire    [][]byte // the topic names as bytes, as they arrive in requests
}

func newBenchFixture(b *testing.B, topics int) *benchFixture {
	f := &benchFixture{fixture: newUncheckedFixture(b, Options{})}
	cluster := clustergen.Spec{Shape: clustergen.Even, Sets: 1, TopicsPerSet: topics}.Generate()
	for _, topic := range cluster.Sets[0] {
		f.names = append(f.names, topic.Name)
		f.configs = append(f.configs, configOf(topic))
		f.wire = append(f.wire, []byte(topic.Name))
	}
	for i := range 5 {
		f.register(fmt.Sprint("b", i), 1, 8)
	}
	return f
}

// register registers all topics of a broker; queues is the number of queues of one of them.
func (f *benchFixture) register(name string, version int64, queues int32) {
	st := Topics{}
	for i, topic := range f.names {
		c := f.configs[i]
		if i == len(f.names)/2 {
			c.ReadQueues = queues
		}
		st.Add(topic, c)
	}
	reg := Registration{MemberInfo: MemberInfo{
		Cluster: "c", Addr: "@" + name, Name: name, Timeout: DefaultTimeout,
		Version: DataVersion{Counter: version},
	}, Topics: st, Print: Fingerprint{Len: int(version)}}
	if _, err := f.Register(reg, f.conn(name), Cause{}); err != nil {
		f.Fatal(err)
	}
}

// forSizes runs a benchmark for each number of topics.
func forSizes(b *testing.B, f func(*testing.B, *benchFixture)) {
	for _, n := range sizes {
		b.Run(fmt.Sprintf("topics=%d", n), func(b *testing.B) {
			x := newBenchFixture(b, n)
			b.ReportAllocs()
			f(b, x)
		})
	}
}

// BenchmarkRouteHit looks up cached routes, for a different topic each time.
func BenchmarkRouteHit(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for i := 0; b.Loop(); i += 7919 {
			if _, err := f.Snapshot().Route(f.wire[i%len(f.wire)]); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkRouteHitSuspended is BenchmarkRouteHit while a broker is suspended.
func BenchmarkRouteHitSuspended(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		f.suspend("b1", 0)
		for i := 0; b.Loop(); i += 7919 {
			if _, err := f.Snapshot().Route(f.wire[i%len(f.wire)]); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkRouteMiss looks up unknown topics.
func BenchmarkRouteMiss(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for _, name := range f.wire {
			name[0] = '_'
		}
		for i := 0; b.Loop(); i += 7919 {
			if _, err := f.Snapshot().Route(f.wire[i%len(f.wire)]); err == nil {
				b.Fatal("an unknown topic has a route, want an error")
			}
		}
	})
}

// BenchmarkRegisterFirst registers an unknown broker with known topics.
func BenchmarkRegisterFirst(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for b.Loop() {
			f.register("new", 1, 8)
			b.StopTimer()
			f.Release(f.conn("new"), Cause{})
			b.StartTimer()
		}
	})
}

// BenchmarkRegisterUnchanged repeats a registration with an equal, newly decoded list.
func BenchmarkRegisterUnchanged(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for b.Loop() {
			f.register("b1", 1, 8)
		}
	})
}

// BenchmarkRegisterRecognised repeats a registration with the same bytes.
func BenchmarkRegisterRecognised(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		h := f.conn("b1")
		for b.Loop() {
			if _, ok := f.Reaffirm("c", "@b1", Fingerprint{Len: 1}, h); !ok {
				b.Fatal("Reaffirm failed, want it to recognize the repeat")
			}
		}
	})
}

// BenchmarkRegisterChanged registers a list with one changed topic and a new version.
func BenchmarkRegisterChanged(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for v := int64(2); b.Loop(); v++ {
			f.register("b1", v, int32(v%2+1))
		}
	})
}

// BenchmarkBrokerLost removes a broker whose connection was closed.
func BenchmarkBrokerLost(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for b.Loop() {
			b.StopTimer()
			f.register("new", 1, 8)
			b.StartTimer()
			f.Release(f.conn("new"), Cause{})
		}
	})
}

// BenchmarkLookupWhileBrokersComeAndGo looks up routes while a broker registers and leaves
// repeatedly. The slowest lookup is the pause that clients see. It needs two processors.
func BenchmarkLookupWhileBrokersComeAndGo(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		const coming, leaving, over = 0, 1, 2
		var phase atomic.Int32
		go func() {
			for range b.N {
				f.register("new", 1, 8)
				phase.Store(leaving)
				f.Release(f.conn("new"), Cause{})
				phase.Store(coming)
			}
			phase.Store(over)
		}()
		var longest [2]time.Duration
		for i := 0; ; i += 7919 {
			during := phase.Load()
			if during == over {
				break
			}
			begin := time.Now()
			if _, err := f.Snapshot().Route(f.wire[i%len(f.wire)]); err != nil {
				b.Fatal(err)
			}
			longest[during] = max(longest[during], time.Since(begin))
		}
		b.ReportMetric(longest[coming].Seconds()*1000, "ms-coming")
		b.ReportMetric(longest[leaving].Seconds()*1000, "ms-leaving")
	})
}

// BenchmarkHeartbeat renews a lease.
func BenchmarkHeartbeat(b *testing.B) {
	f := newBenchFixture(b, 10)
	h := f.conn("b1")
	b.ReportAllocs()
	for b.Loop() {
		if !f.Heartbeat("c", "@b1", "b1", h) {
			b.Fatal("Heartbeat failed, want it to find the member")
		}
	}
}

// BenchmarkDigest reads all topics, which happens at most once after each change.
func BenchmarkDigest(b *testing.B) {
	forSizes(b, func(b *testing.B, f *benchFixture) {
		for b.Loop() {
			s := *f.Snapshot()
			s.digest = new(topicsDigest)
			s.TopicsDigest()
		}
	})
}
