package registry

import (
	"maps"
	"slices"
)

// OrderNamespace is the namespace with the order configuration of topics.
const OrderNamespace = "ORDER_TOPIC_CONFIG"

// KV is the key-value table: namespace, key, value. Namespaces may be empty.
type KV map[string]map[string]string

// KVEntry is a value and the revision of its last change.
type KVEntry struct {
	Value    string
	Revision uint64
}

// kvTable is immutable. A change copies the outer map and one namespace.
type kvTable struct {
	spaces map[string]map[string]KVEntry
	order  *OrderConfig // nil if there is none
}

// OrderConfig is the order configuration of all topics, which every registration returns. It is
// shared and must not be changed.
type OrderConfig struct {
	Topics map[string]string
	Memo   Memo
}

// set sets a namespace of a new table.
func (t *kvTable) set(ns string, m map[string]KVEntry) {
	t.spaces[ns] = m
	if ns == OrderNamespace {
		t.order = &OrderConfig{Topics: Values(m)}
	}
}

func (t *kvTable) plain() KV {
	out := make(KV, len(t.spaces))
	for ns, m := range t.spaces {
		out[ns] = Values(m)
	}
	return out
}

// Values returns the values of a namespace.
func Values(m map[string]KVEntry) map[string]string {
	out := make(map[string]string, len(m))
	for k, e := range m {
		out[k] = e.Value
	}
	return out
}

// with returns a copy after a change. The namespace is created if necessary.
func (t *kvTable) with(ch KVChange, revision uint64) *kvTable {
	n := &kvTable{spaces: maps.Clone(t.spaces), order: t.order}
	m := make(map[string]KVEntry)
	maps.Copy(m, t.spaces[ch.Namespace])
	if ch.Op == OpDeleted {
		delete(m, ch.Key)
	} else {
		m[ch.Key] = KVEntry{Value: ch.After, Revision: revision}
	}
	n.set(ch.Namespace, m)
	return n
}

// KV returns a value, and whether the key exists.
func (s *Snapshot) KV(ns, key string) (KVEntry, bool) {
	e, ok := s.kv.spaces[ns][key]
	return e, ok
}

// KVNamespace returns a copy of a namespace, or NotFound.
func (s *Snapshot) KVNamespace(ns string) (map[string]KVEntry, error) {
	m, ok := s.kv.spaces[ns]
	if !ok {
		return nil, &Error{Kind: NotFound, Code: "kv-not-found", Message: "no such namespace"}
	}
	return maps.Clone(m), nil
}

// KVNamespaces returns the sorted names of all namespaces.
func (s *Snapshot) KVNamespaces() []string { return slices.Sorted(maps.Keys(s.kv.spaces)) }

// AllKV returns a copy of the whole table.
func (s *Snapshot) AllKV() KV { return s.kv.plain() }

// KVCondition is a condition for changing a key. The zero value always holds.
type KVCondition struct {
	// Absent requires that the key does not exist, Present that it does.
	Absent, Present bool
	// Revision, if not nil, requires that the key was last changed at this revision, which
	// is 0 for keys loaded at the start.
	Revision *uint64
}

// Holds reports whether the condition holds for a key with the entry e, or without one.
func (c KVCondition) Holds(e KVEntry, set bool) bool {
	return !(c.Absent && set || c.Present && !set) && (c.Revision == nil || set && e.Revision == *c.Revision)
}

// PutKV sets a key. The table is saved before the change becomes visible; if that fails, the
// error is Unsaved and nothing changes. Setting a key to its current value does nothing. A
// missing namespace or key is Invalid; a condition that does not hold is Conflict. created is
// whether the key is new.
func (r *Registry) PutKV(ns, key, value string, when KVCondition, cause Cause) (e KVEntry, created bool, err error) {
	if ns == "" {
		return e, false, InvalidField("namespace", "must be given")
	}
	if key == "" {
		return e, false, InvalidField("key", "must be given")
	}
	e, was, err := r.changeKV(KVChange{Op: OpCreated, Namespace: ns, Key: key, After: value}, when, cause)
	return e, err == nil && !was, err
}

// DeleteKV deletes a key, and reports whether it existed. An empty namespace remains. Errors are
// those of PutKV.
func (r *Registry) DeleteKV(ns, key string, when KVCondition, cause Cause) (removed bool, err error) {
	_, was, err := r.changeKV(KVChange{Op: OpDeleted, Namespace: ns, Key: key}, when, cause)
	return err == nil && was, err
}

// changeKV saves and publishes a change, of which Op is OpDeleted or OpCreated. It returns the
// current entry and whether there was one.
func (r *Registry) changeKV(ch KVChange, when KVCondition, cause Cause) (e KVEntry, was bool, err error) {
	r.kvMu.Lock() // the table cannot change while it is saved without mu
	defer r.kvMu.Unlock()
	e, was = r.Snapshot().KV(ch.Namespace, ch.Key)
	switch {
	case !when.Holds(e, was):
		return e, was, &Error{Kind: Conflict, Code: "precondition-failed", Message: "the key has changed since it was read"}
	case ch.Op == OpDeleted && !was, ch.Op == OpCreated && was && e.Value == ch.After:
		return e, was, nil
	case ch.Op == OpCreated && was:
		ch.Op = OpChanged
	}
	ch.Before = e.Value
	if r.saveKV != nil {
		if err := r.saveKV(r.Snapshot().kv.with(ch, 0).plain()); err != nil {
			return e, was, &Error{Kind: Unsaved, Message: "the key-value table could not be saved, nothing was changed", Err: err}
		}
	}
	r.update(cause, func(d *draft) {
		d.next.kv = d.next.kv.with(ch, d.revision())
		d.change.KV = append(d.change.KV, ch)
		if ch.Namespace == OrderNamespace && ch.Op == OpDeleted {
			d.next.routesRevision = d.revision() // no other trace of it remains
		}
	})
	e, _ = r.Snapshot().KV(ch.Namespace, ch.Key)
	return e, was, nil
}
