package registry

import (
	"errors"
	"testing"
	"time"
)

// restMember registers a REST member with topics of one queue each.
func restMember(t *testing.T, r *Registry, owner, addr string, topics ...string) (Registered, error) {
	t.Helper()
	reg := Registration{
		MemberInfo: MemberInfo{
			Cluster: "c", Name: "bridge", Addr: addr, Timeout: time.Minute, Source: FromREST, Owner: owner,
		}, KeepVersion: true,
	}
	if topics != nil {
		reg.Replace, reg.Topics = true, Topics{}
		for _, n := range topics {
			reg.Topics.Add(n, TopicConfig{QueueSpec: QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}})
		}
	}
	return r.Register(reg, nil, Cause{Face: "rest"})
}

func mustCode(t *testing.T, err error, code string) {
	t.Helper()
	if e, ok := errors.AsType[*Error](err); !ok || e.Code != code {
		t.Fatalf("got %v, want the code %s", err, code)
	}
}

func TestKeptDataVersionMovesOnlyWithTheTopics(t *testing.T) {
	r := New(Options{})
	steps := []struct {
		topics  []string
		counter int64
	}{
		{nil, 0}, {[]string{"A"}, 1}, {[]string{"A"}, 1}, {[]string{"A", "B"}, 2}, {nil, 2}, {[]string{}, 3}, {[]string{}, 3},
	}
	for i, s := range steps {
		res, err := restMember(t, r, "me", "h:1", s.topics...)
		if err != nil {
			t.Fatal(err)
		}
		if got := res.Live.Version.Counter; got != s.counter {
			t.Errorf("step %d: the counter is %d, want %d", i, got, s.counter)
		}
	}
	if _, err := restMember(t, r, "me", "h:2", "A"); err != nil {
		t.Fatal(err)
	}
	if got := r.Snapshot().Member("bridge", 0); got.Addr != "h:2" || got.Version.Counter != 4 {
		t.Errorf("after a move to another address: %+v, want h:2 with the counter 4", got.MemberInfo)
	}
}

func TestStatementOfRESTForgetsWhatItNoLongerNames(t *testing.T) {
	r := New(Options{})
	for _, topics := range [][]string{{"A", "B"}, {"B"}} {
		if _, err := restMember(t, r, "me", "h:1", topics...); err != nil {
			t.Fatal(err)
		}
	}
	s := r.Snapshot()
	if s.Topic("A") != nil || s.Member("bridge", 0).Lists("A") || !s.Member("bridge", 0).Lists("B") {
		t.Error("the topic that is no longer named is still there")
	}
}

func TestRemoveNeedsTheClaim(t *testing.T) {
	r := New(Options{})
	if _, err := restMember(t, r, "me", "h:1", "A"); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Register(Registration{MemberInfo: MemberInfo{
		Cluster: "c", Name: "real", Addr: "h:2",
		Timeout: time.Minute,
	}}, nil, Cause{}); err != nil {
		t.Fatal(err)
	}
	_, err := r.Remove("bridge", 0, Claim{Owner: "you"}, Cause{})
	mustCode(t, err, "member-held-by-other")
	_, err = r.Remove("real", 0, Claim{Owner: "you", Any: true}, Cause{})
	mustCode(t, err, "member-held-by-remoting")
	_, err = r.Remove("bridge", 7, Claim{Owner: "me"}, Cause{})
	mustCode(t, err, "member-not-found")
	if n := r.Snapshot().Revision; n != 2 {
		t.Fatalf("refusals have moved the revision to %d, want 2", n)
	}
	for name, by := range map[string]Claim{"bridge": {Owner: "me"}, "real": {Owner: "you", Any: true, Force: true}} {
		if _, err := r.Remove(name, 0, by, Cause{}); err != nil {
			t.Error(err)
		}
	}
	if s := r.Snapshot(); s.TopicCount() != 0 || len(s.Groups()) != 0 {
		t.Error("the member or its topics remain, want them removed")
	}
}

func TestOnlyAValidClaimRenews(t *testing.T) {
	b := newFixture(t)
	res, err := restMember(t, b.Registry, "me", "h:1")
	if err != nil {
		t.Fatal(err)
	}
	b.clock.advance(time.Second)
	_, err = b.Renew("bridge", 0, Claim{Owner: "me", Addr: "h:2"})
	mustCode(t, err, codeTakenOver)
	if seen := res.Live.LastSeen(); !seen.Equal(clockStart) {
		t.Errorf("a refusal has renewed the lease at %v", seen)
	}
	if _, err := b.Renew("bridge", 0, Claim{Owner: "me", Addr: "h:1"}); err != nil || !res.Live.LastSeen().After(clockStart) {
		t.Errorf("last seen at %v: %v, want a renewed lease", res.Live.LastSeen(), err)
	}
}
