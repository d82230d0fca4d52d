package registry

import (
	"strings"
	"testing"
)

// numbered is the connection of a broker that numbers its requests.
type numbered struct{ request uint32 }

func (*numbered) Evict(string) {}

func (c *numbered) RequestNumber() (uint32, bool) { return c.request, true }

// registerOver registers the master a as the remoting port does: a repeat is not compared.
func (b *bed) registerOver(h Holder, version DataVersion) {
	b.Helper()
	print := Fingerprint{Hi: uint64(version.Timestamp), Lo: uint64(version.Counter), Len: 1}
	if _, isRepeat := b.Reaffirm("c", "@a", print, h); isRepeat {
		return
	}
	reg := Registration{MemberInfo: MemberInfo{Cluster: "c", Name: "a", Addr: "@a", Timeout: DefaultTimeout, Version: version}, Print: print}
	for _, topic := range []string{"T", "U"} {
		reg.Topics.Add(topic, TopicConfig{QueueSpec: QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: PermReadWrite}})
	}
	if _, err := b.Register(reg, h, Cause{}); err != nil {
		b.Fatal(err)
	}
}

func TestRestartOfABrokerEndsItsWipe(t *testing.T) {
	before := DataVersion{Timestamp: 1000, Counter: 5}
	for name, x := range map[string]struct {
		request uint32
		version DataVersion
		want    string
	}{
		"the same process":                  {request: 501, version: before, want: "a:4"},
		"the same process with a new topic": {request: 501, version: DataVersion{Timestamp: 2000, Counter: 6}, want: "a:4"},
		"request numbers begin anew":        {request: 2, version: before, want: "a:6"},
		"the data version begins anew":      {request: 501, version: DataVersion{Timestamp: 2000, Counter: 5}, want: "a:6"},
	} {
		for restarts := range 3 {
			b, first := newBed(t), new(numbered)
			b.registerOver(first, before)
			b.WipeWritePerm("a", Cause{})
			b.registerOver(first, before)
			first.request = 500
			b.registerOver(first, before)
			for range restarts {
				b = b.restarted()
			}
			b.registerOver(&numbered{request: x.request}, x.version)
			b.want(name, b.perms("T"), x.want)
			if isWiped := b.Snapshot().Wiped("a") != nil; isWiped != (x.want == "a:4") {
				t.Errorf("%s, after %d restarts of the name server: wiped is %v", name, restarts, isWiped)
			}
		}
	}
}

func TestRequestsOutOfOrderAreNoRestart(t *testing.T) {
	b, conn := newBed(t), &numbered{request: 9}
	b.registerOver(conn, DataVersion{})
	b.WipeWritePerm("a", Cause{})
	conn.request = 8
	b.registerOver(conn, DataVersion{})
	b.want("T", b.perms("T"), "a:4")
}

func TestFirstFullRegistrationReplacesSavedTopics(t *testing.T) {
	old := newBed(t)
	a, slave := broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}, broker{cluster: "c", name: "a", id: 1, addr: "@s"}
	old.must(a, "a")
	old.must(slave, "s")
	b := old.restarted().restarted()
	has := func(topic string) bool { return b.Snapshot().Topic(topic) != nil }

	b.must(slave, "s")
	a.topics = "New"
	if res := b.must(a, "a"); !res.Live.Unconfirmed() || !has("T") || !has("New") {
		t.Error("a single topic counts as a full registration")
	}
	a.topics = "T U New"
	if res := b.must(a, "a"); res.Live.Unconfirmed() || has("Gone") || !has("T") {
		t.Error("the saved topics were not replaced")
	}
	a.topics = "T U"
	if b.must(a, "a"); !has("New") {
		t.Error("a later registration replaces the topics too")
	}
	check(t, b.Registry)
}

func TestPartOfATopicListReplacesNothing(t *testing.T) {
	old := newBed(t)
	a := broker{cluster: "c", name: "a", addr: "@a", topics: selfTestTopic + " T U Gone"}
	old.must(a, "a")
	b := old.restarted()
	a.topics = "T New"
	if res := b.must(a, "a"); !res.Live.Unconfirmed() || b.Snapshot().TopicCount() != 5 {
		t.Errorf("after a part the topics are %q", b.Snapshot().TopicNames())
	}
	a.topics = selfTestTopic + " U"
	b.must(a, "a")
	b.want("after the other part", strings.Join(b.Snapshot().TopicNames(), " "), "New SELF_TEST_TOPIC T U")
}

func TestBrokerThatProbesKeptReplacesItsTopics(t *testing.T) {
	for _, probes := range []bool{true, false} {
		b := newBed(t)
		if probes {
			b.KeepDisconnected(make(chan struct{}, 1))
		}
		a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}
		b.SetProbeResults([]ProbeResult{{Of: b.must(a, "first").Live, State: ProbeResponding}}, Cause{})
		a.topics = "T U"
		b.must(a, "first")
		b.Release(b.conn("first"), Cause{})
		if kept := b.Snapshot().Topic("Gone") != nil; kept != probes {
			t.Errorf("with probes %v, the broker's topics stay: %v", probes, kept)
		}
		b.must(a, "second")
		b.want("topics", strings.Join(b.Snapshot().TopicNames(), " "), "T U")
	}
}

func TestMasterReplacesTheSavedTopicsOfItsSlave(t *testing.T) {
	old := newBed(t)
	a := broker{cluster: "c", name: "a", addr: "@a", topics: "T U Gone"}
	old.must(a, "a")
	old.must(broker{cluster: "c", name: "a", id: 1, addr: "@s"}, "s")
	old.Release(old.conn("a"), Cause{})
	b := old.restarted()
	a.topics = "T U"
	if b.must(a, "a"); b.Snapshot().Topic("Gone") != nil {
		t.Error("the saved topic stays")
	}
}
