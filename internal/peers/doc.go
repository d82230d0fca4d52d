// Package peers compares this name server with its peers, the other name servers of its cluster.
// While this server lacks broker registrations, it also relays the peers' routes to clients.
//
// RocketMQ needs no communication between name servers: each broker registers with all of them. If
// one server loses a broker, its clients see different queues than other clients do. Comparing
// finds such differences, and relaying keeps routes complete until the brokers have registered
// again. Peers may be Java name servers, so they are queried with the same requests that RocketMQ's
// tools and clients send.
//
// A [Watcher] runs everything that is described below.
//
// # Terms
//
//   - A member is a master or slave of a broker set.
//   - A service is a program other than a RocketMQ broker, such as a message bridge, that
//     registers over REST.
//   - A member is unconfirmed if it was restored from disk or lost its connection, and has not
//     registered since. Otherwise it is confirmed.
//   - A server is behind while its peers have more recent broker registrations than it has.
//   - A wipe is the removal of a broker set's write permission by WIPE_WRITE_PERM_OF_BROKER.
//
// # Connecting to peers
//
// The peer list follows DNS changes, so peers come and go (list.go). This server keeps one
// peerClient for each peer. The peerClient makes all connections to that peer, for both comparing
// and relaying. It also keeps the peer's latest broker list, called the peer's inventory
// (client.go, poll.go).
//
// # Comparing
//
// [Compare] compares two servers once. A comparer repeats the comparison with one peer
// (comparer.go). It reports a difference only if it still exists after [Options.RecheckDelay],
// because a broker's registration does not reach all servers at once. Write permissions are
// compared on all peers at the same moment (wipes.go).
//
// # Relaying
//
// A server may be behind after it starts, loses all its brokers or is drained. During that time it
// polls its peers. One goroutine compares their inventories with the local registry to decide
// whether the server is behind (evaluator.go, membership.go, parts.go). It publishes the result as an
// immutable value, which package readgate reads for each request (relay.go).
//
// While the server is behind or drained, [Watcher.Route] fetches the route from a peer (fetch.go, link.go) and
// merges it with the local route, one broker set at a time (merge.go). Nothing is copied into the
// registry.
//
// Which brokers the peers have decides whether a server is behind, not how many. A count cannot tell a dead saved broker
// from a live one, or a peer from a server of another cluster. While no peer responds, their last lists count, or else a
// server that is cut off would tell its clients that their topics do not exist. A server that has reached no peer in its
// first 10 seconds has no evidence that it is behind, and responds "no route".
//
// A server that is behind and responds "busy" leaves the connection open, because a client that moved could lose queues
// on a server that has only some of the brokers.
//
// # Changes
//
// Relaying changes the local registry in one case only. If a wipe was loaded from disk, but a peer
// shows the broker set as writable, the write permission is restored (saved_wipes.go). Peers are
// changed only by [Watcher.FanOut], at an operator's request.
package peers
