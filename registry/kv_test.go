package registry

import (
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestUnsavedKeyChangesNothing lets a save fail: the old value stays, no change is sent, and
// the next successful save is complete.
func TestUnsavedKeyChangesNothing(t *testing.T) {
	full := errors.New("no space left")
	var fail error
	var disk KV
	b := newUncheckedFixture(t, Options{KV: KV{"N": {"k": "old"}}, SaveKV: func(kv KV) error {
		if fail == nil {
			disk = kv
		}
		return fail
	}})
	_, sub := b.Subscribe(5)
	defer sub.Close()
	before := b.Snapshot()
	fail = full
	e, created, err := b.PutKV("N", "k", "new", KVCondition{}, Cause{})
	if KindOf(err) != Unsaved || !errors.Is(err, full) || created || e.Value != "old" {
		t.Errorf("put: %+v, %v, %v, want the old value, false, Unsaved", e, created, err)
	}
	if e, created, err := b.PutKV("M", "k", "new", KVCondition{}, Cause{}); KindOf(err) != Unsaved ||
		created || e != (KVEntry{}) {
		t.Errorf("put into a new namespace: %+v, %v, %v, want no entry, false, Unsaved", e, created, err)
	}
	if removed, err := b.DeleteKV("N", "k", KVCondition{}, Cause{}); KindOf(err) != Unsaved || removed {
		t.Errorf("delete: %v, %v, want false, Unsaved", removed, err)
	}
	if b.Snapshot() != before || len(pendingChanges(sub)) != 0 {
		t.Errorf("want no change after failed saves, got revision %d:\n%s", b.Snapshot().Revision, b.dump())
	}
	fail = nil
	if _, _, err := b.PutKV("N", "j", "x", KVCondition{}, Cause{}); err != nil {
		t.Fatal(err)
	}
	if want := (KV{"N": {"k": "old", "j": "x"}}); cmp.Diff(want, disk) != "" || cmp.Diff(want, b.Snapshot().AllKV()) != "" {
		t.Errorf("on disk %v, in the registry %v, want %v", disk, b.Snapshot().AllKV(), want)
	}
	checkInvariants(t, b.Registry)
}

// TestKeyIsSavedBeforeItIsSeen checks that a new value is not visible during its save, and
// registers a broker meanwhile.
func TestKeyIsSavedBeforeItIsSeen(t *testing.T) {
	var b *fixture
	saves := 0
	b = newUncheckedFixture(t, Options{SaveKV: func(kv KV) error {
		saves++
		if _, set := b.Snapshot().KV("N", "k"); set || kv["N"]["k"] != "v" {
			t.Errorf("while saving %v the registry has %v, want the new key only in the saved table", kv, b.Snapshot().AllKV())
		}
		// This would block for ever if saving held the writer's lock.
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U"}, "")
		kv["N"]["k"] = "spoilt"
		return nil
	}})
	for range 3 {
		if _, _, err := b.PutKV("N", "k", "v", KVCondition{}, Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	if e, _ := b.Snapshot().KV("N", "k"); e.Value != "v" || e.Revision != 2 || saves != 1 {
		t.Errorf("the key is %+v after %d saves, want the value v at revision 2 after 1 save", e, saves)
	}
	checkInvariants(t, b.Registry)
}

// TestKeysPutAtOnceAreAllSaved writes concurrently: saves run one at a time, each with all
// confirmed changes, and only one of several conditional writes succeeds.
func TestKeysPutAtOnceAreAllSaved(t *testing.T) {
	var saving atomic.Int32
	var disk KV
	b := newUncheckedFixture(t, Options{SaveKV: func(kv KV) error {
		if saving.Add(1) != 1 {
			t.Error("two saves at once")
		}
		for ns, m := range disk {
			for k := range m {
				if _, kept := kv[ns][k]; !kept {
					t.Errorf("%s %s was saved before and is lost", ns, k)
				}
			}
		}
		disk = kv
		saving.Add(-1)
		return nil
	}})
	var wg sync.WaitGroup
	var won atomic.Int32
	for w := range 8 {
		wg.Go(func() {
			for i := range 20 {
				if _, _, err := b.PutKV(fmt.Sprint("N", i%3), fmt.Sprint(w, "-", i), "v", KVCondition{}, Cause{}); err != nil {
					t.Error(err)
				}
			}
			if _, _, err := b.PutKV("lock", "k", fmt.Sprint(w), KVCondition{Absent: true}, Cause{}); err == nil {
				won.Add(1)
			} else if KindOf(err) != Conflict {
				t.Errorf("conditional PutKV = %v, want nil or Conflict", err)
			}
		})
	}
	wg.Wait()
	n := 0
	for _, m := range disk {
		n += len(m)
	}
	if n != 8*20+1 || won.Load() != 1 || cmp.Diff(disk, b.Snapshot().AllKV()) != "" {
		t.Errorf("%d keys on disk, %d conditional writes succeeded, want the registry's 161 keys and 1", n, won.Load())
	}
	checkInvariants(t, b.Registry)
}

// TestKeyConditions puts and deletes keys under conditions.
func TestKeyConditions(t *testing.T) {
	b := newFixture(t)
	at := func(n uint64) *uint64 { return &n }
	put := func(value string, when KVCondition) (KVEntry, error) {
		e, _, err := b.PutKV("N", "k", value, when, Cause{})
		return e, err
	}
	if _, err := put("a", KVCondition{Revision: at(1)}); KindOf(err) != Conflict {
		t.Errorf("put of a missing key with a revision = %v, want Conflict", err)
	}
	e, err := put("a", KVCondition{Absent: true})
	if err != nil || e.Revision != 1 {
		t.Fatalf("put of a new key = %+v, %v, want revision 1", e, err)
	}
	if old, err := put("b", KVCondition{Absent: true}); KindOf(err) != Conflict || old != e {
		t.Errorf("put of an existing key with Absent = %+v, %v, want %+v, Conflict", old, err, e)
	}
	b.makeKVChanges(1) // another key of the namespace
	if e, err = put("b", KVCondition{Revision: at(e.Revision)}); err != nil || e.Value != "b" {
		t.Errorf("put with the current revision = %+v, %v, want the value b", e, err)
	}
	if _, err := put("b", KVCondition{Revision: at(1)}); KindOf(err) != Conflict {
		t.Errorf("put of an equal value with an outdated revision = %v, want Conflict", err)
	}
	if same, err := put("b", KVCondition{}); err != nil || same != e {
		t.Errorf("an equal value gives %+v, %v, want %+v", same, err, e)
	}
	if _, err := b.DeleteKV("N", "k", KVCondition{Revision: at(1)}, Cause{}); KindOf(err) != Conflict {
		t.Errorf("delete with an outdated revision = %v, want Conflict", err)
	}
	if removed, err := b.DeleteKV("N", "k", KVCondition{Revision: at(e.Revision)}, Cause{}); err != nil || !removed {
		t.Errorf("removed: %v, %v, want true, nil", removed, err)
	}
	for _, x := range [][2]string{{"", "k"}, {"N", ""}} {
		_, _, err := b.PutKV(x[0], x[1], "v", KVCondition{}, Cause{})
		var refusal *Error
		if !errors.As(err, &refusal) || refusal.Kind != Invalid || refusal.Field == "" {
			t.Errorf("%q: %v, want Invalid with a field", x, err)
		}
	}
}

// TestKeyTableIsACopy modifies tables after passing them in or receiving them.
func TestKeyTableIsACopy(t *testing.T) {
	in := KV{"N": {"k": "v"}, "empty": {}}
	b := newUncheckedFixture(t, Options{KV: in})
	in["N"]["k"] = "spoilt"
	s := b.Snapshot()
	all := s.AllKV()
	all["N"]["k"], all["M"] = "spoilt", nil
	m, err := s.KVNamespace("N")
	if err != nil {
		t.Fatal(err)
	}
	m["k"] = KVEntry{Value: "spoilt"}
	if d := cmp.Diff(KV{"N": {"k": "v"}, "empty": {}}, s.AllKV()); d != "" {
		t.Errorf("AllKV (-want +got):\n%s", d)
	}
	if _, err := s.KVNamespace("M"); KindOf(err) != NotFound {
		t.Errorf("an unknown namespace: %v, want NotFound", err)
	}
	if m, err := s.KVNamespace("empty"); err != nil || len(m) != 0 {
		t.Errorf("an empty namespace: %v, %v, want no keys and no error", m, err)
	}
	if got := fmt.Sprint(s.KVNamespaces()); got != "[N empty]" {
		t.Errorf("namespaces %s, want [N empty]", got)
	}
	// A table read before a change does not have the change.
	b.makeKVChanges(1)
	if maps.Equal(s.AllKV()["N"], b.Snapshot().AllKV()["N"]) {
		t.Error("both snapshots have the same table")
	}
}

func TestKeyWithAnEmptyValueExists(t *testing.T) {
	b := newFixture(t)
	exists := func() string {
		_, ok := b.Snapshot().KV("N", "k")
		return fmt.Sprint(ok)
	}
	b.PutKV("N", "k", "", KVCondition{}, Cause{})
	b.want("after it is put", exists(), "true")
	b.DeleteKV("N", "k", KVCondition{}, Cause{})
	b.want("after it is deleted", exists(), "false")
}

func TestBrokersGetNoOtherNamespaceAsOrderConfiguration(t *testing.T) {
	b := newUncheckedFixture(t, Options{KV: KV{"N": {"T": "value"}}})
	if order := b.mustRegister(master, "m").Order; order != nil {
		t.Errorf("the order configuration is %v, want nil", order.Topics)
	}
}
