package handlers

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

// A registration with many topics is one revision and one change set. Streams shorten it, and
// this endpoint returns all of it in pages.
func TestChangeSetOfManyTopics(t *testing.T) {
	e := newEnv(t)
	var topics []string
	for i := range 10_000 {
		topics = append(topics, fmt.Sprintf("T%05d", i))
	}
	e.broker("broker-a", 0, "10.0.0.1:10911", topics...)
	if r := e.reg.Snapshot().Revision; r != 1 {
		t.Fatalf("the revision is %d, want 1", r)
	}
	var l api.EventList
	e.get("/api/v1/events").wantStatus(t, 200).decode(t, &l)
	if len(l.Items) != 1 || !l.Items[0].Truncated || len(l.Items[0].Changes) != 200 || l.Items[0].Counts["topic"] != 10_001 {
		t.Fatalf("%d sets, counts %v, want one set of 10001 topics, truncated to 200 changes", len(l.Items), l.Items[0].Counts)
	}
	seen := make(map[string]bool)
	after := "0"
	for pages := 0; after != ""; pages++ {
		var p api.EventPage
		e.get("/api/v1/events/"+l.Items[0].Revision+"?kind=topic&limit=3000&after="+after).wantStatus(t, 200).decode(t, &p)
		if p.Total != 10_001 || p.Truncated || pages > 3 {
			t.Fatalf("page %d: total %d, want 10001, not truncated, and no page after page 3", pages, p.Total)
		}
		for _, c := range p.Changes {
			seen[c.Topic] = true
		}
		after = p.Next
	}
	if len(seen) != 10_001 {
		t.Errorf("saw %d topics, want 10001", len(seen))
	}
	// A filter finds its topic in any part of a change set.
	var p api.EventPage
	e.get("/api/v1/events/"+e.reg.Epoch()+".1?topic=T09999&kind=topic").wantStatus(t, 200).decode(t, &p)
	if p.Total != 1 || p.Changes[0].Topic != "T09999" || p.Changes[0].After["perm"] != 6.0 {
		t.Errorf("got %+v, want only T09999, with perm 6", p)
	}
}

func TestEventsNameTheirCause(t *testing.T) {
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "T")
	id := e.admin("DELETE", "/api/v1/brokers/broker-a/write-perm", "", "X-Request-Id", "my-id").Header.Get("X-Request-Id")
	if id != "my-id" {
		t.Errorf("the request id is %q, want my-id", id)
	}
	e.admin("PUT", "/api/v1/kv/n/k", `{"value":"`+strings.Repeat("x", 2000)+`"}`).wantStatus(t, 201)
	e.admin("PUT", "/api/v1/brokers/broker-a/members/0", bridge).wantProblem(t, 409, "member-held-by-remoting")
	var l api.EventList
	e.get("/api/v1/events").wantStatus(t, 200).decode(t, &l)
	var got []string
	for _, s := range l.Items {
		c := s.Changes[len(s.Changes)-1]
		rid := "-"
		if s.Cause.RequestID != nil && *s.Cause.RequestID == "my-id" {
			rid = "my-id"
		}
		got = append(got, strings.Join([]string{s.Cause.Face, s.Cause.Action, s.Cause.Actor, rid, c.Kind, c.Op, c.Code}, " "))
	}
	want := []string{
		"rest registerMember token:admin - member rejected member-held-by-remoting",
		"rest putKV token:admin - kv created ",
		"rest wipeWritePerm token:admin my-id topic changed ",
		"remoting registerBroker 10.0.0.1:10911 - topic created ",
	}
	if len(got) != 4 || got[0] != want[0] || got[1] != want[1] || !strings.HasPrefix(got[2], "rest wipeWritePerm token:admin my-id") || got[3] != want[3] {
		t.Errorf("got %q, want %q", got, want)
	}
	if v := l.Items[1].Changes[0].After; v["valueBytes"] != 2000.0 {
		t.Errorf("a long value: %v, want valueBytes 2000", v)
	}
	if l.Items[0].Revision != l.Items[1].Revision {
		t.Error("a refusal has a revision of its own")
	}
	for query, n := range map[string]int{
		"actor=token:*": 3, "kind=kv": 1, "topic=T": 3, "broker=broker-a": 3, "since=1h": 4,
		"since=2000-01-01T00:00:00Z": 4, "kind=member&kind=kv": 3, "limit=2": 2,
	} {
		e.get("/api/v1/events?"+query).wantStatus(t, 200).decode(t, &l)
		if len(l.Items) != n {
			t.Errorf("%s: %d, want %d", query, len(l.Items), n)
		}
	}
	e.get("/api/v1/events?since=yesterday").wantProblem(t, 400, "validation-failed")
	e.get("/api/v1/events?since=2000-01-01T00:00:00+08:00").wantStatus(t, 200) // as date -Iseconds prints it
	// Without a revision there is nothing to wait for.
	for _, query := range []string{"wait=1s", "since=&wait=1s", "since=10m&wait=1s"} {
		e.get("/api/v1/events?"+query).wantProblem(t, 400, "validation-failed")
	}
	e.get("/api/v1/events/other.1").wantProblem(t, 410, "revision-compacted")
	e.get("/api/v1/events/x").wantProblem(t, 400, "malformed-path")
}

func TestPagesOfEvents(t *testing.T) {
	e := newEnv(t)
	for i := range 5 {
		e.reg.Report(registry.Change{Cause: registry.Cause{Action: fmt.Sprint("r", i)}, Server: []registry.Op{registry.OpStarted}})
		if _, _, err := e.reg.PutKV("n", fmt.Sprint(i), "v", registry.KVCondition{}, registry.Cause{Action: fmt.Sprint("k", i)}); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for after := ""; ; {
		var l api.EventList
		e.get("/api/v1/events?limit=3"+after).wantStatus(t, 200).decode(t, &l)
		if l.Total != 10 {
			t.Errorf("total %d, want 10", l.Total)
		}
		for _, s := range l.Items {
			got = append(got, s.Cause.Action)
		}
		if after = "&after=" + l.Next; l.Next == "" {
			break
		}
	}
	if want := "k4 r4 k3 r3 k2 r2 k1 r1 k0 r0"; strings.Join(got, " ") != want {
		t.Errorf("the pages hold %v, want %s", got, want)
	}
	e.get("/api/v1/events?after=nonsense").wantProblem(t, 400, "validation-failed")
}

// If a page ends within a run of refused registrations, the next page continues from there, even if some of the refusals
// have since been dropped from the history.
func TestPagesOfEventsThatAreForgotten(t *testing.T) {
	e := newEnv(t)
	reported := 0
	report := func(n int) {
		for range n {
			reported++
			e.reg.Report(registry.Change{Cause: registry.Cause{Action: fmt.Sprint(reported)}, Server: []registry.Op{registry.OpStarted}})
		}
	}
	report(10_000) // fills the history with refusals that share one revision
	var l api.EventList
	page := func(after string) (actions []string) {
		e.get("/api/v1/events?limit=50"+after).wantStatus(t, 200).decode(t, &l)
		for _, s := range l.Items {
			actions = append(actions, s.Cause.Action)
		}
		return actions
	}
	first := page("")
	report(20)
	second := page("&after=" + l.Next)
	last, _ := strconv.Atoi(first[49])
	if next, _ := strconv.Atoi(second[0]); next != last-1 {
		t.Errorf("after %d comes %d, want %d", last, next, last-1)
	}
}

// Changes that were dropped from the history, or made before a restart, are listed with their headlines.
func TestEventsOfTheDay(t *testing.T) {
	before := registry.New(registry.Options{})
	w := overview.New(before)
	for i := range 5 {
		if _, _, err := before.PutKV("n", "k", fmt.Sprint(i), registry.KVCondition{}, registry.Cause{Face: "rest", Actor: fmt.Sprint("user", i)}); err != nil {
			t.Fatal(err)
		}
	}
	next := registry.New(registry.Options{})
	known := overview.New(next)
	known.Restore(w.StateToSave())
	e := newEnv(t, func(d *Deps) { d.Registry, d.Overview = next, known })
	e.admin("PUT", "/api/v1/kv/n/k", `{"value":"1"}`).wantStatus(t, 201)
	e.admin("PUT", "/api/v1/kv/n/k", `{"value":"2"}`).wantStatus(t, 200)
	var got []string
	for after := ""; ; {
		var l api.EventList
		e.get("/api/v1/events?limit=3"+after).wantStatus(t, 200).decode(t, &l)
		if l.Total != 7 {
			t.Errorf("total %d, want 7", l.Total)
		}
		for _, s := range l.Items {
			got = append(got, s.Headline.What.Text+" "+s.Headline.Detail[0].Text)
		}
		if after = "&after=" + l.Next; l.Next == "" {
			break
		}
	}
	want := "Key n/k changed token:admin, Key n/k added token:admin, Key n/k changed user4, Key n/k changed user3, Key n/k changed user2, Key n/k changed user1, Key n/k added user0"
	if s := strings.Join(got, ", "); s != want {
		t.Errorf("got %s, want %s", s, want)
	}
	for query, want := range map[string]int{"kind=kv": 7, "kind=member": 0, "actor=user*": 5, "kind=kv&actor=user1": 1, "broker=a": 0, "cluster=C": 0} {
		var l api.EventList
		if e.get("/api/v1/events?"+query).wantStatus(t, 200).decode(t, &l); l.Total != want {
			t.Errorf("%s: %d, want %d", query, l.Total, want)
		}
	}
}
