package api

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func numberedTopics(prefix string, count int) (topics []string) {
	for i := range count {
		topics = append(topics, fmt.Sprint(prefix, i))
	}
	return topics
}

func TestFollowSharesPolls(t *testing.T) {
	for polls, topics := range map[int][]string{
		0: nil,
		1: numberedTopics("T", 200),
		2: numberedTopics("T", 201),
		3: numberedTopics(strings.Repeat("%", 100), 40),
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			route := c.Follow(t.Context(), Follow{Topics: topics})
			time.Sleep(time.Minute)
			expect(t, "requests in the first minute", c.state(0).requests, 13*polls)
			for _, topic := range topics {
				expect(t, topic, describe(route(topic)), "1")
			}
		})
	}
}

func TestNotifyMayReadAnyRoute(t *testing.T) {
	for _, state := range []fault{healthy, dead, notReady} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			c.changeAll(func(s *fakeState) { s.fault = state })
			topics := numberedTopics("T", maxPollTopics+1)
			assigned, calls := make(chan struct{}), make(chan string, len(topics))
			var route func(string) (*TopicRoute, error)
			route = c.Follow(t.Context(), Follow{Topics: topics, Notify: func(topic string, _ *TopicRoute, _ error) {
				<-assigned
				for _, other := range topics {
					_, _ = route(other)
				}
				calls <- topic
			}})
			close(assigned)
			time.Sleep(2 * nodeTimeout)
			expect(t, string(state), len(calls), len(topics))
		})
	}
}

func TestFollowNeedsNoMoreThanSingleLookupsDo(t *testing.T) {
	for name, restrict := range map[string]func(*fakeCluster){
		"release 0.2.0": func(c *fakeCluster) { c.fail(0, refusesWait) },
		"small MaxBody": func(c *fakeCluster) { c.clients[0].opts.MaxBody = 500 },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			restrict(c)
			route := c.Follow(t.Context(), Follow{Topics: numberedTopics("T", 10)})
			expect(t, name, describe(route("T9")), "1")
			c.changeAll(func(s *fakeState) { s.queues = 2 })
			time.Sleep(2 * time.Second)
			expect(t, name, describe(route("T9")), "2")
			expect(t, name+": requests to the next node", c.state(1).requests, 0)
		})
	}
}
