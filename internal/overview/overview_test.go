package overview

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// fixture is a registry with brokers a, b and c, and a watcher of it.
type fixture struct {
	*registry.Registry
	t *testing.T
	w *Watcher

	timeout time.Duration // the heartbeat timeout of new members; 0 means a long timeout
}

// Now returns the current overview, including topic and group names.
func (w *Watcher) Now(l lang.Language) *Rendered {
	return w.Current().Render(Viewer{Language: l, MayListTopics: true})
}

// Then returns the overview at an earlier time, including topic names.
func (w *Watcher) Then(l lang.Language, t time.Time) *Rendered {
	return w.OverviewAt(w.Current(), t, Viewer{Language: l, MayListTopics: true})
}

// newOrderedFixture is newFixture with order configurations by topic, which routes carry.
func newOrderedFixture(t *testing.T, orders map[string]string) *fixture {
	t.Helper()
	rules := registry.DefaultRules()
	rules.OrderMessageEnable = true
	return newFixture(t, registry.Options{Rules: &rules, KV: registry.KV{registry.OrderNamespace: orders}})
}

// newFixture registers the brokers a and b with a master and a slave, and c with a master only. Each
// has a topic of its own, a and b also share some.
func newFixture(t *testing.T, o registry.Options) *fixture {
	s := &fixture{Registry: registry.New(o), t: t}
	s.w = New(s.Registry)
	lookups := uint64(0)
	s.w.LookupCount = func() uint64 { lookups += 10; return lookups } // asked every second
	s.register("a", 0, "OnlyA", "Both1", "Both2")
	s.register("a", 1, "OnlyA", "Both1", "Both2")
	s.register("b", 0, "OnlyB", "Both1", "Both2")
	s.register("b", 1, "OnlyB", "Both1", "Both2")
	s.register("c", 0, "OnlyC")
	return s
}

// register registers a member. A topic marked with a minus sign is read-only; the others are readable and writable.
func (s *fixture) register(name string, id int64, topics ...string) {
	s.t.Helper()
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "Cluster", Name: name, ID: id,
		Addr: "10.0.0." + name + ":" + string(rune('0'+id)), Timeout: cmp.Or(s.timeout, 100*time.Hour),
	}}
	reg.Topics = registry.Topics{}
	perm := int32(7)
	for _, t := range append([]string{"TBW102", name, "%RETRY%g"}, topics...) {
		own := perm
		if strings.HasPrefix(t, "-") {
			own = 4
		}
		reg.Topics.Add(strings.TrimPrefix(t, "-"), registry.TopicConfig{QueueSpec: registry.QueueSpec{
			ReadQueues: 4, WriteQueues: 4,
			Perm: own,
		}})
	}
	if _, err := s.Register(reg, nil, registry.Cause{Face: "remoting", Action: "registerBroker"}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) unregister(name string, id int64) {
	s.t.Helper()
	if _, err := s.Remove(name, id, registry.Claim{Force: true}, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

// want compares the counts, and each incident as "kind level topics brokers".
func (s *fixture) want(topics, writable, readable int, incidents ...string) *Rendered {
	s.t.Helper()
	a := s.w.Now(lang.English)
	if r := a.Reach; r.Topics != topics || r.Writable != writable || r.Readable != readable {
		s.t.Errorf("reach %+v, want %d, %d, %d", r, topics, writable, readable)
	}
	var got []string
	for _, x := range a.Incidents {
		got = append(got, strings.Join([]string{x.Kind, x.Level, string(rune('0' + x.Topics)), strings.Join(x.BrokerNames, ",")}, " "))
	}
	if strings.Join(got, "; ") != strings.Join(incidents, "; ") {
		s.t.Errorf("incidents %q, want %q", got, incidents)
	}
	if c := a.Clusters; len(c) == 1 && (c[0].Reach.Topics != topics || c[0].Reach.Writable != writable ||
		c[0].Reach.Readable != readable) {
		s.t.Errorf("reach of the only cluster %+v, want %d, %d, %d", c[0].Reach, topics, writable, readable)
	}
	for _, part := range []string{a.Answer.Text, a.Note.Text} {
		if strings.ContainsAny(part, "{}") {
			s.t.Errorf("%q lacks a value, want all placeholders filled", part)
		}
	}
	return a
}

func TestCausesThatActTogetherNameEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.want(5, 5, 5)
		s.unregister("a", 0)
		s.want(5, 4, 5, "no-master bad 1 a")
		s.WipeWritePerm("b", registry.Cause{})
		a := s.want(5, 1, 5, "no-master bad 3 a", "writes-stopped bad 3 b")
		wantText(t, a, "for 3 topics, partly because of b.", "for 3 topics, partly because of a.", "fingerpost brokers restore b\n")
		s.RestoreWritePerm("b", registry.Cause{})
		s.want(5, 4, 5, "no-master bad 1 a")
		s.register("a", 0, "OnlyA", "Both1", "Both2")
		s.want(5, 5, 5)
	})
}

func TestWhatIsWrongAndWhatHelps(t *testing.T) {
	stop := func(s *fixture, broker string) { s.WipeWritePerm(broker, registry.Cause{}) }
	for _, x := range []struct {
		do         func(*fixture)
		what, help string // the beginning of the help
	}{
		{func(s *fixture) { stop(s, "a") }, "Writes to a are stopped", "Restore the write permission."},
		{func(s *fixture) { s.unregister("a", 0) }, "a lost its master", "Restart "},
		{func(s *fixture) { s.unregister("c", 0) }, "c went offline", "Restart "},
		{func(s *fixture) { s.register("c", 0, "-TBW102", "-c", "-%RETRY%g", "-OnlyC") }, "Writes are disabled in the configuration of c", "Set brokerPermission=6"},
		{func(s *fixture) { s.register("a", 0, "OnlyA", "Ordered") }, "An order configuration lists queues that do not exist on b", "Correct "},
	} {
		s := newOrderedFixture(t, map[string]string{"Ordered": "a:4;b:4"})
		x.do(s)
		a := s.w.Now(lang.English)
		if len(a.Incidents) != 1 || a.Incidents[0].What.Text != x.what || !strings.HasPrefix(a.Incidents[0].Help.Text, x.help) {
			t.Errorf("%+v, want %s. %s", a.Incidents, x.what, x.help)
		}
		if n := a.Clusters[0].Sets[1].Topics; n != 3 {
			t.Errorf("b has %d topics, want 3", n)
		}
	}
}

// Many brokers that go offline or stop sending heartbeats at once are reported as one incident.
func TestManyCausesOfAKindAreOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.timeout = time.Minute
		many := strings.Split("defghi", "")
		for _, name := range many {
			s.register(name, 0, "Only"+name)
		}
		time.Sleep(40 * time.Second)
		a := s.want(11, 11, 11, "silent warn 6 d,e,f,g,h,i")
		if x := a.Incidents[0]; x.What.Text != "No heartbeat from d, e and 4 more" ||
			!strings.HasSuffix(x.Effect.Text, "is left for 6 topics.") {
			t.Errorf("got %s. %s, want 6 late brokers that put 6 topics at risk", x.What.Text, x.Effect.Text)
		}
		for _, name := range many {
			s.unregister(name, 0)
		}
		a = s.want(11, 5, 5, "gone bad 6 d,e,f,g,h,i")
		if what := a.Incidents[0].What.Text; what != "d, e and 4 more went offline" {
			t.Errorf("the incident is %q, want d, e and 4 more offline", what)
		}
	})
}

func TestHeadlineCountsTheIncidentsThatItShows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		for name := range strings.SplitSeq("defghi", "") {
			s.register(name, 0, "Both1", "Both2")
			s.unregister(name, 0)
		}
		wantText(t, s.want(5, 5, 5, "gone warn 0 d,e,f,g,h,i"), "went offline\nAll topics still have routes.\n")
		s.unregister("b", 1)
		wantText(t, s.want(5, 5, 5, "gone warn 0 d,e,f,g,h,i", "slave-gone warn 0 b"), "\n2 problems need attention.\n")
	})
}

func TestWhatTakesNoTopicDownIsAWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("b", 1)
		wantText(t, s.want(5, 5, 5, "slave-gone warn 0 b"), "A slave of b went offline\nAll topics still have routes.\n")
		s.register("b", 0, "Both1", "Both2") // OnlyB is still here
		s.DeleteTopic("OnlyB", "", registry.Cause{})
		s.WipeWritePerm("b", registry.Cause{})
		wantText(t, s.want(4, 4, 4, "writes-stopped warn 0 b",
			"slave-gone warn 0 b"), "Writes to b are stopped\n2 problems need attention.\n")
		s.unregister("b", 0)
		s.want(4, 4, 4, "gone warn 0 b")
		s.register("b", 0, "Both1", "Both2")
		s.register("b", 1, "Both1", "Both2")
		s.unregister("b", 0)
		s.want(4, 4, 4, "no-master warn 0 b")
	})
}

func TestTopicsOfABrokerThatLeftAreNotForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("c", 0)
		s.want(5, 4, 4, "gone bad 1 c")
		s.unregister("a", 0)
		s.unregister("a", 1)
		s.want(5, 3, 3, "gone bad 1 a", "gone bad 1 c")
		s.WipeWritePerm("b", registry.Cause{})
		s.want(5, 0, 3, "gone bad 3 a", "writes-stopped bad 3 b", "gone bad 1 c")
		s.w.Forget("c")
		s.want(4, 0, 3, "gone bad 3 a", "writes-stopped bad 3 b")
		s.register("a", 0, "Both1", "Both2") // without OnlyA
		s.want(4, 2, 3, "missing-topics bad 1 a", "writes-stopped bad 1 b", "slave-gone warn 0 a")
	})
}

// A deleted topic is not reported as lost, even if one of its brokers is offline.
func TestDeletedTopicIsNotMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("a", 0)
		s.unregister("a", 1)
		s.want(5, 4, 4, "gone bad 1 a")
		s.DeleteTopic("Both1", "", registry.Cause{})
		s.want(4, 3, 3, "gone bad 1 a")
	})
}

// A topic is lost when its only writable broker goes offline, even if other brokers serve consumers.
func TestOnlyReadOnlyBrokersAreLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.register("d", 0, "-OnlyC", "Open")
		s.want(6, 6, 6)
		s.unregister("c", 0)
		s.want(6, 5, 6, "gone bad 1 c")
		s.register("c", 0, "OnlyC")
		s.unregister("d", 0)
		s.want(6, 5, 5, "gone bad 1 d") // Open
	})
}

func TestClosedOnPurpose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.register("d", 0, "-Archive", "Open")
		if a := s.want(7, 6, 7); a.Reach.ReadOnly != 1 || a.Answer.Text != "All topics have routes." {
			t.Errorf("%+v: %s, want 1 read-only topic and routes for all", a.Reach, a.Answer.Text)
		}
		s.register("e", 0, "-Archive", "Open")
		s.register("e", 1, "-Archive", "Open")
		s.unregister("e", 0)
		s.want(7, 6, 7, "no-master warn 0 e") // Archive has lost nothing
		s.WipeWritePerm("d", registry.Cause{})
		s.want(7, 5, 7, "no-master bad 1 e", "writes-stopped bad 1 d")
	})
}

// A topic configured as read-only still counts as read-only if it was once an ordered topic.
func TestOrderedTopicClosedOnPurpose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOrderedFixture(t, map[string]string{"Archive": "d:4", "Half": "a:4;d:4"})
		s.register("d", 0, "-Archive", "Open")
		s.want(7, 6, 7)
		s.register("a", 0, "OnlyA", "Both1", "Both2", "Half")
		s.register("d", 0, "-Archive", "Open", "-Half")
		s.want(8, 6, 8, "order-conf bad 1 d")
	})
}

// A topic becomes unwritable when it loses its last writable broker. The overview shows the earliest such time.
func TestSinceWhen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		since := func(want time.Time) {
			t.Helper()
			if got := s.w.Now(lang.English).Reach.UnwritableSince; !got.Equal(want) {
				t.Errorf("since %s, want %s", got, want)
			}
		}
		s.unregister("a", 0)
		first := time.Now()
		since(first) // OnlyA
		time.Sleep(time.Hour)
		s.WipeWritePerm("b", registry.Cause{})
		since(first)
		s.DeleteTopic("OnlyA", "", registry.Cause{})
		since(first.Add(time.Hour)) // Both1, Both2 and OnlyB
		time.Sleep(time.Hour)
		s.unregister("b", 0)
		s.unregister("b", 1)
		since(first.Add(time.Hour)) // OnlyB was not writable before either
		s = newFixture(t, registry.Options{})
		s.unregister("a", 0)
		first = time.Now()
		time.Sleep(time.Hour)
		s.unregister("b", 0)
		s.unregister("b", 1) // now a alone has OnlyA, Both1 and Both2
		since(first)
	})
}

func TestOrderedTopicNeedsAllItsBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOrderedFixture(t, map[string]string{"Both1": "a:4;b:4"})
		s.want(5, 5, 5)
		s.unregister("a", 0)
		s.want(5, 3, 5, "no-master bad 2 a")
		s.unregister("a", 1)
		s.want(5, 3, 4, "gone bad 2 a")
	})
}

func TestOrderedTopicWithTooManyQueues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOrderedFixture(t, map[string]string{"Both1": "a:4;b:8"})
		s.want(5, 4, 5, "order-conf bad 1 b")
		s.WipeWritePerm("a", registry.Cause{}) // which producers of ordered topics do not notice
		s.want(5, 3, 5, "writes-stopped bad 1 a", "order-conf bad 1 b")
	})
}

// Any other problem of a broker takes precedence over the finding about an order configuration that lists the broker.
func TestOrderedTopicOfABrokerThatLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOrderedFixture(t, map[string]string{"Both1": "a:4;c:4"})
		s.want(5, 4, 5, "order-conf bad 1 c")
		s.unregister("c", 0)
		s.want(5, 3, 4, "gone bad 2 c")
	})
}

// One entry without a queue count makes the whole order configuration unusable. The finding names that entry's broker.
func TestOrderedTopicWithBrokenConfiguration(t *testing.T) {
	s := newOrderedFixture(t, map[string]string{"Both1": "a:4;b"})
	s.want(5, 4, 5, "order-conf bad 1 b")
}

func TestAnswerIsSharedAndFresh(t *testing.T) {
	s := newFixture(t, registry.Options{})
	a := s.w.Now(lang.English)
	if s.w.Now(lang.English) != a {
		t.Error("a second reader got another answer, want the cached one")
	}
	s.DeclareTopic("New", []registry.QueueData{{Broker: "a", QueueSpec: registry.QueueSpec{
		ReadQueues: 1, WriteQueues: 1,
		Perm: 6,
	}}}, registry.Cause{})
	s.want(6, 6, 6)
	before := s.w.Now(lang.English)
	s.DeclareTopic("%RETRY%new", []registry.QueueData{{Broker: "a", QueueSpec: registry.QueueSpec{
		ReadQueues: 1, WriteQueues: 1,
		Perm: 6,
	}}}, registry.Cause{})
	after := s.w.Now(lang.English)
	if after.Revision == before.Revision || after.ETag != before.ETag {
		t.Errorf("got %s %s, then %s %s; want a new revision with the same ETag", before.Revision, before.ETag, after.Revision, after.ETag)
	}
	var got api.Overview
	if err := json.Unmarshal(after.JSON, &got); err != nil || got.Revision != after.Revision || got.At == nil {
		t.Errorf("%v in %s, want valid JSON with the revision and the time", err, after.JSON)
	}
	if text := string(a.Text()); !strings.HasPrefix(text, "All topics have a writable master.\n") {
		t.Errorf("want a headline that all topics are writable in:\n%s", text)
	}
}

// A mirror that reaches no name server does not say that all is well.
func TestMirrorOfNobody(t *testing.T) {
	s := newFixture(t, registry.Options{})
	s.w.IsMirror = true
	s.w.SetServerStateSource(func() ServerState {
		return ServerState{Peers: []peers.Report{{Peer: api.Peer{Peer: peerAhead, State: peers.Unreachable}}}}
	})
	if a := s.w.Now(lang.English); a.Answer.Text != "No name server is responding." ||
		a.Note.Text != "Showing the last known state of the brokers." {
		t.Errorf("got %s %s, want no name server responding, and the last known state", a.Answer.Text, a.Note.Text)
	}
}

// BenchmarkAnswer uses 50,000 topics, each on two of 300 brokers. The brokers are either all online or all offline. A
// registry change makes the watcher count the topics again.
func BenchmarkAnswer(b *testing.B) {
	b.Run("all there", func(b *testing.B) { benchmarkAnswer(b, false) })
	b.Run("all went offline", func(b *testing.B) { benchmarkAnswer(b, true) })
}

func benchmarkAnswer(b *testing.B, left bool) {
	r := registry.New(registry.Options{})
	w := New(r)
	for i := range 300 {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{
			Cluster: "c", Name: fmt.Sprintf("b-%03d", i),
			Addr: fmt.Sprint("h:", i), Timeout: time.Minute,
		}, Topics: registry.Topics{}}
		for j := range 333 {
			reg.Topics.Add(fmt.Sprintf("Orders-%05d", (i/2*333+j)%50_000), registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
		}
		if _, err := r.Register(reg, nil, registry.Cause{}); err != nil {
			b.Fatal(err)
		}
	}
	for i := 0; left && i < 300; i++ {
		if _, err := r.Remove(fmt.Sprintf("b-%03d", i), 0, registry.Claim{Force: true}, registry.Cause{}); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		w.cachedStats.Store(nil)
		w.latestDiagnosis.Store(nil)
		w.Now(lang.English)
	}
}

// The log has the same headline as the overview, before the broker leaves.
func TestLateBrokerIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		var log bytes.Buffer
		s.w.Log = slog.New(slog.NewTextHandler(&log, nil))
		s.timeout = time.Minute
		s.register("c", 0, "OnlyC")
		s.w.recordDiagnosis()
		time.Sleep(40 * time.Second)
		s.w.recordDiagnosis()
		s.w.recordDiagnosis()
		if got := log.String(); strings.Count(got, "\n") != 1 ||
			!strings.Contains(got, `level=WARN msg="c missed heartbeats" event=brokerLate broker=c`) {
			t.Errorf("the log is %q, want one brokerLate warning for c", got)
		}
	})
}

// A master with late heartbeats causes no outage yet, but puts the topics that depend on it at risk.
func TestSilentMaster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOrderedFixture(t, map[string]string{"Both1": "a:4;b:4"})
		s.timeout = time.Minute
		s.register("a", 0, "OnlyA", "Both1", "Both2")
		s.register("c", 0, "OnlyC")
		beat := func(names ...string) {
			for _, n := range names {
				for _, id := range "01" {
					s.Heartbeat("Cluster", "10.0.0."+n+":"+string(id), n, nil)
				}
			}
		}
		time.Sleep(40 * time.Second)
		beat("a", "b")
		a := s.want(5, 5, 5, "silent warn 1 c")
		if what, effect := a.Incidents[0].What.Text, a.Incidents[0].Effect.Text; what != "No heartbeat from c for 40 s" ||
			effect != "Expiring in 20 s. That leaves 1 topic without a writable broker." {
			t.Errorf("got %s. %s, want c late for 40 s and expiring in 20 s, with 1 topic at risk", what, effect)
		}
		time.Sleep(40 * time.Second)
		beat("b", "c")
		s.want(5, 5, 5, "silent warn 2 a") // OnlyA, and Both1, which is ordered
	})
}

func TestMapSortsTheMembersOfAnOfflineSetByID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("a", 1)
		s.unregister("a", 0)
		members := s.w.Now(lang.English).Clusters[0].Sets[0].Members
		if len(members) != 2 || members[0].BrokerID != 0 || members[1].BrokerID != 1 {
			t.Errorf("the map has %+v, want the master before its slave", members)
		}
	})
}
