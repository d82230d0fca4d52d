package mirror_test

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const distantTopics = 600

// serveDistant returns a Java server with two masters, whose routes take a minute if each needs a round trip.
func serveDistant(t *testing.T) *nameServer {
	x := serve(t)
	x.java, x.distance = true, 100*time.Millisecond
	register(t, "a/0", registry.ActingOff, numberedTopics(distantTopics), x)
	register(t, "b/0", registry.ActingOff, system, x)
	return x
}

func TestDistantServerIsReadInBatchesWhileSomebodyWaits(t *testing.T) {
	for name, change := range map[string]func(*bed, *nameServer){
		"a master registers": func(b *bed, x *nameServer) { register(b.t, "c/0", registry.ActingOff, system+"T0:4:6", x) },
		"the console changes a topic": func(b *bed, x *nameServer) {
			register(b.t, "b/0", registry.ActingOff, system+"New:4:6", x)
			b.Refresh()
		},
	} {
		for when, rest := range map[string]time.Duration{"at rest": 0, "during a reading": 40 * time.Second} {
			t.Run(name+" "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					x := serveDistant(t)
					b := start(t, x)
					b.expect(x.Registry)
					b.wait(rest)
					change(b, x)
					b.wait(10 * time.Second)
					b.expect(x.Registry)
				})
			})
		}
	}
}

func TestDistantServerIsRarelyReadAtRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := serveDistant(t)
		b := start(t, x)
		x.requests(wire.GetRouteInfoByTopic)
		b.wait(4 * time.Minute)
		if readings := x.requests(wire.GetRouteInfoByTopic) / distantTopics; readings != 1 {
			t.Errorf("got %d readings, want 1", readings)
		}
	})
}

func TestBatchesKeepTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, began := serve(t), time.Now()
		register(t, "a/0", registry.ActingOff, numberedTopics(200), x)
		start(t, x).expect(x.Registry)
		if lookups, took := x.requests(wire.GetRouteInfoByTopic), time.Since(began); took < time.Duration(lookups)*time.Second/2000 {
			t.Errorf("got %d lookups in %s, want at most 2,000 a second", lookups, took)
		}
	})
}

// BenchmarkDistance measures how long the first reading of 2,000 topics takes for several round-trip times.
func BenchmarkDistance(b *testing.B) {
	for _, distance := range []time.Duration{2 * time.Millisecond, 40 * time.Millisecond, 150 * time.Millisecond} {
		b.Run(distance.String(), func(b *testing.B) {
			x := serve(b)
			x.java, x.distance = true, distance
			register(b, "a/0", registry.ActingOff, numberedTopics(2000), x)
			for b.Loop() {
				m := startEvery(b, time.Hour, x)
				m.expect(x.Registry)
				m.stop()
			}
		})
	}
}
