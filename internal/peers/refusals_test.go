package peers_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const lastingDifferences = "topic Here only-here\ntopic There only-there\nroute A broker-a value\nkv ns k value"

// differingPair is a node that compares itself with its peer b:1, which has lastingDifferences.
type differingPair struct {
	*nodeSet
	watcher *peers.Watcher
}

// newDifferingPair returns before the first comparison that could find the differences.
func newDifferingPair(t *testing.T, java bool) differingPair {
	s := newSet(t, "a:1", "b:1")
	s.nodes["b:1"].java = java
	s.register(brokerA, "a:1", "b:1")
	w := s.watch("a:1", nil)
	time.Sleep(interval / 2)
	s.register(broker{name: brokerA.name, addr: brokerA.addr, topics: []string{"A", "Both", "Here"}}, "a:1")
	s.register(broker{name: brokerA.name, addr: brokerA.addr, topics: []string{"A:8", "Both", "There"}}, "b:1")
	s.putKV("a:1", "ns", "k", "1")
	s.putKV("b:1", "ns", "k", "2")
	return differingPair{nodeSet: s, watcher: w}
}

// compareWithFailure runs a comparison whose nth response has a code and an unreadable body. It reports whether
// there were that many requests.
func (p differingPair) compareWithFailure(t *testing.T, n int32, code wire.ResponseCode) bool {
	var count atomic.Int32
	peer := p.nodes["b:1"]
	peer.alterResponses(func(req, resp *wire.Command) {
		if count.Add(1) == n {
			*resp = *wire.Response(code, req.Opaque)
			resp.Body = []byte("?")
		}
	})
	defer peer.stopRefusing()
	if err := p.watcher.CompareNow(t.Context(), "b:1"); err != nil {
		t.Fatal(err)
	}
	return count.Load() >= n
}

func (n *node) stopRefusing() { n.change(func(n *node) { n.fakeServer = nil }) }

func (p differingPair) wantDifferences(t *testing.T, when, want string) {
	t.Helper()
	if got := confirmedDifferences(t, p.watcher, "b:1"); got != want {
		t.Errorf("%s: found %q, want %q", when, got, want)
	}
}

func TestEachRequestOfAComparisonFailsOnce(t *testing.T) {
	t.Parallel()
	for _, java := range []bool{false, true} {
		for _, code := range []wire.ResponseCode{wire.SystemBusy, wire.SystemError, wire.Success} {
			for n, hasFailed := int32(1), true; hasFailed; n++ {
				synctest.Test(t, func(t *testing.T) {
					failure := fmt.Sprintf("java=%v, code %d for request %d", java, code, n)
					p := newDifferingPair(t, java)
					hasFailed = p.compareWithFailure(t, n, code)
					time.Sleep(2*interval + time.Second)
					p.wantDifferences(t, failure+" of the first comparison", lastingDifferences)

					p.compareWithFailure(t, n, code)
					p.wantDifferences(t, failure+" of a later comparison", lastingDifferences)
				})
			}
		}
	}
}

func TestRepairShowsDespiteALastingRefusal(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		request wire.RequestCode
		code    wire.ResponseCode
		remains string
	}{
		"no topic list":   {request: wire.GetAllTopicListFromNamesrv, code: wire.SystemError},
		"keys are denied": {request: wire.GetKVListByNamespace, code: wire.NoPermission},
		"routes denied":   {request: wire.GetRouteInfoByTopic, code: wire.NoPermission},
		"busy for keys":   {request: wire.GetKVListByNamespace, code: wire.SystemBusy, remains: "kv ns k value"},
		"busy for routes": {request: wire.GetRouteInfoByTopic, code: wire.SystemBusy, remains: "route A broker-a value"},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newDifferingPair(t, true)
			time.Sleep(2 * interval)
			p.nodes["b:1"].refuse(c.request, c.code)
			p.register(brokerA, "a:1", "b:1")
			p.putKV("b:1", "ns", "k", "1")
			time.Sleep(maxComparisonGap)
			p.wantDifferences(t, name, c.remains)
			p.nodes["b:1"].stopRefusing()
			time.Sleep(maxComparisonGap)
			p.wantDifferences(t, name+", afterwards", "")
		})
	}
}

func TestRefusedTopicListCausesNoFurtherLookups(t *testing.T) {
	t.Parallel()
	for refusedAfter, differingTopics := range map[time.Duration]int{0: 2, 2 * interval: 3} {
		synctest.Test(t, func(t *testing.T) {
			p := newDifferingPair(t, false)
			peer := p.nodes["b:1"]
			time.Sleep(refusedAfter)
			peer.refuse(wire.GetAllTopicListFromNamesrv, wire.SystemBusy)
			time.Sleep(2*interval - refusedAfter)
			peer.takeRequestCount(wire.GetRouteInfoByTopic)
			time.Sleep(interval)
			if n := peer.takeRequestCount(wire.GetRouteInfoByTopic); n != differingTopics {
				t.Errorf("refused after %s: %d lookups, want %d", refusedAfter, n, differingTopics)
			}
		})
	}
}

func TestPartialWipeLastsWhileAPeerIsBusy(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		s.register(brokerA, all...)
		w, peer := s.watch("a:1", nil), s.nodes["b:1"]
		go w.WatchWipes(t.Context())
		peer.reg.WipeWritePerm(brokerA.name, registry.Cause{})
		time.Sleep(interval)
		for _, request := range []wire.RequestCode{wire.GetBrokerClusterInfo, wire.GetRouteInfoByTopic} {
			peer.refuse(request, wire.SystemBusy)
			time.Sleep(interval)
			if got := w.PartialWipes(); len(got) != 1 || !slices.Equal(got[0].Wiped, []string{"b:1"}) {
				t.Errorf("busy for request %d: the partial wipes are %q, want one on b:1", request, got)
			}
		}
		peer.change(func(n *node) { n.down = true })
		time.Sleep(interval)
		if got := w.PartialWipes(); len(got) > 0 {
			t.Errorf("with the peer down, the partial wipes are %q, want none", got)
		}
	})
}
