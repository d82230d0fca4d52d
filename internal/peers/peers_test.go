package peers_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/internal/peers"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	interval = 30 * time.Second // the default
	recheck  = 10 * time.Second
	// maxComparisonGap is the longest time between two comparisons.
	maxComparisonGap = interval + 10*time.Second
)

var (
	brokerA = broker{name: "broker-a", addr: "10.0.0.1:10911", topics: []string{"A", "Both"}}
	brokerB = broker{name: "broker-b", addr: "10.0.0.2:10911", topics: []string{"B", "Both"}}
)

func TestEqualNodes(t *testing.T) {
	t.Parallel()
	for _, java := range []bool{false, true} {
		t.Run(fmt.Sprintf("java=%v", java), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newSet(t, "a:1", "b:1", "c:1")
				s.nodes["b:1"].java = java
				s.register(brokerA, "a:1", "b:1", "c:1")
				s.register(brokerB, "c:1", "b:1", "a:1")
				w := s.watch("a:1", nil)
				time.Sleep(time.Second)
				s.nodes["b:1"].takeRequestCount(wire.GetBrokerClusterInfo) // discard the requests made at startup
				s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic)
				time.Sleep(10 * interval)
				for _, st := range w.List() {
					if st.State != peers.Reachable || st.Differences != 0 || st.Pending != 0 || st.BrokerCount != 2 || st.MemberCount != 2 || *st.TopicCount != 3 || st.LastError != "" {
						t.Errorf("got %+v, want reachable with 2 brokers, 2 members, 3 topics, and no differences or error", st)
					}
					if age := time.Since(st.CheckedAt.Time); age > maxComparisonGap {
						t.Errorf("%s was compared %s ago, want at most %s", st.Peer, age, maxComparisonGap)
					}
				}
				if got := peerEvents(s.nodes["a:1"].reg); len(got) > 0 {
					t.Errorf("events of equal nodes: %s, want none", got)
				}
				// Two Fingerposts with equal digests do not request topics or routes.
				b, c := s.nodes["b:1"], s.nodes["c:1"]
				if n := c.takeRequestCount(wire.GetRouteInfoByTopic) + c.takeRequestCount(wire.GetAllTopicListFromNamesrv); n > 0 {
					t.Errorf("%d topics and routes were asked for, want 0", n)
				}
				comparisons := b.takeRequestCount(wire.GetBrokerClusterInfo)
				if routes := b.takeRequestCount(wire.GetRouteInfoByTopic); java && routes != 3*comparisons || !java && routes != 0 {
					t.Errorf("%d routes in %d comparisons, want 3 per comparison with Java, otherwise 0", routes, comparisons)
				}
			})
		})
	}
}

// TestMissingRegistration has a broker that registered with only one of two servers.
func TestMissingRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.register(brokerA, "a:1", "b:1")
		w := s.watch("a:1", nil)
		time.Sleep(interval)
		s.register(brokerB, "a:1")
		time.Sleep(2 * interval)
		// The missing broker's topics are not reported separately.
		if got, want := confirmedDifferences(t, w, "b:1"), "broker broker-b only-here"; got != want {
			t.Errorf("found %q, want %q", got, want)
		}
		r := w.Report("b:1")
		if d := r.Items[0]; time.Since(d.Since.Time) > 2*interval || cmp.Diff(d.Here, map[string]any{
			"clusterName": "c", "zoneName": "", "enableActingMaster": false, "brokerAddrs": []string{"10.0.0.2:10911"},
		}) != "" || d.There != nil || r.ByKind[peers.KindBrokerSet] != 1 {
			t.Errorf("got %+v, want one recent difference with broker-b's properties in Here only", r)
		}
		s.register(brokerB, "b:1")
		time.Sleep(maxComparisonGap + time.Second)
		if got := confirmedDifferences(t, w, "b:1"); got != "" {
			t.Errorf("still found %q, want no differences", got)
		}
		if d := cmp.Diff([]string{"b:1 diverged 0→1 broker broker-b is only on this server", "b:1 converged 1→0 "}, peerEvents(s.nodes["a:1"].reg)); d != "" {
			t.Errorf("events (-want +got):\n%s", d)
		}
	})
}

// TestKinds creates a difference of each kind and compares the servers in both directions.
func TestKinds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		differ      func(s *nodeSet)
		here, there string // what a:1 and b:1 find
	}{
		"member": {
			differ: func(s *nodeSet) { s.register(broker{name: "broker-a", id: 1, addr: "10.0.0.9:1"}, "a:1") },
			here:   "member broker-a 1 only-here", there: "member broker-a 1 only-there",
		},
		"address": {
			differ: func(s *nodeSet) {
				s.register(broker{name: "broker-a", id: 1, addr: "10.0.0.8:1"}, "a:1")
				s.register(broker{name: "broker-a", id: 1, addr: "10.0.0.9:1"}, "b:1")
			},
			here: "member broker-a 1 value", there: "member broker-a 1 value",
		},
		"cluster": {
			differ: func(s *nodeSet) {
				s.register(broker{name: "broker-c", addr: "10.0.0.3:1", topics: []string{"C", "D"}}, "a:1")
				s.register(broker{name: "broker-c", addr: "10.0.0.3:1", topics: []string{"C", "D"}, cluster: "other"}, "b:1")
			},
			here: "broker broker-c value", there: "broker broker-c value",
		},
		"topic": {
			differ: func(s *nodeSet) {
				b := brokerA
				b.topics = append([]string{"New"}, b.topics...)
				s.register(b, "a:1")
			},
			here: "topic New only-here", there: "topic New only-there",
		},
		"topic of a broker that both have and of one that only one has": {
			differ: func(s *nodeSet) {
				b := brokerA
				b.topics = append([]string{"New"}, b.topics...)
				s.register(b, "a:1")
				s.register(broker{name: "broker-c", addr: "10.0.0.3:1", topics: []string{"C", "New", "Both"}}, "a:1")
			},
			here:  "broker broker-c only-here\ntopic New only-here",
			there: "broker broker-c only-there\ntopic New only-there",
		},
		"route": {
			differ: func(s *nodeSet) {
				b := brokerA
				b.topics = []string{"A:8", "Both"}
				s.register(b, "a:1")
			},
			here: "route A broker-a value", there: "route A broker-a value",
		},
		"part of a route": {
			differ: func(s *nodeSet) {
				b := brokerB
				b.topics = append([]string{"A"}, b.topics...)
				s.register(b, "a:1")
			},
			here: "route A broker-b only-here", there: "route A broker-b only-there",
		},
		"wipe": {
			differ: func(s *nodeSet) { s.nodes["b:1"].reg.WipeWritePerm("broker-b", registry.Cause{}) },
			here:   "route B broker-b value\nroute Both broker-b value", there: "route B broker-b value\nroute Both broker-b value",
		},
		"order configuration": {
			differ: func(s *nodeSet) { s.putKV("a:1", registry.OrderNamespace, "A", "broker-a:4") },
			here:   "kv ORDER_TOPIC_CONFIG A only-here", there: "kv ORDER_TOPIC_CONFIG A only-there",
		},
		"key": {
			differ: func(s *nodeSet) { s.putKV("a:1", "ns", "k", "1"); s.putKV("b:1", "ns", "k", "2") },
			here:   "kv ns k value", there: "kv ns k value",
		},
		"key that only the other can name": {
			differ: func(s *nodeSet) { s.putKV("b:1", "ns", "k", "2") },
			here:   "", there: "kv ns k only-here",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, java := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) {
					s := newSet(t, "a:1", "b:1")
					s.nodes["b:1"].java = java
					s.register(brokerA, "a:1", "b:1")
					s.register(brokerB, "a:1", "b:1")
					here, there := s.watch("a:1", nil), s.watch("b:1", nil)
					time.Sleep(interval)
					c.differ(s)
					time.Sleep(2 * interval)
					if got := confirmedDifferences(t, here, "b:1"); got != c.here {
						t.Errorf("java=%v: here %q, want %q", java, got, c.here)
					}
					if got := confirmedDifferences(t, there, "a:1"); got != c.there {
						t.Errorf("java=%v: there %q, want %q", java, got, c.there)
					}
				})
			}
		})
	}
}

// TestPassingDifference checks that a difference which disappears again is never confirmed.
func TestPassingDifference(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.register(brokerA, "a:1", "b:1")
		w := s.watch("a:1", nil)
		synctest.Wait()
		s.register(brokerB, "a:1")
		time.Sleep(interval + recheck/2)
		if st := w.List()[0]; st.Pending != 1 || st.Differences != 0 {
			t.Errorf("after one comparison: %+v, want 1 pending difference and none confirmed", st)
		}
		s.register(brokerB, "b:1")
		time.Sleep(5 * interval)
		if got := peerEvents(s.nodes["a:1"].reg); len(got) > 0 || w.List()[0].Pending != 0 {
			t.Errorf("events %q, peer %+v, want no events and no pending differences", got, w.List()[0])
		}
	})
}

// The peer has more topics than the rate limit allows to be looked up in one second.
func TestBoundedRate(t *testing.T) {
	nstest.Slow(t, "compares 5,000 topics")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.nodes["b:1"].java = true
		b := brokerA
		for i := range 5000 {
			b.topics = append(b.topics, fmt.Sprintf("T%04d", i))
		}
		s.register(b, "a:1", "b:1")
		s.watch("a:1", nil)
		for range 3 {
			time.Sleep(time.Second)
			if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n < 1000 || n > 2001 {
				t.Errorf("%d routes in a second, want 1000 to 2001", n)
			}
		}
	})
}

// The peer lacks more topics than a report can hold.
func TestTruncated(t *testing.T) {
	nstest.Slow(t, "compares 11,000 topics")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSet(t, "a:1", "b:1")
		s.register(brokerA, "a:1", "b:1")
		b := brokerA
		for i := range 11_000 {
			b.topics = append(b.topics, fmt.Sprintf("T%05d", i))
		}
		s.register(b, "a:1")
		w := s.watch("a:1", nil)
		time.Sleep(2 * interval)
		r := w.Report("b:1")
		if len(r.Items) != 10_000 || r.ByKind[peers.KindTopic] != 10_000 || !strings.Contains(strings.Join(r.Notes, " "), peers.NoteTruncated) {
			t.Errorf("%d items, %+v, want 10000 topic differences and NoteTruncated", len(r.Items), r.Peer)
		}
		if got := peerEvents(s.nodes["a:1"].reg); len(got) != 1 || !strings.HasSuffix(got[0], "topic T00004 is only on this server; and 9995 more") {
			t.Errorf("events %q, want one that names 5 topics and counts 9995 more", got)
		}
		s.register(b, "b:1")
		time.Sleep(maxComparisonGap + time.Second)
		if got := confirmedDifferences(t, w, "b:1"); got != "" {
			t.Errorf("differences start with %.100q, want none", got)
		}
	})
}
