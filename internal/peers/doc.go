// Package peers is what a name server does with the others. RocketMQ needs no communication between
// name servers: each broker registers with all of them, and if one has lost a broker, its clients see
// other queues than the rest. This package finds such differences, and bridges the time until the
// brokers have registered again. Peers may be Java name servers; they are read with the requests of
// RocketMQ's own tools and clients.
//
// # The list of peers
//
// A DNS name with several addresses stands for a peer at each of them, so peers come and go (list.go).
//
// # Comparing
//
// [Compare] compares two servers once. A [Watcher] compares this server with its peers repeatedly. It
// confirms a difference after [Options.Recheck], because brokers register with one server after another.
//
// # Being behind
//
// After its start, after it has lost all its brokers, and while it holds brokers from a warm restart, a
// server may be behind. It then polls each peer for an inventory of its brokers (poll.go). One goroutine
// derives an immutable state from the inventories and the registry (judge.go, evidence.go), and queries
// only load it (behind.go).
//
// While the server is behind, [Watcher.Route] asks a peer (fetch.go, link.go) and takes each broker of
// the route from whichever server knows it better (merge.go). Nothing is copied into the registry.
//
// # Changes
//
// The watcher changes this server only to end a restored wipe that the peers no longer have
// (settle.go). Only [Watcher.FanOut] changes peers, for an operator.
package peers
