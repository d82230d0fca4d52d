// Package registry stores which brokers are registered and which topics they have. Readers need
// no lock, and each change is atomic.
//
// # Readers
//
// [Registry.Snapshot] returns the whole state at one revision. A snapshot may be kept, and is immutable except for
// the times of heartbeats. It is also consistent: every broker name in a topic's queues has a [Group] (a broker set)
// with at least one [Member] (a master or slave), and every member has a stored registration, its [Live].
//
// # Writers
//
// One writer at a time edits a copy-on-write draft of the current snapshot, and then publishes the draft. Each such
// transaction creates one revision and one [Change]. A transaction that changes nothing creates no revision and
// notifies nobody. Slow work, such as comparing a registration of 50,000 topics with the previous registration, is
// done before the lock is taken. A transaction that fails or panics changes nothing. [Registry.If] adds a
// precondition to a transaction.
//
// # Subscribers
//
// [Registry.Subscribe] atomically returns a snapshot and subscribes to every later change. The registry never waits
// for a subscriber. If a subscription's buffer is full, the subscription is closed and its reader must subscribe
// again. Revisions are consecutive.
//
// # Members
//
// A member is a registered broker. It is removed when its registrations and heartbeats stop. It is also removed when
// its connection (a [Holder]) closes, unless a probe finds the broker alive. A removal never affects a later
// registration: a member that has registered over a new connection no longer depends on the old connection. A member
// that was restored after a warm restart, or that was kept after its connection closed, is [Live.Unconfirmed].
//
// # Locks
//
// Registry.kvMu is held while the key-value table is saved, and Registry.mu is held during a transaction. Files are
// never saved, and holders are never evicted, under Registry.mu.
package registry
