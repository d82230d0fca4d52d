package overview

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const peerAhead = "ns2:9876"

func (s *fixture) loseAll() {
	s.t.Helper()
	for _, g := range s.Snapshot().Groups() {
		for _, m := range g.Members {
			s.unregister(g.Name, m.ID)
		}
	}
}

func TestLosingAllBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.loseAll()
		a := s.want(5, 0, 0, "gone bad 3 a", "gone bad 3 b", "gone bad 1 c")
		if s.w.Current().CheckHasBrokers() == nil || a.Answer.Text != "This name server has lost all its brokers." {
			t.Errorf("check: %v with the answer %q, want an error that all brokers are lost", s.w.Current().CheckHasBrokers(), a.Answer.Text)
		}
		if !strings.HasPrefix(a.Note.Text, "5 topics have not been writable since ") {
			t.Errorf("the note is %q, want 5 unwritable topics", a.Note.Text)
		}
		s.register("c", 0, "OnlyC")
		if s.w.Current().CheckHasBrokers() != nil {
			t.Error("CheckHasBrokers fails with a broker, want it to pass")
		}
	})
}

func TestNewNodeHasLostNothing(t *testing.T) {
	w := New(registry.New(registry.Options{}))
	if a := w.Now(lang.English); w.Current().CheckHasBrokers() != nil {
		t.Errorf("CheckHasBrokers fails with the answer %q, want it to pass", a.Answer.Text)
	}
}

func TestBehindClaimsNothingAboutTopics(t *testing.T) {
	for _, c := range []struct {
		do        func(*fixture)
		answer    string
		noBrokers bool
	}{
		{do: (*fixture).loseAll, answer: "This name server has no brokers and serves routes from ns2:9876.", noBrokers: true},
		{do: func(s *fixture) { s.unregister("a", 0) }, answer: "This name server is catching up and serves routes from ns2:9876."},
	} {
		s := newFixture(t, registry.Options{})
		s.w.SetRouteSource(func() string { return peerAhead })
		s.w.SetServerStateSource(func() ServerState { return ServerState{IsDrained: true, Peers: []peers.Report{outOfSync("Secret")}} })
		c.do(s)
		a := s.want(0, 0, 0, "behind warn 0 ", "check warn 0 ")
		if err := s.w.Current().CheckHasBrokers(); a.Answer.Text != c.answer || (err != nil) != c.noBrokers {
			t.Errorf("check: %v with the answer %q, want failure %t and %q", err, a.Answer.Text, c.noBrokers, c.answer)
		}
		if text := string(a.Text()); strings.Contains(text, "WRITABLE") {
			t.Errorf("want no topic counts in:\n%s", text)
		}
	}
}

func TestSavedBrokersDoNotShowThatBrokersCanRegister(t *testing.T) {
	restarted := registry.New(registry.Options{})
	if err := restarted.Restore(newFixture(t, registry.Options{}).Snapshot().Image(), registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	w := New(restarted)
	w.SetRouteSource(func() string { return peerAhead })
	const want = "This name server has no brokers and serves routes from ns2:9876."
	if err := w.Current().CheckHasBrokers(); err == nil || w.Now(lang.English).Answer.Text != want {
		t.Errorf("the check returns %v with the answer %q, want an error and %q", err, w.Now(lang.English).Answer.Text, want)
	}
}

func TestBehindIsRemembered(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		var source atomic.Value
		source.Store(peerAhead)
		s.w.SetRouteSource(func() string { return source.Load().(string) })
		s.loseAll()
		time.Sleep(time.Minute)
		synctest.Wait()
		then := time.Now()
		source.Store("")
		s.register("c", 0, "OnlyC")
		time.Sleep(time.Minute)
		synctest.Wait()

		past := s.w.Then(lang.English, then)
		if !strings.HasSuffix(past.Answer.Text, " this name server served routes from ns2:9876.") {
			s.t.Errorf("the earlier answer is %q, want routes served from ns2:9876", past.Answer.Text)
		}
		trouble := s.w.Timeline(lang.English, false).Trouble
		if len(trouble) == 0 || trouble[0].What.Text != "Routes from ns2:9876" || trouble[0].Level != levelWarn {
			s.t.Errorf("the trouble is %+v, want a warning about routes from ns2:9876", trouble)
		}
	})
}

// peersAhead is a fake [Peers] whose value is the result of Behind.
type peersAhead bool

func (p peersAhead) Behind() bool { return bool(p) }

func (peersAhead) List() []api.Peer { return nil }

func TestBehindWithoutAnAnsweringPeerIsNotReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &fixture{Registry: registry.New(registry.Options{}), t: t}
		s.w = New(s.Registry)
		s.w.SetPeers(peersAhead(true))
		const want = "This name server may lack brokers, and no peer supplies their routes."
		if a := s.want(0, 0, 0, "registering warn 0 "); a.Answer.Text != want {
			t.Errorf("without brokers the answer is %q, want %v", a.Answer.Text, want)
		}
		s.register("c", 0, "OnlyC")
		if a := s.want(1, 1, 1, "registering warn 0 "); a.Answer.Text != want {
			t.Errorf("with a broker the answer is %q, want %v", a.Answer.Text, want)
		}
	})
}

func TestAdviceOnStoppedWritesWorksWhereItIsShown(t *testing.T) {
	for advice, setUp := range map[string]func(*Watcher){
		"permission.\n  fingerpost brokers restore c\n\n":                             func(*Watcher) {},
		"fingerpost brokers restore c --all-servers\n\n":                              func(w *Watcher) { w.SetPeers(peersAhead(false)) },
		"docs/maintenance.md#stop-writes-to-a-broker.\n\n":                            func(w *Watcher) { w.IsMirror = true },
		"to 6. Otherwise run “fingerpost brokers restore c” on each name server.\n\n": func(w *Watcher) { mirrorOf(w, NameServerReports{AllRunFingerpost: true}) },
	} {
		s := newFixture(t, registry.Options{})
		setUp(s.w)
		s.WipeWritePerm("c", registry.Cause{})
		if text := string(s.w.Now(lang.English).Text()); !strings.Contains(text, advice) {
			t.Errorf("want %q in\n%s", advice, text)
		}
	}
}
