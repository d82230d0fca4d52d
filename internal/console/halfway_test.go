package console

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/topicplan"
	"fingerpost/remoting/wire"
)

var (
	moreQueues  = topicplan.Request{Topic: "T", Settings: api.TopicSettings{WriteQueueNums: new(int32(8))}}
	fewerQueues = topicplan.Request{Topic: "T", Settings: api.TopicSettings{ReadQueueNums: new(int32(4))}}
	deletion    = topicplan.Request{Topic: "T", Delete: true}
)

// changeOutcome is what a change has returned and sent.
type changeOutcome struct {
	steps    api.TopicSteps
	err      error
	requests int
	// writes are the requests that change something, sorted.
	writes []string
	log    string
}

// runChange changes an ordered topic that broker a has. meddle sees each response, and can make the caller leave.
func runChange(t *testing.T, r topicplan.Request, meddle func(w *world, req, resp *wire.Command, leave func())) (out changeOutcome) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		var log strings.Builder
		c.o.Log = slog.New(slog.NewTextHandler(&log, nil))
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		w.topics[brokerA]["T"], w.order = halfClosed, "a:4"
		w.after = func(w *world, req, resp *wire.Command) {
			out.requests++
			meddle(w, req, resp, leave)
		}
		out.steps, out.err = c.ChangeTopic(ctx, r)
		synctest.Wait()
		out.writes = slices.Sorted(slices.Values(w.asked))
		out.log = log.String()
	})
	return out
}

func TestChangeIsWholeWheneverItsCallerLeaves(t *testing.T) {
	for name, c := range map[string]struct {
		request        topicplan.Request
		messageArrives bool
		writes         int
	}{
		"creation":            {request: topicplan.Request{Topic: "U", Settings: api.TopicSettings{ClusterNames: []string{"one"}}}, writes: 4},
		"a further broker":    {request: topicplan.Request{Topic: "T", Force: true, Settings: api.TopicSettings{BrokerNames: []string{"b"}}}, writes: 3},
		"more queues":         {request: moreQueues, writes: 3},
		"fewer queues":        {request: fewerQueues, writes: 1},
		"an undone reduction": {request: fewerQueues, messageArrives: true, writes: 2},
		"deletion":            {request: deletion, writes: 5},
		"deletion in cluster": {request: topicplan.Request{Topic: "T", Delete: true, Cluster: "one"}, writes: 5},
	} {
		leaveAfter := func(requests int) (out changeOutcome, hadBegun bool) {
			out = runChange(t, c.request, func(w *world, req, _ *wire.Command, leave func()) {
				if c.messageArrives && req.Code == 17 {
					w.maxOffset = 1
				}
				if requests--; requests == 0 {
					hadBegun = len(w.asked) > 0
					leave()
				}
			})
			return out, hadBegun
		}
		whole, _ := leaveAfter(-1)
		if len(whole.writes) != c.writes {
			t.Errorf("%s: a caller who stays causes %q, want %d requests", name, whole.writes, c.writes)
		}
		for n := 1; n <= whole.requests; n++ {
			switch got, hadBegun := leaveAfter(n); {
			case hadBegun && !slices.Equal(got.writes, whole.writes):
				t.Errorf("%s, left after request %d: sent %q, want %q", name, n, got.writes, whole.writes)
			case !hadBegun && (got.writes != nil || !errors.Is(got.err, context.Canceled)):
				t.Errorf("%s, left while planning, after request %d: sent %q, error %v", name, n, got.writes, got.err)
			}
		}
	}
}

func TestAcceptedChangeGoesOnIfItCannotBeReadBack(t *testing.T) {
	refuseReadBack := func(w *world, req, resp *wire.Command, _ func()) {
		if req.Code == 351 && len(w.asked) > 0 {
			resp.Code, w.maxOffset = int32(wire.SystemBusy), 1
		}
	}
	if got := runChange(t, moreQueues, refuseReadBack); !got.steps.Done || !slices.Contains(got.writes, "n1:9876 100 Ta:8") {
		t.Errorf("the order configuration does not follow: %+v", got)
	}
	if got := runChange(t, fewerQueues, refuseReadBack); !strings.HasPrefix(got.steps.Steps[0].Detail, "undone") {
		t.Errorf("a message is stranded: %+v", got)
	}
}

func TestOnlyAnUnansweredStepMayHaveBeenApplied(t *testing.T) {
	for _, c := range []struct {
		request topicplan.Request
		code    int32
	}{
		{request: moreQueues, code: 17},
		{request: moreQueues, code: 100},
		{request: fewerQueues, code: 17},
		{request: deletion, code: 215},
		{request: deletion, code: 216},
		{request: deletion, code: 102},
	} {
		for _, isLost := range []bool{true, false} {
			got := runChange(t, c.request, func(w *world, req, resp *wire.Command, _ func()) {
				if req.Code != c.code {
					return
				}
				resp.Code, w.down[w.asking] = int32(wire.NoPermission), true
				if isLost {
					resp.Opaque++
				}
			})
			if got.steps.Done || strings.Contains(fmt.Sprint(got.steps), "may have been applied") != isLost {
				t.Errorf("request %d, response lost %t: %+v", c.code, isLost, got.steps)
			}
		}
	}
}

func TestLogHasTheFailedStepsOfACallerWhoHasLeft(t *testing.T) {
	for _, isBrokerLost := range []bool{true, false} {
		got := runChange(t, fewerQueues, func(w *world, req, resp *wire.Command, leave func()) {
			if req.Code != 17 {
				return
			}
			leave()
			if isBrokerLost {
				w.down[w.asking] = true
				resp.Opaque++
			}
		})
		if isBrokerLost && !strings.Contains(got.log, "raise the read queues again") {
			t.Errorf("the log does not warn of stranded messages: %q", got.log)
		}
		if !isBrokerLost && got.log != "" {
			t.Errorf("a successful change logs %q", got.log)
		}
	}
}

func TestBusyNameServerIsNotTakenForOneWithoutBrokers(t *testing.T) {
	for code, isChanged := range map[wire.ResponseCode]bool{wire.SystemBusy: false, wire.NoPermission: true} {
		got := runChange(t, deletion, func(w *world, req, resp *wire.Command, _ func()) {
			if req.Code == 106 && w.asking == "n2:9876" {
				resp.Code = int32(code)
			}
		})
		if slices.Contains(got.writes, "n2:9876 216 T") != isChanged || got.steps.Done != isChanged {
			t.Errorf("%v: sent %q, with the results %s", code, got.writes, results(got.steps))
		}
	}
}

// Waiting for the routes changes nothing, and must not hold up a server that stops.
func TestCheckOfTheRoutesEndsWithItsCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.topics[brokerA]["T"], w.stale = halfClosed, map[string]string{"n2:9876": halfClosed}
		ctx, leave := context.WithTimeout(t.Context(), time.Second)
		defer leave()
		began := time.Now()
		if out, err := c.ChangeTopic(ctx, moreQueues); err != nil || out.Done || time.Since(began) > time.Second {
			t.Errorf("after %v: %s, %v", time.Since(began), results(out), err)
		}
	})
}

func TestWaitForChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.topics[brokerA]["T"], w.stale = halfClosed, map[string]string{"n2:9876": halfClosed}
		waitAtMost := func(limit time.Duration) time.Duration {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			began := time.Now()
			c.WaitForChanges(ctx)
			return time.Since(began)
		}
		if took := waitAtMost(time.Hour); took != 0 {
			t.Errorf("without a change, it took %v", took)
		}
		go func() { _, _ = c.ChangeTopic(t.Context(), moreQueues) }()
		synctest.Wait()
		if took := waitAtMost(time.Second); took != time.Second {
			t.Errorf("with a limit of a second, it took %v", took)
		}
		if took := waitAtMost(time.Hour); took == 0 || took > registerTimeout {
			t.Errorf("the rest of the change took %v", took)
		}
	})
}
