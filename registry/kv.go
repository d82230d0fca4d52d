package registry

import (
	"maps"
	"slices"
)

// OrderNamespace is the KV config namespace that maps each ordered topic to its orderTopicConf.
const OrderNamespace = "ORDER_TOPIC_CONFIG"

// KV is the key-value table, indexed by namespace and then by key. A namespace may have no keys.
type KV map[string]map[string]string

// KVEntry is a value and the revision of its last change.
type KVEntry struct {
	Value    string
	Revision uint64
}

// kvTable is one immutable version of the KV config. A change copies the outer map and the affected
// namespace.
type kvTable struct {
	namespaces  map[string]map[string]KVEntry
	orderConfig *OrderConfig // nil if OrderNamespace does not exist
}

// OrderConfig holds the ORDER_TOPIC_CONFIG namespace, which brokers get in response to a
// registration. It is shared and must not be changed.
type OrderConfig struct {
	Topics map[string]string // orderTopicConf by topic name
	Memo   Memo              // caches the encoded form of Topics
}

// setNamespace stores a namespace. It modifies t, so t must not be visible to readers yet.
func (t *kvTable) setNamespace(ns string, entries map[string]KVEntry) {
	t.namespaces[ns] = entries
	if ns == OrderNamespace {
		t.orderConfig = &OrderConfig{Topics: Values(entries)}
	}
}

func (t *kvTable) toKV() KV {
	out := make(KV, len(t.namespaces))
	for ns, m := range t.namespaces {
		out[ns] = Values(m)
	}
	return out
}

// Values converts the entries of a namespace to a plain key-value map, without revisions.
func Values(m map[string]KVEntry) map[string]string {
	out := make(map[string]string, len(m))
	for k, e := range m {
		out[k] = e.Value
	}
	return out
}

// withChange returns a copy of the table with ch applied. The namespace is created if necessary.
func (t *kvTable) withChange(ch KVChange, revision uint64) *kvTable {
	updated := &kvTable{namespaces: maps.Clone(t.namespaces), orderConfig: t.orderConfig}

	entries := make(map[string]KVEntry)
	maps.Copy(entries, t.namespaces[ch.Namespace])
	if ch.Op == OpDeleted {
		delete(entries, ch.Key)
	} else {
		entries[ch.Key] = KVEntry{Value: ch.After, Revision: revision}
	}

	updated.setNamespace(ch.Namespace, entries)
	return updated
}

// KV returns a value, and whether the key exists.
func (s *Snapshot) KV(ns, key string) (KVEntry, bool) {
	e, ok := s.kv.namespaces[ns][key]
	return e, ok
}

// KVNamespace returns a copy of a namespace, or an error of the kind NotFound.
func (s *Snapshot) KVNamespace(ns string) (map[string]KVEntry, error) {
	m, ok := s.kv.namespaces[ns]
	if !ok {
		return nil, &Error{Kind: NotFound, Code: "kv-not-found", Message: "no such namespace"}
	}
	return maps.Clone(m), nil
}

// KVNamespaces returns the sorted names of all namespaces.
func (s *Snapshot) KVNamespaces() []string { return slices.Sorted(maps.Keys(s.kv.namespaces)) }

// AllKV returns a copy of the whole table.
func (s *Snapshot) AllKV() KV { return s.kv.toKV() }

// KVCondition is a condition for changing a key. The zero value always holds.
type KVCondition struct {
	// Absent requires that the key does not exist, Present that it does.
	Absent, Present bool
	// Revision, if not nil, requires that the key was last changed at this revision, which
	// is 0 for keys loaded at the start.
	Revision *uint64
}

// Holds reports whether a key meets the condition. e is the key's entry, if the key exists.
func (c KVCondition) Holds(e KVEntry, exists bool) bool {
	return !((c.Absent && exists) || (c.Present && !exists)) &&
		(c.Revision == nil || (exists && e.Revision == *c.Revision))
}

// PutKV sets a key, and reports in created whether the key is new. Setting a key to its current
// value does nothing. The table is saved before the change becomes visible.
//
// After an error, nothing has changed. The error's kind is:
//   - Invalid, if ns or key is empty.
//   - Conflict, if the condition does not hold.
//   - Unsaved, if the table cannot be saved.
func (r *Registry) PutKV(
	ns, key, value string, condition KVCondition, cause Cause,
) (e KVEntry, created bool, err error) {
	if ns == "" {
		return e, false, InvalidField("namespace", "must be given")
	}
	if key == "" {
		return e, false, InvalidField("key", "must be given")
	}

	e, existed, err := r.changeKV(KVChange{Op: OpCreated, Namespace: ns, Key: key, After: value}, condition, cause)
	return e, err == nil && !existed, err
}

// DeleteKV deletes a key, and reports whether it existed. The namespace remains even if it is now empty. Like PutKV,
// DeleteKV can fail with Unsaved or Conflict.
func (r *Registry) DeleteKV(ns, key string, condition KVCondition, cause Cause) (removed bool, err error) {
	_, existed, err := r.changeKV(KVChange{Op: OpDeleted, Namespace: ns, Key: key}, condition, cause)
	return err == nil && existed, err
}

// RestoreKV creates a namespace with all its values in one change, whereas PutKV copies the namespace for each key.
// It does not save the table, and does nothing if the namespace exists or there are no values.
func (r *Registry) RestoreKV(ns string, values map[string]string, cause Cause) {
	r.update(cause, func(d *draft) {
		if _, exists := d.next.kv.namespaces[ns]; exists || len(values) == 0 {
			return
		}

		entries := make(map[string]KVEntry, len(values))
		for _, key := range slices.Sorted(maps.Keys(values)) {
			entries[key] = KVEntry{Value: values[key], Revision: d.revision()}
			d.change.KV = append(d.change.KV, KVChange{Op: OpCreated, Namespace: ns, Key: key, After: values[key]})
		}

		d.next.kv = &kvTable{namespaces: maps.Clone(d.next.kv.namespaces), orderConfig: d.next.kv.orderConfig}
		d.next.kv.setNamespace(ns, entries)
	})
}

func unsavedKVError(err error) error {
	return &Error{Kind: Unsaved, Message: "the key-value table could not be saved, nothing was changed", Err: err}
}

// changeKV saves a change and makes it visible. ch.Op must be OpDeleted or OpCreated; OpCreated
// also overwrites an existing key. changeKV returns the key's current entry, and whether the key
// existed before the call.
func (r *Registry) changeKV(ch KVChange, condition KVCondition, cause Cause) (e KVEntry, existed bool, err error) {
	if err := r.kvMu.LockUnlessStuck(); err != nil { // r.mu is not held during the save
		return e, false, unsavedKVError(err)
	}
	defer r.kvMu.Unlock()

	e, existed = r.Snapshot().KV(ch.Namespace, ch.Key)
	switch {
	case !condition.Holds(e, existed):
		return e, existed, &Error{
			Kind:    Conflict,
			Code:    "precondition-failed",
			Message: "the key has changed since it was read",
		}
	case ch.Op == OpDeleted && !existed,
		ch.Op == OpCreated && existed && e.Value == ch.After:
		return e, existed, nil
	case ch.Op == OpCreated && existed:
		ch.Op = OpChanged
	}
	ch.Before = e.Value

	if r.saveKV != nil {
		if err := r.saveKV(r.Snapshot().kv.withChange(ch, 0).toKV()); err != nil {
			return e, existed, unsavedKVError(err)
		}
	}

	r.update(cause, func(d *draft) {
		d.next.kv = d.next.kv.withChange(ch, d.revision())
		d.change.KV = append(d.change.KV, ch)
		if ch.Namespace == OrderNamespace && ch.Op == OpDeleted {
			// The topic's route has changed, so its revision must rise. The route normally takes
			// the new revision from the ORDER_TOPIC_CONFIG entry, but that entry is gone. Raise the
			// revision of all routes instead.
			d.next.allRoutesRevision = d.revision()
		}
	})

	e, _ = r.Snapshot().KV(ch.Namespace, ch.Key)
	return e, existed, nil
}
