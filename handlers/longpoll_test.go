package handlers

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/admission/share"
	"fingerpost/registry"
)

// hangTimeout is the time limit for events that normally happen at once, long enough for a busy
// machine.
const hangTimeout = 3 * time.Minute

// awaitLongPolls waits until there are n long polls. It counts the admitted ones, because a poll subscribes
// before its first read.
func (e *env) awaitLongPolls(n int) {
	e.t.Helper()
	for deadline := time.Now().Add(hangTimeout); ; time.Sleep(time.Millisecond) {
		if e.h.server.Load().LongPolls == n {
			return
		}
		if time.Now().After(deadline) {
			e.t.Fatalf("timed out, want %d waiting long polls", n)
		}
	}
}

// declare sets the number of a topic's read and write queues on a broker.
func (e *env) declare(topic, broker string, queues int32) {
	e.t.Helper()
	q := registry.QueueData{Broker: broker, QueueSpec: registry.QueueSpec{ReadQueues: queues, WriteQueues: queues, Perm: 6}}
	if _, err := e.reg.DeclareTopic(topic, []registry.QueueData{q}, registry.Cause{Face: "test"}); err != nil {
		e.t.Fatal(err)
	}
}

func TestWaitForARoute(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T", "U")
	tag := e.get("/api/v1/topics/T/route").Header.Get("Etag")
	for name, change := range map[string]func(){
		"its queues":     func() { e.declare("T", "broker-a", 9) },
		"a member":       func() { e.broker("broker-a", 1, "10.0.0.2:10911") },
		"the permission": func() { e.reg.WipeWritePerm("broker-a", registry.Cause{}) },
	} {
		done := make(chan *testResponse, 1)
		go func() { done <- e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", tag) }()
		e.awaitLongPolls(1)
		e.declare("U", "broker-a", int32(len(name))) // another topic must not end the long poll
		select {
		case a := <-done:
			t.Fatalf("%s: woken by another topic: %s", name, a)
		default:
		}
		change()
		a := (<-done).wantStatus(t, 200)
		if a.Header.Get("Etag") == tag {
			t.Errorf("%s: the same ETag, want a new one", name)
		}
		if r := a.Header.Get("Namesrv-Revision"); r != fmt.Sprintf("%s.%d", e.reg.Epoch(), e.reg.Snapshot().Revision) {
			t.Errorf("%s: the revision is %s, want the current revision", name, r)
		}
		tag = a.Header.Get("Etag")
		e.awaitLongPolls(0)
	}
	done := make(chan *testResponse, 1)
	go func() { done <- e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", tag) }()
	e.awaitLongPolls(1)
	e.reg.DeleteTopic("T", "", registry.Cause{})
	(<-done).wantProblem(t, 404, "topic-not-found")
	// A long poll for a missing route waits until the route exists.
	go func() { done <- e.get("/api/v1/topics/T/route?wait=60s") }()
	e.awaitLongPolls(1)
	e.declare("T", "broker-a", 1)
	(<-done).wantStatus(t, 200)
}

func TestWaitEnds(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	tag := e.get("/api/v1/topics/T/route").Header.Get("Etag")
	began := time.Now()
	a := e.get("/api/v1/topics/T/route?wait=500ms", "If-None-Match", tag)
	if a.StatusCode != http.StatusNotModified || time.Since(began) < 500*time.Millisecond {
		t.Errorf("after %s: %s, want 304 after at least 500ms", time.Since(began), a)
	}
	began = time.Now()
	if e.get("/api/v1/topics/missing/route?wait=500ms").wantProblem(t, 404, "topic-not-found"); time.Since(began) < 500*time.Millisecond {
		t.Errorf("the long poll of a missing topic ended after %s, want at least 500ms", time.Since(began))
	}
	// Without an ETag, or with an ETag from another process, the request returns at once.
	e.get("/api/v1/topics/T/route?wait=60s").wantStatus(t, 200)
	e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", `"earlier.0123456789abcdef"`).wantStatus(t, 200)
	for _, bad := range []string{"x", "499ms", "301s", "-5s"} {
		e.get("/api/v1/topics/T/route?wait="+bad).wantProblem(t, 400, "validation-failed")
	}
	if a := e.get("/api/v1/topics/T/route?wait=1"); !strings.Contains(string(a.body), "with a unit, such as 30s") {
		t.Errorf("got %s, want an example with a unit", a)
	}
	// Stopping the server ends the long poll.
	done := make(chan *testResponse, 1)
	go func() { done <- e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", tag) }()
	e.awaitLongPolls(1)
	e.h.Close()
	if a := <-done; a.StatusCode != http.StatusNotModified {
		t.Errorf("at the end: %s, want 304", a)
	}
}

func TestEveryResourceWakes(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	rules := registry.DefaultRules()
	for i, x := range []struct {
		path   string
		change func()
	}{
		{"topics/T/route", func() { e.declare("T", "broker-a", 4) }},
		{"topics/T/route", func() {
			rules.OrderMessageEnable = true
			e.reg.SetRules(rules, []registry.ConfigChange{{Key: "orderMessageEnable", After: "true"}}, registry.Cause{})
			e.admin("PUT", "/api/v1/kv/ORDER_TOPIC_CONFIG/T", `{"value":"broker-a:4"}`).wantStatus(t, 201)
		}},
	} {
		tag := e.get("/api/v1/"+x.path).wantStatus(t, 200).Header.Get("Etag")
		done := make(chan *testResponse, 1)
		go func() { done <- e.get("/api/v1/"+x.path+"?wait=60s", "If-None-Match", tag) }()
		e.awaitLongPolls(1)
		x.change()
		select {
		case a := <-done:
			a.wantStatus(t, 200)
			if a.Header.Get("Etag") == tag {
				t.Errorf("%d %s: the ETag is the same, want a new one", i, x.path)
			}
		case <-time.After(hangTimeout):
			t.Fatalf("%s did not wake", x.path)
		}
		e.awaitLongPolls(0)
	}
}

// Anonymous long polls are limited per address. Their total is limited too, to leave room for authenticated callers.
func TestLongPollsAreCounted(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Legacy.Limits.Waiters = 80 })
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	tag := e.get("/api/v1/topics/T/route").Header.Get("Etag")
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() { e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", tag).wantStatus(t, 200) })
	}
	e.awaitLongPolls(8)
	if !e.allSlotsFree() {
		t.Error("a long poll keeps its slot")
	}
	p := e.get("/api/v1/topics/T/route?wait=60s", "If-None-Match", tag)
	p.wantProblem(t, 429, "too-many-watchers")
	if p.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
	wg.Go(func() { e.admin("GET", "/api/v1/topics/T/route?wait=60s", "", "If-None-Match", tag).wantStatus(t, 200) })
	e.awaitLongPolls(9)
	e.declare("T", "broker-a", 1)
	wg.Wait()
}

// allSlotsFree reports whether all requests give up their slots before a long poll of a minute ends.
func (e *env) allSlotsFree() bool {
	for range share.UsableCPUs() {
		if e.h.server.SlotQueue(false).Enter(context.Background(), netip.Addr{}, 30*time.Second) != nil {
			return false
		}
		defer e.h.server.SlotQueue(false).Leave()
	}
	return true
}

// A websocket counts as a watch.
func TestSocketsAreCounted(t *testing.T) {
	end := make(chan struct{})
	e := newEnv(t, func(d *Deps) {
		d.MaxWatchers = 80
		d.Feed = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusSwitchingProtocols)
			conn, _, err := http.NewResponseController(w).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			<-end
			_ = conn.Close()
		})
	})
	var wg sync.WaitGroup
	open := make(chan struct{})
	for range 8 {
		wg.Go(func() {
			resp, err := client.Get(e.srv.URL + "/ws")
			if err != nil {
				t.Error(err)
				return
			}
			open <- struct{}{}
			_ = resp.Body.Close()
		})
		<-open
	}
	e.get("/api/v1/version").wantStatus(t, 200)
	if !e.allSlotsFree() {
		t.Error("a websocket keeps its slot")
	}
	e.get("/ws").wantProblem(t, 429, "too-many-watchers")
	close(end)
	wg.Wait()
}

// startLongPolls starts n long polls without sockets, each for another topic.
func startLongPolls(tb testing.TB, n int) (e *env, end func()) {
	e = newEnv(tb, func(d *Deps) { d.Legacy.Limits.Waiters = 10 * n })
	topics := make([]string, n)
	for i := range topics {
		topics[i] = fmt.Sprintf("T%d", i)
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", topics...)
	var wg sync.WaitGroup
	for _, name := range topics {
		wg.Go(func() {
			path := "http://localhost/api/v1/topics/" + name + "/route"
			ask := func(path, tag string) *httptest.ResponseRecorder {
				r := httptest.NewRequestWithContext(tb.Context(), "GET", path, nil)
				r.Header.Set("If-None-Match", tag)
				w := httptest.NewRecorder()
				e.h.ServeHTTP(w, r)
				return w
			}
			tag := ask(path, "").Header().Get("Etag")
			for e.h.server.Context().Err() == nil {
				if w := ask(path+"?wait=300s", tag); w.Code == http.StatusOK {
					tag = w.Header().Get("Etag")
				}
			}
		})
	}
	e.awaitLongPolls(n)
	return e, func() {
		e.h.Close()
		wg.Wait()
	}
}

// wakeCount returns how often a long poll was woken.
func (e *env) wakeCount() uint64 {
	_, woken := e.h.longPollWaiters.Counts()
	return woken
}

// A change of one topic wakes only its long poll, among 5,000.
func TestOneChangeWakesOne(t *testing.T) {
	e, end := startLongPolls(t, 5000)
	defer end()
	for i := range 5 {
		before := e.wakeCount()
		e.declare(fmt.Sprintf("T%d", 7*i), "broker-a", 2)
		for e.wakeCount() == before {
			time.Sleep(time.Millisecond)
		}
		e.awaitLongPolls(5000)
		if n := e.wakeCount() - before; n != 1 {
			t.Fatalf("%d were woken, want 1", n)
		}
	}
}

func BenchmarkLongPollHerd(b *testing.B) {
	e, end := startLongPolls(b, 5000)
	defer end()
	began := e.wakeCount()
	i := 0
	for b.Loop() {
		i++
		before := e.wakeCount()
		// The number of queues must differ each time: it begins with 8, and 97 does not divide 5000.
		e.declare(fmt.Sprintf("T%d", i*7919%5000), "broker-a", int32(i%97+9))
		for e.wakeCount() == before {
			time.Sleep(10 * time.Microsecond)
		}
	}
	b.StopTimer()
	b.ReportMetric(float64(e.wakeCount()-began)/float64(i), "wakes/op")
}

// A client that sends the revision of the last response gets each later change once, oldest first.
func TestFollowEvents(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	const path = "/api/v1/events?kind=topic&topic=T&limit=2&since="
	var l api.EventList
	e.get("/api/v1/events").wantStatus(t, 200).decode(t, &l)
	start := l.Revision
	done := make(chan *testResponse, 1)
	go func() { done <- e.get(path + start + "&wait=60s") }()
	e.awaitLongPolls(1)
	// These changes do not match the filter. Several of them may share one wake-up.
	for n := int32(0); e.wakeCount() < 3; n++ {
		e.declare("U", "broker-a", 10+n%2)
		time.Sleep(10 * time.Millisecond)
		e.awaitLongPolls(1)
	}
	e.declare("T", "broker-a", 1)
	if (<-done).wantStatus(t, 200).decode(t, &l); len(l.Items) != 1 || l.Items[0].Revision != l.Revision {
		t.Errorf("got %+v, want one change set with the list's revision", l)
	}
	for n := range int32(5) {
		e.declare("T", "broker-a", 2+n)
		e.declare("U", "broker-a", 2+n)
	}
	var seen []any
	for at := start; ; at = l.Revision {
		e.get(path+at).wantStatus(t, 200).decode(t, &l)
		for _, set := range l.Items {
			seen = append(seen, set.Changes[0].After["readQueueNums"])
		}
		if len(l.Items) == 0 {
			break
		}
	}
	if fmt.Sprint(seen) != "[1 2 3 4 5 6]" {
		t.Errorf("the changes are %v, want 1 to 6", seen)
	}
	if e.get(path+l.Revision+"&wait=500ms").wantStatus(t, 200).decode(t, &l); len(l.Items) != 0 {
		t.Errorf("got %+v, want no events without a change", l)
	}
	for _, since := range []string{"earlier0.1", e.reg.Epoch() + ".999"} {
		e.get(path+since).wantProblem(t, 410, "revision-compacted")
	}
	for n := range int32(10_050) { // more than the history keeps
		e.declare("U", "broker-a", 1+n%2)
	}
	e.get(path+start).wantProblem(t, 410, "revision-compacted")
}

// The number of open websockets is limited.
func TestFeedsAreCounted(t *testing.T) {
	end := make(chan struct{})
	e, scrape := newMetricsEnv(t, func(d *Deps) {
		d.MaxWatchers = 10
		d.Feed = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusOK)
			_ = http.NewResponseController(w).Flush()
			<-end
		})
	})
	resp, err := client.Get(e.srv.URL + "/ws")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	e.get("/ws").wantProblem(t, 429, "too-many-watchers")
	const websockets = "watchers{transport=websocket}"
	if got := scrape()[websockets]; got != 1 {
		t.Errorf("%s = %v, want 1", websockets, got)
	}
	close(end)
	for deadline := time.Now().Add(hangTimeout); scrape()[websockets] > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("a websocket that ended is still counted, want 0")
		}
	}
	e.h.Close()
	e.get("/ws").wantProblem(t, 503, "shutting-down")
}
