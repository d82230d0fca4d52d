// Package brokerprobe sends brokers a cheap request several times per timeout, and tells the registry
// which of them have stopped responding and which cannot be probed. It also removes the brokers that have no
// connection to this server and fail a probe.
//
// Probes use a connection of their own, because a broker logs an error if a request comes back over the connection that it opened.
//
// verdict.go has the decision, prober.go the schedule, target.go the probes of one broker, and conn.go
// the connection, with the rule for where it may go. restored.go has the policy for the brokers of a warm restart.
package brokerprobe
