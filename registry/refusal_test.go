package registry

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"strings"
	"testing"
	"time"
)

// TestBadInputNamesItsField passes incomplete input: the refusal names the field, and the
// registry does not change.
func TestBadInputNamesItsField(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "")
	before := b.Snapshot()
	register := func(cluster, name, addr string) error {
		_, err := b.tryRegister(broker{cluster: cluster, name: name, addr: addr, topics: "T U"}, "")
		return err
	}
	unregister := func(cluster, name, addr string) error {
		removed, err := b.Unregister(cluster, name, addr, 0, Cause{})
		if removed {
			t.Error("a member was removed, want no change")
		}
		return err
	}
	declare := func(topic, broker string) error {
		created, err := b.DeclareTopic(topic, []QueueData{{"a", QueueSpec{}}, {broker, QueueSpec{}}}, Cause{})
		if created {
			t.Error("a topic was declared, want no change")
		}
		return err
	}
	for _, x := range []struct {
		err   error
		kind  Kind
		field string
	}{
		{register("", "a", "@a"), Invalid, "clusterName"},
		{register("c", "", "@a"), Invalid, "brokerName"},
		{register("c", "a", ""), Invalid, "brokerAddr"},
		{unregister("", "a", "@a"), Invalid, "clusterName"},
		{unregister("c", "", "@a"), Invalid, "brokerName"},
		{unregister("c", "a", ""), Invalid, "brokerAddr"},
		{declare("", "a"), Invalid, "topic"},
		{declare("N", "nobody"), NotFound, "brokerName"},
	} {
		var e *Error
		if !errors.As(x.err, &e) || e.Kind != x.kind || e.Field != x.field || e.Message == "" {
			t.Errorf("%v: kind %v, want %v of field %s", x.err, KindOf(x.err), x.kind, x.field)
		}
	}
	if b.Snapshot() != before {
		t.Errorf("the registry has changed:\n%s", b.dump())
	}
}

// TestMembersOfAName registers very many members of one broker name. At the limit, existing members can still change.
func TestMembersOfAName(t *testing.T) {
	b := newFixture(t)
	at := func(id int64) broker {
		return broker{cluster: "c", name: "a", addr: fmt.Sprint("@", id), id: id, topics: "T U"}
	}
	for id := range int64(maxMembers) {
		b.mustRegister(at(id), "k")
	}
	if _, err := b.tryRegister(at(maxMembers), "k"); KindOf(err) != Invalid {
		t.Errorf("a member above the limit: %v, want Invalid", err)
	}
	moved := at(5)
	moved.addr = "@elsewhere"
	b.mustRegister(moved, "k")
	b.want("members", fmt.Sprint(len(b.Snapshot().Group("a").Members)), fmt.Sprint(maxMembers))
}

// The registry keeps a broker's names and addresses in memory, so each has a length limit.
func TestLongTextsAreRefused(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[MemberInfo]()) {
		if f.Type.Kind() != reflect.String || f.Name == "Owner" || f.Name == "Language" { // callers limit these
			continue
		}
		_, err := newFixture(t).tryRegister(broker{cluster: "c", name: "a", addr: "@a", change: func(r *Registration) {
			reflect.ValueOf(&r.MemberInfo).Elem().FieldByIndex(f.Index).SetString(strings.Repeat("x", maxNameBytes+1))
		}}, "")
		if KindOf(err) != Invalid {
			t.Errorf("%s may have any length: limit it in MemberInfo.validate", f.Name)
		}
	}
}

// TestKindsHaveNames checks every kind of refusal.
func TestKindsHaveNames(t *testing.T) {
	seen := map[Kind]bool{"": true}
	for _, k := range Kinds() {
		if seen[k] {
			t.Errorf("two kinds are %q, want unique names", k)
		}
		seen[k] = true
	}
	e := &Error{Kind: Unsaved, Message: "not saved", Err: fs.ErrPermission}
	wrapped := fmt.Errorf("put: %w", e)
	if KindOf(wrapped) != Unsaved || !errors.Is(wrapped, fs.ErrPermission) || e.Error() != "not saved: permission denied" {
		t.Errorf("%v is of kind %v, want Unsaved with its cause", wrapped, KindOf(wrapped))
	}
	if KindOf(fs.ErrPermission) != Internal || KindOf(nil) != Internal {
		t.Error("KindOf gives a foreign error a specific kind, want Internal")
	}
	for op := OpCreated; op <= OpReachable; op++ {
		if name := Kind(op.String()); name == "" || seen[name] {
			t.Errorf("op %d is %q, want a unique name", op, op)
		}
		seen[Kind(op.String())] = true
	}
}

// TestAttributes writes attributes in the canonical text.
func TestAttributes(t *testing.T) {
	text := FormatAttributes(map[string]string{"+message.type": "FIFO", "b": "x=y", "a": ""})
	if again := FormatAttributes(map[string]string{"a": "", "b": "x=y", "+message.type": "FIFO"}); text != again {
		t.Errorf("%q and %q of the same attributes, want equal texts", text, again)
	}
	if text != "+message.type=FIFO\na=\nb=x=y" || FormatAttributes(nil) != "" {
		t.Errorf("attributes are written %q, want sorted lines of key=value", text)
	}
}

// Every conflict is counted. A refusal that repeats is reported once a minute.
func TestConflictsAreCounted(t *testing.T) {
	b := newFixture(t)
	_, sub := b.Subscribe(100)
	at := func(addr, cluster, name string, state int64) broker {
		return broker{
			cluster: cluster, name: name, addr: addr, topics: "T U", change: func(r *Registration) { r.Version.State = state },
		}
	}
	b.mustRegister(at("@a", "c", "a", 0), "")
	b.mustRegister(at("@b", "c", "a", 0), "")
	b.mustRegister(at("@b", "c", "b", 0), "")
	b.mustRegister(at("@c", "d", "b", 5), "")
	for range 4 {
		if _, err := b.tryRegister(at("@d", "d", "b", 1), ""); err == nil {
			t.Fatal("a stale state version was accepted, want a refusal")
		}
		b.clock.advance(30 * time.Second)
	}
	counts, reported := b.Counts(), map[string]int{}
	for _, c := range pendingChanges(sub) {
		for _, m := range c.Members {
			reported[m.Code]++
		}
	}
	delete(reported, "")
	b.want("reported", fmt.Sprint(reported), "map[address-taken:1 broker-in-other-cluster:1 place-taken:1 stale-state-version:2]")
	b.want("conflicts", fmt.Sprint(counts.Conflicts), "map[address-taken:1 broker-in-other-cluster:1 place-taken:1]")
	b.want("refusals", fmt.Sprint(counts.Refusals), "map[{remoting stale-state-version}:4]")
}

func TestRefusalsThatAlternateAreReportedOnceEach(t *testing.T) {
	b := newFixture(t)
	for _, addr := range []string{"@a", "@b", "@a", "@b"} {
		_, err := b.tryRegister(broker{cluster: "c", name: "a", addr: addr, topics: "T"}, "")
		mustCode(t, err, codeSingleTopic)
	}
	if changes, _ := b.History(); len(changes) != 2 {
		t.Errorf("%d refusals are reported, want 2", len(changes))
	}
}

func TestRememberedRefusalsAreBounded(t *testing.T) {
	b := newFixture(t)
	for key := range uint64(maxRememberedRefusals) {
		b.refusalReportedAt[key] = clockStart
	}
	_, err := b.tryRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T"}, "")
	mustCode(t, err, codeSingleTopic)
	if n := len(b.refusalReportedAt); n > maxRememberedRefusals {
		t.Errorf("%d refusals are remembered, want at most %d", n, maxRememberedRefusals)
	}
}
