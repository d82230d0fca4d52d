// Package peers compares this name server with the other name servers of its cluster, and relays their routes while
// this server lacks brokers.
//
// RocketMQ needs no communication between name servers: each broker registers with all of them. If one server loses a
// broker, its clients see different queues than other clients do. This package finds such differences, and covers the
// time until the brokers have registered again. Peers may be Java name servers, so they are queried with the same
// requests that RocketMQ's tools and clients send.
//
// A [Watcher] combines the parts below. Comparing and relaying both reach a peer through that peer's reader.
//
// # Terms
//
// A member is a master or slave of a broker set. A service is a member that is not a RocketMQ broker. A member is
// unconfirmed if it was restored from disk or lost its connection, and has not registered since; otherwise it is
// confirmed. A server is behind while its peers have more recent broker registrations than it has. A wipe is the
// removal of a broker's write permission by WIPE_WRITE_PERM_OF_BROKER.
//
// # Reading
//
// The peer list follows DNS changes, so peers come and go (list.go). Each peer has one reader, which makes all
// connections to the peer and keeps the peer's latest broker list, called its inventory (reader.go, poll.go).
//
// # Comparing
//
// [Compare] compares two servers once. A comparer repeats the comparison with one peer (comparer.go). It reports a
// difference only after [Options.Recheck], because brokers register with one server after another. Write permissions
// are compared on all peers at the same moment (wipes.go).
//
// # Relaying
//
// A server may be behind after it starts and after it loses all its brokers. During that time the readers poll the
// peers. One goroutine derives an immutable state from the inventories and the registry (evaluator.go, membership.go),
// and queries only load that state (relay.go).
//
// While the server is behind, [Watcher.Route] fetches the route from a peer (fetch.go, link.go) and merges it with the
// local route, broker by broker (merge.go). Nothing is copied into the registry.
//
// # Changes
//
// The relay changes the registry in one case only: it lifts a wipe that was restored from disk if a peer no longer has
// the wipe (saved_wipes.go). Peers are changed only by [Watcher.FanOut], at an operator's request.
package peers
