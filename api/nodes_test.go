package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// forEachOutage runs a test in simulated time for each way in which a node can be unavailable.
func forEachOutage(t *testing.T, test func(*testing.T, *fakeCluster, fault)) {
	t.Helper()
	for _, outage := range outages {
		t.Run(string(outage), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, newFakeCluster(t), outage) })
		})
	}
}

func (c *fakeCluster) readRoute(ctx context.Context, o Read) (*TopicRoute, error) {
	var route *TopicRoute
	err := c.Read(ctx, func(c *Client) (err error) {
		route, err = c.Route(ctx, "T", RouteOptions{Read: o})
		return err
	})
	if err != nil {
		return nil, err
	}
	return route, nil
}

func (c *fakeCluster) registrations() string {
	return fmt.Sprint(c.state(0).registered, c.state(1).registered, c.state(2).registered)
}

func TestNewNodesRefusesBadLists(t *testing.T) {
	for want, urls := range map[string][]string{
		"at least one": nil,
		"node 2 of 2":  {"http://a", "b:8876"},
		"given twice":  {"http://a", "http://a/"},
	} {
		if _, err := NewNodes(urls, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", urls, err, want)
		}
	}
}

func TestReadMovesOn(t *testing.T) {
	forEachOutage(t, func(t *testing.T, c *fakeCluster, outage fault) {
		c.fail(0, outage)
		began := time.Now()
		for range 3 {
			expect(t, "route", describe(c.readRoute(t.Context(), Read{})), "1")
		}
		expect(t, "in time", time.Since(began) < 6*time.Second, true)
		expect(t, "requests to the failed node", c.state(0).requests, 1)

		c.changeAll(func(s *fakeState) { s.fault = outage })
		_, err := c.readRoute(t.Context(), Read{})
		for _, node := range c.clients {
			expect(t, "the error names "+node.base, strings.Contains(err.Error(), node.base+": "), true)
		}
	})
}

func TestReadAcceptsAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		_, err := c.readRoute(t.Context(), Read{State: &State{ETag: `"1"`}, Wait: time.Minute})
		expect(t, "a long poll", errors.Is(err, ErrUnchanged), true)
		c.fail(0, wrongToken)
		_, err = c.readRoute(t.Context(), Read{})
		expect(t, "a refusal", hasCode(err, "unauthenticated"), true)
		expect(t, "requests to the next node", c.state(1).requests, 0)
	})
}

func TestReadWithShortDeadlinesGetsPastAPausedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.fail(0, paused)
		for _, want := range []string{"no answer", "1"} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			expect(t, "route", describe(c.readRoute(ctx, Read{})), want)
			cancel()
		}
	})
}

func TestKeepAliveReturnsByTheNextHeartbeat(t *testing.T) {
	forEachOutage(t, func(t *testing.T, c *fakeCluster, outage fault) {
		c.fail(0, outage) // the interval is not known from a response yet
		stop, result := keepAlive(t, c.KeepAlive, nil)
		for length := time.Second; length < time.Minute; length += 3100 * time.Millisecond {
			c.change(0, func(s *fakeState) { s.fault, s.registered = outage, false })
			time.Sleep(length)
			expect(t, "during the outage", c.registrations(), "false true true")
			c.fail(0, healthy)
			time.Sleep(fakeBeat + fakeBeat/10)
			expect(t, fmt.Sprint("after an outage of ", length), c.registrations(), "true true true")
		}
		c.fail(1, outage)
		stop()
		err := <-result
		expect(t, "at the end", c.registrations(), "false true false")
		if outage != proxyPage && outage != proxyJSON { // the response to a removal has no body that could reveal the proxy
			expect(t, "the error names the node", err != nil && strings.HasPrefix(err.Error(), "http://1: "), true)
		}
	})
}

func TestKeepAliveOfOneNodeOutlastsOutages(t *testing.T) {
	forEachOutage(t, func(t *testing.T, c *fakeCluster, outage fault) {
		stop, result := keepAlive(t, c.clients[0].KeepAlive, nil)
		time.Sleep(time.Second)
		c.change(0, func(s *fakeState) { s.fault, s.registered = outage, false })
		time.Sleep(time.Minute)
		c.fail(0, healthy)
		time.Sleep(fakeBeat + fakeBeat/10)
		expect(t, "after the outage", c.registrations(), "true false false")
		stop()
		expect(t, "result", <-result, nil)
	})
}

func TestKeepAliveEndsWhenMostNodesRefuse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.fail(0, wrongToken)
		refusing := make(chan string, 100)
		_, result := keepAlive(t, c.KeepAlive, func(event KeepAliveEvent) {
			if event.Err != nil {
				refusing <- event.Node
			}
		})
		time.Sleep(time.Minute)
		expect(t, "the reported node", <-refusing, "http://0")
		c.fail(0, healthy)
		time.Sleep(2 * fakeBeat)
		c.fail(1, takenOver)
		time.Sleep(time.Minute)
		expect(t, "with one refusal at a time", c.registrations(), "true true true")
		c.fail(2, takenOver)
		expect(t, "taken over", hasCode(<-result, "member-taken-over"), true)
		expect(t, "still on the other node", c.state(0).registered, false)
	})
}

func TestKeepAliveOutlastsRefusalsOfHalfTheNodes(t *testing.T) {
	for size, tolerated := range map[int]int{1: 0, 2: 1, 3: 1} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			c.clients = c.clients[:size]
			_, result := keepAlive(t, c.KeepAlive, nil)
			for node := range tolerated + 1 {
				expect(t, fmt.Sprintf("results with %d of %d refusing", node, size), len(result), 0)
				c.fail(node, wrongToken)
				time.Sleep(time.Minute)
			}
			expect(t, fmt.Sprintf("results with %d of %d refusing", tolerated+1, size), len(result), 1)
		})
	}
}

func TestKeepAliveDoesNotRegisterAgainDuringATakeover(t *testing.T) {
	for _, untilRestart := range []time.Duration{0, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			c.clients = c.clients[:2]
			registrations := make(chan string, 100)
			keepAlive(t, c.KeepAlive, func(event KeepAliveEvent) {
				if event.Registered != nil {
					registrations <- event.Node
				}
			})
			time.Sleep(time.Minute)
			c.fail(0, takenOver)
			time.Sleep(untilRestart)
			c.change(1, func(s *fakeState) { s.registered = false })
			time.Sleep(time.Minute)
			expect(t, "registrations, one on each node", len(registrations), 2)
			c.fail(0, healthy)
			time.Sleep(3 * fakeBeat)
			expect(t, "after the other instance has left", c.registrations(), "true true false")
		})
	}
}

func TestKeepAliveWithdrawsARegistrationThatFollowedATakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.clients = c.clients[:2]
		keepAlive(t, c.KeepAlive, nil)
		time.Sleep(time.Minute)
		c.fail(0, dead)
		c.change(1, func(s *fakeState) { s.registered = false })
		time.Sleep(time.Minute)
		expect(t, "while the takeover is hidden", c.state(1).registered, true)
		c.fail(0, takenOver)
		time.Sleep(3 * fakeBeat)
		expect(t, "once it is reported", c.state(1).registered, false)
		time.Sleep(time.Minute)
		expect(t, "removals", c.state(1).deletes, 1)
	})
}

func TestCancelledReadDoesNotCountAgainstANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		expect(t, "the cancelled read", describe(c.readRoute(ctx, Read{})), "no answer")
		expect(t, "the next read", describe(c.readRoute(t.Context(), Read{})), "1")
		expect(t, "requests to the next node", c.state(1).requests, 0)
	})
}

func TestKeepAliveKeepsARegistrationThatPrecededATakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.clients = c.clients[:2]
		keepAlive(t, c.KeepAlive, nil)
		time.Sleep(time.Minute)
		c.fail(0, takenOver)
		time.Sleep(time.Minute)
		expect(t, "on the other node", c.state(1).registered, true)
		expect(t, "registrations there", c.state(1).puts, 1)
	})
}

func TestKeepAliveRegistersAgainDespiteAPredecessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.fail(0, takenOver)
		keepAlive(t, c.KeepAlive, nil)
		time.Sleep(time.Minute)
		c.change(1, func(s *fakeState) { s.registered = false })
		time.Sleep(2 * fakeBeat)
		expect(t, "registrations", c.registrations(), "false true true")
	})
}

func TestOnlyOtherNodesAreAskedAboutATakeover(t *testing.T) {
	for again, want := range map[bool]string{false: "0 0 0", true: "0 1 1"} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			rivals := newTakeovers(c.clients, KeepAlive{BrokerName: "b"})
			for node := range c.clients {
				rivals.record(node, &lease{registered: true, sentAt: time.Now()}, nil)
			}
			expect(t, "consent", rivals.mayRegister(t.Context(), 0, again), true)
			expect(t, "requests", fmt.Sprint(c.state(0).requests, c.state(1).requests, c.state(2).requests), want)
		})
	}
}

func TestLeaseThatWasHeldBackDoesNotRegisterOverItsSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		c.fail(0, takenOver)
		l := newLease(c.clients[0], KeepAlive{BrokerName: "b"})
		for _, consent := range []bool{false, true} {
			l.mayRegister = func(context.Context, bool) bool { return consent }
			expect(t, "conflict", isConflict(l.renew(t.Context()).Err), true)
		}
		expect(t, "registrations", c.state(0).puts, 0)
	})
}
