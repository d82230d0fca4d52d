// Package simulation searches for situations in which the recommended settings do worse than Java's name servers.
//
// Three nodes run in one [testing/synctest] bubble, assembled as the server assembles them, on a network in memory.
// Brokers and clients are models of RocketMQ's rules that exchange real frames with the nodes. Sends and the division
// of queues are not played, but computed from the routes that the clients hold.
//
// A schedule is a cluster and a list of faults. It is played twice: with peers, probes and warm restart, and with the
// default settings, which stand for Java (make diff compares those with the real one). Each play leaves a history with
// one moment per second. A finding is either of these:
//
//   - One of the rules in rules.go is broken.
//   - Clients suffer more than their twins: see compare.go.
//
// A finding fails the test unless its cause is one of the costs in costs.go, which the manual names. The schedule is
// then shrunk, and printed as a literal for a regression test.
//
// The seed determines a schedule, but not the order of goroutines that wake at the same instant. The models keep
// their timers apart, so that two plays of a schedule rarely differ.
//
// Not simulated: load, TLS, HTTP, zones, static topics, slaves that act as masters, peers of another cluster, clients
// that start during a fault, and the delays of TCP's retransmissions.
package simulation
