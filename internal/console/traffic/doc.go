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
//
// Brokers keep one subscription for a whole group, so its clients are asked for theirs (subscriptions.go).
//
// When messages wait, cause.go follows them from the queue to the client, with evidence that inspect.go and
// holders.go collect about that group alone. incident.go keeps a finding until readings show a recovery. On
// the way in, store.go checks that a master stores messages in time, and slaves.go that its slaves copy them.
// transactions.go checks that producers commit or roll back their transactional messages.
//
// Pull consumers may commit minutes apart, so their state is unknown while their offsets stand still (checkpoints.go).
//
// # What brokers do not show
//
// A Java group in pop mode may count as fine until its first retry reveals the mode. A silent client may or may not be
// frozen; brokers drop a frozen one after two minutes. Offsets that move back are noted for an hour, without a cause.
// A broker's count of store writes includes transactional and delayed messages more than once. Its count of failed
// writes exists from 4.9.3 on.
//
// Incidents that only this package finds have no history. To record them, it would have to poll brokers while nobody
// is looking.
//
// # Terms
//
// A position is a consumer offset, and the end of a queue is its broker offset. A rate that is unknown
// is NaN, so that every sum with it is unknown too; it becomes nil in the API.
//
// # Adding a figure
//
// A figure takes these steps:
//
//  1. Package brokers sends the request. A new one is also a method of [Broker], and a step of
//     master.askDetails with a bound for each round. responsetime.go says whether to time it.
//  2. A reading keeps it for one topic on one broker, its progress for one group (reading.go).
//     Each is built anew, so reading.compare must carry over what is not read every time (rates.go).
//     BenchmarkLargeCluster shows what a field costs.
//  3. A sum adds up the brokers of a topic, its consumption those of one group (sums.go). Stale
//     parts count for amounts, but not for rates.
//  4. A group adds up its topics for the API (groups.go). assess.go judges the last minutes of its
//     offsets (window.go), and state.go adds what needs no window.
//
// Metrics by broker skip the last step and take [Figures].
//
// # Adding a cause
//
//  1. In cause.go, add a code, and return it from the step at which messages stop, with a sentence each for the problem
//     and the remedy. Return noProof while evidence is missing; a missing response proves nothing. After inserting a
//     step, correct the position constants.
//  2. If the cause needs new evidence, add the request to package brokers, and send it from inspect.go.
//  3. List the code in GroupCause in api/traffic.go, translate the sentences, and run "make generate".
//  4. Add a case to cause_test.go, and one to the drill in interop/scenarios/drill.py.
package traffic
