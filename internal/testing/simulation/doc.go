// Package simulation searches for situations in which nodes break the manual's rules, or do worse than Java's.
//
// Three nodes run in one [testing/synctest] bubble, assembled as the server assembles them, on a network in memory.
// Brokers and clients are models of RocketMQ's rules that exchange real frames with the nodes. Sends and the division
// of queues are not played, but computed from the routes that the clients hold.
//
// A schedule is a cluster and a list of faults. It is played with each of the configurations in settings.go, and with
// a model of Java: our node with the default settings (make diff compares those with the real one), which drops brokers
// by the rules in rules_java.go. Each play leaves a history with one moment per second. A finding is either of these:
//
//   - One of the rules in rules*.go is broken. They say what must happen by when, and what must not.
//   - Clients suffer more than their twins with Java: see compare.go.
//
// A finding fails the test unless its cause is one of the costs in costs.go, which the manual names, and stays within
// that cost's limit. The schedule is then shrunk, and printed with its seed, which "make simulate SEED=N SCHEDULES=1"
// plays again. Fix the cause, and add the schedule to regression_test.go. If the harm is unavoidable, name it as a cost
// with a time limit, in costs.go and in docs/high-availability.md. Never change the generator to avoid a failure.
//
// If you change what the manual promises, change its rule in rules*.go and its schedule in behaviour_test.go.
//
// The model of Java shares our graceful stop and most of docs/differences.md, so it cannot show harm that they do.
//
// The seed determines a schedule, but not the order of goroutines that wake at the same instant. The models keep
// their timers apart, so that two plays of a schedule rarely differ.
//
// A drained node serves only HTTP, so the rules judge it from the cancel on.
//
// Not simulated: load, TLS, HTTP, zones, static topics, slaves that act as masters or serve reads, notices to brokers,
// peers of another cluster or release, needWaitForService, and TCP's acknowledgements and retransmissions.
package simulation
