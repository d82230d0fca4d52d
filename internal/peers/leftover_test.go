package peers_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/remoting/wire"
)

func TestRoutesAreComparedAgainOnlyIfADigestChanges(t *testing.T) {
	inSet(t, func(t *testing.T, s *nodeSet) {
		var topics []string
		for i := range 50 {
			topics = append(topics, fmt.Sprint("Topic", i))
		}
		s.register(brokerA.withTopics(topics...), "a:1")
		s.register(brokerA.withTopics(append(topics, "Leftover")...), "b:1")
		w := s.watch("a:1", withPeers("b:1"))
		time.Sleep(warmUp)
		s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic)

		time.Sleep(w.Interval())
		synctest.Wait()
		if n := s.nodes["b:1"].takeRequestCount(wire.GetRouteInfoByTopic); n != 1 {
			t.Errorf("%d routes were fetched, want the one that differs", n)
		}
		if got := confirmedDifferences(t, w, "b:1"); got != "topic Leftover only-there" {
			t.Errorf("differences %q, want the leftover topic", got)
		}

		s.register(brokerA.withTopics(append(topics, "New")...), "a:1")
		time.Sleep(2 * maxComparisonGap)
		if got := confirmedDifferences(t, w, "b:1"); got != "topic Leftover only-there\ntopic New only-here" {
			t.Errorf("differences %q, want the new topic too", got)
		}
	})
}
