package registry

import (
	"testing"
	"time"
)

func TestDryRunsChangeNothing(t *testing.T) {
	b := newFixture(t)
	a := broker{cluster: "c1", name: "a", addr: "@A", topics: "Same Changed Removed"}
	live := b.mustRegister(a, "k1").Live
	seen := live.LastSeen()
	b.advanceAndSweep(time.Minute)
	before, dump := b.Snapshot(), b.dump()

	reg := Registration{MemberInfo: a.info(), Replace: true}
	same, _ := before.Registered("a", "Same")
	reg.Topics.Add("Same", same)
	reg.Topics.Add("Changed", TopicConfig{})
	reg.Topics.Add("New", same)
	res, preview, err := b.WouldRegister(reg)
	counts := [...]int{res.NewTopics, res.ChangedTopics, res.RemovedTopics, res.SameTopics}
	if err != nil || !res.Changed || counts != [...]int{1, 1, 1, 1} {
		t.Fatalf("WouldRegister = %+v, %v, want one new, one changed, one removed and one unchanged topic", res, err)
	}
	if _, err := before.WouldRemove("a", 0, Claim{}); err == nil {
		t.Error("a broker would be removed without force")
	}
	b.want("after the dry run", b.dump(), dump)
	if b.Snapshot() != before || !live.LastSeen().Equal(seen) {
		t.Error("the dry run replaced the snapshot or renewed the lease")
	}
	if _, err := b.Register(reg, b.conn("k1"), Cause{}); err != nil {
		t.Fatal(err)
	}
	b.want("the preview", afterRevision(dumpOf(preview)), afterRevision(b.dump()))
}

func TestDryRunsRefuseWhatTheChangesWould(t *testing.T) {
	b := newFixture(t)
	reg := Registration{MemberInfo: broker{cluster: "c", name: "a", addr: "@A"}.info()}
	if res, _, err := b.WouldRegister(reg); err != nil || !res.Created {
		t.Errorf("a new member: %+v, %v, want Created", res, err)
	}
	if _, _, err := b.WouldRegister(Registration{}); err == nil {
		t.Error("a member without a name would be accepted")
	}
	reg.Topics.Add("T", TopicConfig{})
	_, _, err := b.WouldRegister(reg)
	mustCode(t, err, codeSingleTopic)

	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	if m, err := b.Snapshot().WouldRemove("a", 0, Claim{Owner: "ops", Force: true}); err != nil || m.Addr != "@A" {
		t.Errorf("a forced removal: %+v, %v, want the member @A", m, err)
	}
}

// A registration that takes an address from another broker is compared twice.
func TestDryRunOfATakeoverCountsOneVersion(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k")
	reg := Registration{MemberInfo: broker{cluster: "c", name: "b", addr: "@A"}.info(), Takeover: true, KeepVersion: true}
	reg.Source = FromREST
	reg.Topics.Add("T", TopicConfig{})
	res, _, err := b.WouldRegister(reg)
	if err != nil {
		t.Fatal(err)
	}
	if got := res.Live.Version.Counter; got != 1 {
		t.Errorf("the counter of its data version is %d, want 1", got)
	}
}

func TestDryRunSeesAChangeDuringItsComparison(t *testing.T) {
	b := newFixture(t)
	b.Registry.now = func() time.Time { // the clock is read after the snapshot is taken
		b.Registry.now = b.clock.now
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@B", change: stateOf(9)}, "")
		return b.clock.now()
	}
	_, _, err := b.WouldRegister(Registration{MemberInfo: broker{cluster: "c", name: "a", addr: "@A"}.info()})
	mustCode(t, err, codeStaleStateVersion)
}
