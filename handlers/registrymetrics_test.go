package handlers

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/registry"
)

// newMetricsEnv returns a server and its metrics: the value of each series, by its text in a
// scrape. For histograms it is the count.
func newMetricsEnv(t *testing.T, opts ...option) (e *env, scrape func() map[string]float64) {
	t.Helper()
	reg := prometheus.NewPedanticRegistry()
	e = newEnv(t, append(opts, func(d *Deps) { d.Registerer = reg })...)
	return e, func() map[string]float64 {
		t.Helper()
		families, err := reg.Gather()
		if err != nil {
			t.Fatal(err)
		}
		out := make(map[string]float64)
		for _, f := range families {
			for _, m := range f.GetMetric() {
				name := strings.TrimPrefix(f.GetName(), MetricsPrefix)
				for i, l := range m.GetLabel() {
					name += map[bool]string{true: "{", false: ","}[i == 0] + l.GetName() + "=" + l.GetValue()
				}
				if len(m.GetLabel()) > 0 {
					name += "}"
				}
				out[name] = m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
		return out
	}
}

// At the same revision a scrape and the registry have the same numbers, and a scrape is consistent
// during changes.
func TestScrapeEqualsTheRegistry(t *testing.T) {
	e, scrape := newMetricsEnv(t)
	compare := func() bool {
		got, s := scrape(), e.reg.Snapshot()
		if uint64(got["revision"]) != s.Revision {
			return false // the registry changed after the scrape
		}
		type numbers struct{ groups, topics, members int }
		is, want := numbers{groups: int(got["broker_groups"])}, numbers{groups: len(s.Groups()), topics: s.TopicCount()}
		for _, g := range s.Groups() {
			want.members += len(g.Members)
		}
		for k, v := range got {
			switch {
			case strings.HasPrefix(k, "topics{"):
				is.topics += int(v)
			case strings.HasPrefix(k, "active_brokers{"):
				is.members += int(v)
			}
		}
		if is != want {
			t.Errorf("at revision %d: the scrape has %+v, the registry %+v", s.Revision, is, want)
		}
		return true
	}
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		// A scrape processes the changes since the last one. Without a limit, each would be slower than the one before.
		for i := range 1000 {
			select {
			case <-done:
				return
			default:
			}
			e.broker(fmt.Sprint("b", i%7), int64(i%2), fmt.Sprint("h:", i%7, i%2), fmt.Sprint("T", i), "%RETRY%group-"+fmt.Sprint(i%5))
			if i%3 == 0 {
				_, _ = e.reg.Unregister("DefaultCluster", fmt.Sprint("b", i%7), fmt.Sprint("h:", i%7, 0), 0, registry.Cause{})
			}
		}
	})
	for range 20 {
		compare()
	}
	close(done)
	wg.Wait()
	if !compare() {
		t.Error("the revision moves although nothing changes")
	}
}

func TestMetricsFollowTheRegistry(t *testing.T) {
	e, scrape := newMetricsEnv(t)
	e.broker("a", 0, "h:1", "Orders")
	e.broker("a", 1, "h:2")
	e.broker("b", 1, "h:3")
	e.register(registry.MemberInfo{Cluster: "Other", Name: "c", ID: 0, Addr: "h:4", Timeout: time.Minute, Source: registry.FromREST, Owner: "me"}, "X")
	e.reg.WipeWritePerm("a", registry.Cause{})
	got := scrape()
	for k, want := range map[string]float64{
		"active_brokers{role=master,source=remoting}": 1, "active_brokers{role=slave,source=remoting}": 2,
		"active_brokers{role=master,source=rest}": 1, "clusters": 2, "broker_groups": 3, "unwritable_topics": 1, "unreadable_topics": 0, "groups_wiped": 1,
		"groups_read_only": 0,
		"late_brokers":     0, "ready": 1, "check{check=warmed-up}": 1,
		"topics{type=normal}": 2, "topics{type=system}": 1, "conflicts_total{kind=place-taken}": 0,
		"offline_brokers{source=remoting}": 0, "offline_brokers{source=rest}": 0,
	} {
		if v, ok := got[k]; !ok || v != want {
			t.Errorf("%s is %v, want %v", k, v, want)
		}
	}
	if _, err := e.reg.Unregister("Other", "c", "h:4", 0, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	e.broker("d", 0, "h:3")
	got = scrape()
	for _, k := range []string{"members_removed_total{cause=unregistered,source=rest}", "members_removed_total{cause=moved,source=remoting}", "conflicts_total{kind=address-taken}"} {
		if got[k] != 1 {
			t.Errorf("%s is %v, want 1", k, got[k])
		}
	}
	e.h.SetStopping()
	if got = scrape(); got["ready"] != 0 || got["check{check=not-stopping}"] != 0 {
		t.Errorf("ready is %v while the server stops, want 0 and not-stopping to fail", got["ready"])
	}
}

func TestRegistrationsAndLimitsAreCounted(t *testing.T) {
	e, scrape := newMetricsEnv(t)
	member := "/api/v1/brokers/r/members/0"
	e.admin("PUT", member, `{"clusterName":"c","brokerAddr":"10.0.0.1:10911"}`).wantStatus(t, 201)
	e.admin("PUT", member, `{"clusterName":"c"}`).wantProblem(t, 400, "validation-failed")
	e.admin("PUT", "/api/v1/brokers/other/members/0", `{"clusterName":"c","brokerAddr":"10.0.0.1:10911"}`).wantProblem(t, 409, "address-in-use")
	e.admin("PUT", "/api/v1/brokers/r/members/1", `{"clusterName":"d","brokerAddr":"10.0.0.2:10911"}`).wantProblem(t, 409, "broker-in-other-cluster")
	e.admin("POST", member+"/heartbeat", "").wantStatus(t, 200)
	e.do("GET", "/api/v1/topics", "", "Authorization", "Bearer wrong").wantProblem(t, 401, "unauthenticated")
	got := scrape()
	for k, want := range map[string]float64{
		"registrations_total{result=registered,source=rest}": 1, "registrations_total{result=invalid,source=rest}": 1,
		"registrations_total{result=refused,source=rest}": 2, "registrations_refused_total{reason=address-in-use,source=rest}": 1,
		"heartbeats_total{source=rest}": 1, "auth_failures_total{reason=bearer}": 1,
		"request_duration_seconds{class=register,face=rest}": 4, "request_duration_seconds{class=heartbeat,face=rest}": 1,
		"requests_total{face=rest,op=PUT /api/v1/brokers/{brokerName}/members/{brokerId},result=ok}":      1,
		"requests_total{face=rest,op=PUT /api/v1/brokers/{brokerName}/members/{brokerId},result=refused}": 3,
		"limited_total{reason=overloaded}": 0, "conflicts_total{kind=broker-in-other-cluster}": 0,
	} {
		if v, ok := got[k]; !ok || v != want {
			t.Errorf("%s is %v (%v), want %v", k, v, ok, want)
		}
	}
}

// A scrape always visits the brokers, but visits the topics only if they have changed.
func BenchmarkScrape(b *testing.B) {
	for _, n := range []int{20_000, 100_000} {
		b.Run(fmt.Sprint(n, " topics"), func(b *testing.B) {
			reg := prometheus.NewRegistry()
			e := newEnv(b, func(d *Deps) { d.Registerer = reg })
			for i := range 10 {
				names := make([]string, n)
				for j := range names {
					names[j] = fmt.Sprintf("order-service-events-%06d", j)
				}
				e.broker(fmt.Sprint("broker-", i), 0, fmt.Sprint("h:", i), names...)
			}
			for b.Loop() {
				if _, err := reg.Gather(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// A panic is counted for the port on which it happened.
func TestPanicsAreCounted(t *testing.T) {
	e, scrape := newMetricsEnv(t, func(d *Deps) {
		d.Connections = func() []api.Connection { panic("wanted") }
	})
	for range 2 {
		e.get("/api/v1/connections").wantProblem(t, 500, "internal-error")
	}
	if n := scrape()["panics_total{face=rest}"]; n != 2 {
		t.Errorf("%v panics are shown, want 2", n)
	}
}
