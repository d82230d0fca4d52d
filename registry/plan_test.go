package registry

import (
	"errors"
	"slices"
	"testing"
)

// byREST turns a registration into that of a REST member with that owner.
func byREST(owner string) func(*Registration) {
	return func(r *Registration) { r.Source, r.Owner, r.Replace = FromREST, owner, true }
}

func stateOf(n int64) func(*Registration) { return func(r *Registration) { r.Version.State = n } }

// TestWhoIsRefused has a row for each case of plan.checkConflicts, and for similar cases that are accepted.
func TestWhoIsRefused(t *testing.T) {
	held := broker{cluster: "c", name: "a", addr: "@a", topics: "T U", change: stateOf(5)}
	for _, x := range []struct {
		name   string
		before broker
		x      broker
		want   string
	}{
		{
			"REST, from the address of another broker", held, broker{
				cluster: "c", name: "b", addr: "@a", change: byREST("me"),
			}, "address-in-use",
		},
		{
			"REST, from the address of another broker, taking it over", held,
			broker{cluster: "c", name: "b", addr: "@a", change: func(r *Registration) { byREST("me")(r); r.Takeover = true }},
			"",
		},
		{"a broker, from the address of another broker", held, broker{cluster: "c", name: "b", addr: "@a", topics: "T U"}, ""},
		{
			"REST, with a name of another cluster", held, broker{
				cluster: "d", name: "a", addr: "@b", id: 1, change: byREST("me"),
			}, "broker-in-other-cluster",
		},
		{"a broker, with a name of another cluster", held, broker{cluster: "d", name: "a", addr: "@b", id: 1, topics: "T U"}, ""},
		{
			"REST, where a broker is", held, broker{
				cluster: "c", name: "a", addr: "@b", change: byREST("me"),
			}, "member-held-by-remoting",
		},
		{
			"REST, where somebody else's member is",
			broker{cluster: "c", name: "a", addr: "@a", change: byREST("you")},
			broker{cluster: "c", name: "a", addr: "@b", change: byREST("me")},
			"member-held-by-other",
		},
		{
			"REST, where somebody else's member is, taking it over",
			broker{cluster: "c", name: "a", addr: "@a", change: byREST("you")},
			broker{cluster: "c", name: "a", addr: "@b", change: func(r *Registration) { byREST("me")(r); r.Takeover = true }},
			"",
		},
		{
			"an older state than the holder's", held, broker{
				cluster: "c", name: "a", addr: "@b", topics: "T U", change: stateOf(4),
			}, "stale-state-version",
		},
		{
			"REST, with an older state than its own member's",
			broker{cluster: "c", name: "a", addr: "@a", change: func(r *Registration) { byREST("me")(r); r.Version.State = 5 }},
			broker{cluster: "c", name: "a", addr: "@b", change: byREST("me")},
			"stale-state-version",
		},
		{"the holder's state", held, broker{cluster: "c", name: "a", addr: "@b", topics: "T U", change: stateOf(5)}, ""},
		{"one topic of an unknown broker", held, broker{cluster: "c", name: "b", addr: "@b", topics: "T"}, "single-topic"},
		{
			"one topic of a saved broker", held, broker{
				cluster: "c", name: "b", addr: "@b", topics: "T", change: func(r *Registration) { r.Saved = true },
			}, "",
		},
		{"one topic of a known broker", held, broker{cluster: "c", name: "a", addr: "@a", topics: "T", change: stateOf(5)}, ""},
		{"no topic of an unknown broker", held, broker{cluster: "c", name: "b", addr: "@b"}, ""},
	} {
		t.Run(x.name, func(t *testing.T) {
			b := newFixture(t)
			b.mustRegister(x.before, "")
			before := b.Snapshot()
			_, err := b.tryRegister(x.x, "")
			got := ""
			if e, ok := errors.AsType[*Error](err); ok {
				got = e.Code
			}
			b.want("the refusal", got, x.want)
			if err != nil && b.Snapshot() != before {
				t.Error("the refusal left a trace")
			}
		})
	}
}

// TestWhatARegistrationDoesToATopic has a row for each case of plan.planTopicChanges. The broker has
// registered T with 4 queues and U with 8, with version 1.
func TestWhatARegistrationDoesToATopic(t *testing.T) {
	whole := func(r *Registration) { r.Replace = true }
	wipe := func(b *fixture) { b.WipeWritePerm("a", Cause{}) }
	declare := func(b *fixture) { b.declare("T", "a") } // with 2 queues
	for _, x := range []struct {
		name      string
		meanwhile func(*fixture)
		x         broker
		want      string // T afterwards
	}{
		{"the same again", nil, broker{version: 1, topics: "T:4/4/6 U"}, "4/4/6/0"},
		{"another content", nil, broker{version: 1, topics: "T:5/5/6 U"}, "5/5/6/0"},
		{"another content and version", nil, broker{version: 2, topics: "T:5/5/6 U"}, "5/5/6/0"},
		{"it is not named", nil, broker{version: 2, topics: "U V"}, "4/4/6/0"},
		{"it is not named by a whole list", nil, broker{version: 2, topics: "U V", change: whole}, "none"},
		{"the same again after a wipe", wipe, broker{version: 1, topics: "T:4/4/6 U"}, "4/4/4/0"},
		{"another version after a wipe", wipe, broker{version: 2, topics: "T:4/4/6 U"}, "4/4/4/0"},
		{"the same again after somebody changed it", declare, broker{version: 1, topics: "T:4/4/6 U"}, "2/2/6/0"},
		{"another content after somebody changed it", declare, broker{version: 1, topics: "T:5/5/6 U"}, "5/5/6/0"},
		{"another version after somebody changed it", declare, broker{version: 2, topics: "T:4/4/6 U"}, "2/2/6/0"},
		{
			"the same again after it was deleted", func(b *fixture) {
				b.DeleteTopic("T", "", Cause{})
			}, broker{version: 1, topics: "T:4/4/6 U"}, "4/4/6/0",
		},
		{"a slave of a live master", nil, broker{id: 1, addr: "@s", version: 2, topics: "T:5/5/6 U"}, "4/4/6/0"},
		{
			"a slave that acts for a lost master", func(b *fixture) { b.Unregister("c", "a", "@a", 0, Cause{}) },
			broker{id: 1, addr: "@s", version: 2, topics: "T:5/5/6 U", acting: ActingOn},
			"5/5/4/0",
		},
		{
			"a slave that acts already and names what the master had", func(b *fixture) {
				b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@s", version: 1, topics: "U V"}, "")
				b.Unregister("c", "a", "@a", 0, Cause{})
				b.mustRegister(broker{
					cluster: "c", name: "a", id: 1, addr: "@s", version: 2, topics: "U V", acting: ActingOn,
				}, "")
			},
			broker{id: 1, addr: "@s", version: 3, topics: "T:4/4/6 U V", acting: ActingOn},
			"4/4/4/0",
		},
	} {
		t.Run(x.name, func(t *testing.T) {
			b := newFixture(t)
			b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", version: 1, topics: "T:4/4/6 U"}, "")
			if x.meanwhile != nil {
				x.meanwhile(b)
			}
			x.x.cluster, x.x.name = "c", "a"
			if x.x.addr == "" {
				x.x.addr = "@a"
			}
			b.mustRegister(x.x, "")
			b.want("T", b.queue("T", "a"), x.want)
		})
	}
}

// A broker registers T with 4 queues and U, twice. In between, somebody may declare other queues for T. Then it
// registers a third time.
func TestWhenARegistrationSetsTheWritePermission(t *testing.T) {
	const topics = "T:4/4/6 U:4/4/4"
	master, actingSlave := broker{acting: ActingOn}, broker{id: 1, acting: ActingOn}
	newVersion := func(x broker) broker {
		x.version++
		return x
	}
	declare := func(perm int32) func(*fixture) {
		return func(b *fixture) {
			b.DeclareTopic("T", []QueueData{
				{Broker: "a", QueueSpec: QueueSpec{ReadQueues: 2, WriteQueues: 2, Perm: perm}},
			}, Cause{})
		}
	}
	wipe := func(b *fixture) { b.WipeWritePerm("a", Cause{}) }
	for name, x := range map[string]struct {
		first, then broker
		meanwhile   func(*fixture)
		want        string
		changed     int
	}{
		"a new version opens": {
			first: master, meanwhile: declare(4), then: newVersion(master), want: "4/4/6/0", changed: 1,
		},
		"the same version does not":           {first: master, meanwhile: declare(4), then: master, want: "2/2/4/0"},
		"nor one of a group that may not act": {meanwhile: declare(4), then: broker{version: 1}, want: "2/2/4/0"},
		"nor one of a wiped master":           {first: master, meanwhile: wipe, then: newVersion(master), want: "4/4/4/0"},
		"a new version leaves what is writable": {
			first: master, meanwhile: declare(6), then: newVersion(master), want: "2/2/6/0",
		},
		"an acting slave leaves what is closed": {
			first: actingSlave, meanwhile: declare(4), then: newVersion(actingSlave), want: "2/2/4/0",
		},
		"an acting slave becomes the master": {first: actingSlave, then: master, want: "4/4/6/0", changed: 1},
		"an acting slave may no longer act": {
			first: actingSlave, then: broker{id: 1, acting: ActingOff}, want: "4/4/6/0", changed: 1,
		},
	} {
		b := newFixture(t)
		register := func(x broker) Registered {
			x.cluster, x.name, x.addr, x.topics = "c", "a", "@a", topics
			return b.mustRegister(x, "")
		}
		register(x.first)
		if x.meanwhile != nil {
			x.meanwhile(b)
		}
		register(x.first)
		if got := register(x.then).ChangedTopics; got != x.changed {
			t.Errorf("%s: %d topics have changed, want %d", name, got, x.changed)
		}
		b.want(name, b.queue("T", "a"), x.want)
	}
}

func TestNewMasterOpensEachPartOnce(t *testing.T) {
	for name, masterAddr := range map[string]string{"returned": "@master", "promoted": "@slave"} {
		b := newFixture(t)
		registerParts := func(id int64, addr string) {
			for _, part := range []string{"T U", "V W"} {
				b.mustRegister(broker{cluster: "c", name: "a", id: id, addr: addr, acting: ActingOn, topics: part}, "")
			}
		}
		registerParts(1, "@slave")
		b.want("the acting slave", b.queue("W", "a"), "8/8/4/0")
		registerParts(0, masterAddr)
		b.want(name, b.queue("W", "a"), "8/8/6/0")

		b.DeclareTopic("W", []QueueData{{Broker: "a", QueueSpec: QueueSpec{ReadQueues: 2, WriteQueues: 2, Perm: PermRead}}}, Cause{})
		registerParts(0, masterAddr)
		b.want("the operator's change", b.queue("W", "a"), "2/2/4/0")

		b.DeleteTopic("V", "", Cause{})
		registerParts(0, masterAddr)
		b.want("the deleted topic", b.queue("V", "a"), "8/8/6/0")
		b.want("the operator's change after a deletion", b.queue("W", "a"), "2/2/4/0")
	}
}

// After mqadmin updateTopicList, a broker registers only the new topics. Its next full list has the same data version.
func TestFullListAfterABatchOpensAllTopicsUnlessWiped(t *testing.T) {
	for isWiped, want := range map[bool]string{false: "8/8/6/0", true: "8/8/4/0"} {
		b := newFixture(t)
		b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@slave", acting: ActingOn, topics: "T U"}, "")
		master := broker{cluster: "c", name: "a", addr: "@master", acting: ActingOn, topics: "New1 New2"}
		b.mustRegister(master, "")
		b.want("after the batch", b.queue("T", "a"), "8/8/4/0")
		if isWiped {
			b.WipeWritePerm("a", Cause{})
		}
		master.topics = "T U New1 New2"
		b.mustRegister(master, "")
		b.want("after the full list", b.queue("T", "a"), want)
	}
}

func TestNewPartDoesNotEndAWipe(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", id: 1, addr: "@slave", acting: ActingOn, topics: "T U V W"}, "")
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@master", acting: ActingOn, topics: "T U"}, "")
	b.WipeWritePerm("a", Cause{})
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@master", acting: ActingOn, topics: "V W"}, "")
	b.want("while wiped", b.queue("W", "a"), "8/8/4/0")
	b.RestoreWritePerm("a", Cause{})
	b.want("after the wipe", b.queue("W", "a"), "8/8/6/0")
}

// A registration is compared without the lock. Meanwhile, a member that it replaces changes, while the group and
// the topics that it was compared with do not.
func TestReplacedMemberChangesDuringTheComparison(t *testing.T) {
	at := func(cluster, name, addr string, change func(*Registration)) broker {
		return broker{cluster: cluster, name: name, addr: addr, change: change}
	}
	for name, x := range map[string]struct {
		before, meanwhile, comes broker
		want                     string // the cluster and the address of the master of a
	}{
		"the holder of the id gets a higher state": {
			before: at("c", "a", "@a", nil), meanwhile: at("c", "a", "@a", stateOf(9)),
			comes: at("c", "a", "@b", nil), want: "c @a",
		},
		"a broker takes the address in its earlier cluster": {
			before: at("c", "a", "@a", byREST("me")), meanwhile: at("c", "a", "@a", nil),
			comes: at("d", "a", "@a", byREST("me")), want: "c @a",
		},
		"the address registers under another name": {
			before: at("c", "a", "@a", nil), meanwhile: at("c", "b", "@b", nil), comes: at("c", "a", "@b", nil), want: "c @b",
		},
		"the address loses its id under its earlier name": {
			before: at("c", "a", "@a", nil), meanwhile: at("c", "a", "@b", nil), comes: at("c", "b", "@a", nil), want: "c @b",
		},
	} {
		b := newFixture(t)
		b.mustRegister(x.before, "")
		b.registerInterruptedBy(x.comes, func(b *fixture) { b.mustRegister(x.meanwhile, "") })
		l := b.Snapshot().Member("a", 0)
		b.want(name, l.Cluster+" "+l.Addr, x.want)
	}
}

// A repeated name counts once, with its last configuration, even if the list starts with the same topics as the
// previous registration.
func TestRepeatedNameAfterSameBeginning(t *testing.T) {
	r := New(Options{})
	register := func(version int64, topics ...Listed) Registered {
		t.Helper()
		res, err := r.Register(Registration{
			MemberInfo: MemberInfo{Cluster: "c", Name: "a", Addr: "@a", Version: DataVersion{Counter: version}}, Topics: topics,
		}, nil, Cause{})
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	one, two := TopicConfig{QueueSpec: QueueSpec{ReadQueues: 1}}, TopicConfig{QueueSpec: QueueSpec{ReadQueues: 2}}
	register(1, Listed{Name: "A", Config: one}, Listed{Name: "B", Config: one}, Listed{Name: "C", Config: one})
	res := register(2, Listed{Name: "A", Config: one}, Listed{Name: "B", Config: one}, Listed{Name: "A", Config: two})
	listed := slices.Sorted(res.Live.ListedTopics())
	if res.ChangedTopics != 1 || res.SameTopics != 1 || !slices.Equal(listed, []string{"A", "B", "C"}) {
		t.Errorf("Register = %+v, listing %v, want one changed and one unchanged topic, listing [A B C]", res, listed)
	}
}
