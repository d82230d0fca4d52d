package simulation

import "slices"

// cost is a known way in which our settings can do worse than Java. The manual names each, and costs_test.go has a
// schedule that shows it.
type cost struct {
	name string
	// The cost explains these causes, in findings about the measures or rules that "of" lists.
	causes cause
	of     []string
	// limit is for how many seconds on end a node may hand out such a route. A client keeps it until its next poll.
	limit int
	// unlimited are the causes to which limit does not apply.
	unlimited cause
}

// The names of the costs.
const (
	costSteering  = "producers depend on the other masters"
	costShortWait = "a silent broker leaves a few seconds later"
	costRelay     = "a relayed route is only as good as the peer's"
	costMemory    = `a node that missed "allow writes" can keep a broker read-only for longer`
	costLuck      = "clients can be slower to use a broker that returns quickly"
	costUnproven  = "an unconfirmed broker can stay for two minutes"
	costTopic     = "a deleted topic can stay for two minutes"
)

// untilRepaired is the limit of a cost that lasts until an operator or the end of a fault removes its condition.
const untilRepaired = longAgo

var (
	ofSends = []string{measureNames[failedSends], measureNames[failedStarts], measureNames[skipped]}
	ofAll   = measureNames[:]
)

var costs = []cost{
	{name: costSteering, causes: suspension, of: ofSends, limit: expiry + sweepTime},
	{name: costShortWait, causes: keptBroker, of: ofAll, limit: keptSilence + 1},
	{name: costRelay, causes: relayedBroker | gapOnBoth, of: ofAll, limit: expiry + sweepTime},
	{name: costMemory, causes: keptWipe, of: append(ofSends, ruleSettles), limit: untilRepaired},
	{name: costLuck, causes: outdatedTruth | otherPoll, of: ofAll, limit: tolerance},
	{name: costUnproven, causes: unprovenBroker, of: ofAll, limit: expiry + sweepTime},
	{name: costTopic, causes: keptTopic | keptTopicOfSlaves, of: ofAll, limit: expiry + sweepTime, unlimited: keptTopicOfSlaves},
}

// limitOf returns the limit of the cost that explains a reason.
func limitOf(reason cause) int {
	for _, c := range costs {
		if c.causes&^c.unlimited&reason != 0 {
			return c.limit
		}
	}
	return untilRepaired
}

func (c cost) excuses(f finding) bool {
	return f.cause&c.causes != 0 && f.overdue&c.causes == 0 && slices.Contains(c.of, f.what)
}

// unexcused returns the causes of a finding that no cost explains. A route that is true needs no excuse.
func (f finding) unexcused() cause {
	rest := f.cause &^ stillTrue
	for _, c := range costs {
		if c.excuses(f) {
			rest &^= c.causes
		}
	}
	return rest
}

// costsOf returns the names of the costs that together explain all causes of a finding, or nil.
func costsOf(f finding) (names []string) {
	for _, c := range costs {
		if c.excuses(f) && f.unexcused() == 0 {
			names = append(names, c.name)
		}
	}
	return names
}

// unexplained returns the findings that are no named costs.
func unexplained(found []finding) []finding {
	return slices.DeleteFunc(slices.Clone(found), func(f finding) bool { return costsOf(f) != nil })
}
