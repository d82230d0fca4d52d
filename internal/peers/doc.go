// Package peers is what a name server does with the others. RocketMQ needs no communication between
// name servers: each broker registers with all of them, and if one has lost a broker, its clients see
// other queues than the rest. This package finds such differences, and bridges the time until the
// brokers have registered again. Peers may be Java name servers; they are read with the requests of
// RocketMQ's own tools and clients.
//
// A [Watcher] joins the following parts. Comparing and relaying share only the readers.
//
// # Reading
//
// The list of peers follows DNS names, so peers come and go (list.go). Each peer has one reader, which alone
// connects to it, and keeps an inventory of what it last said about its brokers (reader.go, poll.go).
//
// # Comparing
//
// [Compare] compares two servers once. A comparer does that with one peer repeatedly (comparer.go). It confirms a
// difference after [Options.Recheck], because brokers register with one server after another. Write permissions
// are compared on all peers at the same moment (wipes.go).
//
// # Relaying
//
// After its start, and after it has lost all its brokers, a server may be behind. The relay then has the readers
// poll. One goroutine derives an immutable state from the inventories and the registry (judge.go, evidence.go), and
// queries only load it (relay.go).
//
// While the server is behind, [Watcher.Route] asks a peer (fetch.go, link.go) and takes each broker of
// the route from whichever server knows it better (merge.go). Nothing is copied into the registry.
//
// # Changes
//
// The relay changes this server only to end a saved wipe that the peers no longer have (settle.go). Only
// [Watcher.FanOut] changes peers, for an operator.
package peers
