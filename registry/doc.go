// Package registry stores which brokers are registered and which topics they have. Readers need
// no lock, and each change is atomic.
//
// # Readers
//
// [Registry.Snapshot] returns the whole state at one revision. It is immutable and consistent,
// and may be kept. Only the times of heartbeats change. Every broker that a topic names has a group
// with members, and these have registrations.
//
// # Writers
//
// One writer at a time works on a draft, which shares everything with the current snapshot except
// what it changes, and then publishes it. A transaction is one revision and one [Change]. A
// transaction that changes nothing has no revision and notifies nobody. Slow work, such as
// comparing a registration of 50,000 topics with the last one, is done before the lock is taken.
// A transaction that fails or panics changes nothing. [Registry.If] adds a precondition to it.
//
// # Subscribers
//
// [Registry.Subscribe] atomically returns a snapshot and subscribes to every later change. The
// registry never waits for a subscriber: one whose buffer is full is closed and must subscribe
// again. Revisions are consecutive.
//
// # Members
//
// A member is a registered broker. It is removed when its registrations and heartbeats stop, or
// when its [Holder] ends, if it has one and no probe finds it alive. A removal never affects a later registration: a member
// that has registered over a new connection no longer depends on the old one. A member that was restored, or that
// stays without its connection, is [Live.Unconfirmed].
//
// # Locks
//
// There are two: kvMu is held while the key-value table is saved, and mu by the writer. Neither
// saving files nor evicting holders happens under mu.
package registry
