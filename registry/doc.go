// Package registry stores which brokers are registered and which topics they have. Readers need
// no lock, and each change is atomic.
//
// # Terms
//
//   - A [Group] is a broker set: the master and slaves of one brokerName.
//   - A [Member] is one broker of a group.
//   - A [Live] is a member's registration, like BrokerLiveInfo in Java.
//   - A [Holder] is the connection over which a member registered.
//
// # Readers
//
// [Registry.Snapshot] returns the whole state at one revision. A snapshot may be kept, and is
// immutable except for the times of heartbeats. It is also consistent: every broker name in a
// topic's queues has a group, that group has at least one member, and every member has a
// registration.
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
// [Registry.Sweep], which the caller must run regularly, removes a member whose registrations and
// heartbeats have stopped. A member is also removed when its connection closes, unless a health probe
// finds the broker alive. If the member registers again before it is removed, it stays. For example,
// once it has registered over a new connection, closing the old one does not remove it.
//
// A member is [Live.Unconfirmed] if it was restored from disk at startup, or kept after its
// connection closed, and has not registered since.
//
// # Locks
//
// Registry.kvMu is held while the key-value table is saved, and Registry.mu is held during a
// transaction. The registry never saves a file or closes a connection while it holds Registry.mu.
//
// # Tests
//
// The scripts in testdata have the expected state after each command. Update them with
// "go test ./registry -run Scripts -update". Random operations run against both the registry and model_test.go.
package registry
