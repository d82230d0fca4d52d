// Package traffic asks brokers for their figures while somebody is interested, and sums them up: how
// far consumer groups are behind, how many messages come and go, and how the brokers are.
//
// Each master has a goroutine, so a slow one delays nobody else. It asks for the positions of all
// groups first and for the ends of queues after that, so that lag is never negative. What does not
// move is asked ever more rarely.
//
// While a master cannot be read, a slave is; without one the last values remain, marked as stale.
//
// Two kinds of groups have no positions on brokers: broadcasting ones, and those that have not
// committed any yet. They are found by their retry topics. Consumers of a proxy are not known to
// brokers, so a group that has only those counts as offline while it has nothing to
// consume, unless it has retry topics of pop.
package traffic
