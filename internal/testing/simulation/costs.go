package simulation

import "slices"

// cost is a known way in which the recommended settings can do worse than Java. The manual names each, and
// costs_test.go has a schedule that shows it.
type cost struct {
	name string
	// It explains these causes in findings about these measures or rules.
	causes cause
	of     []string
	// passes are those of the causes that it explains only if they end within the tolerance.
	passes cause
}

// The names of the costs.
const (
	costSteering  = "producers depend on the other masters"
	costShortWait = "a silent broker leaves a few seconds later"
	costStandIn   = "a saved or relayed route can be out of date"
	costMemory    = `a node that missed "allow writes" can keep a broker read-only for longer`
	costLuck      = "clients can be slower to use a broker that returns quickly"
)

var costs = []cost{
	{name: costSteering, causes: suspension, of: []string{measureNames[failedSends], measureNames[skipped]}},
	{name: costShortWait, causes: keptBroker, passes: keptBroker, of: measureNames[:]},
	{name: costStandIn, causes: relay | restoredBroker, of: measureNames[:]},
	{name: costMemory, causes: unbrokenMemory, of: append(measureNames[:], ruleSettles)},
	{name: costLuck, causes: outdatedTruth | otherPoll, passes: otherPoll, of: measureNames[:]},
}

// costsOf returns the names of the costs that together explain all causes of a finding, or nil.
func costsOf(f finding) (names []string) {
	rest := f.cause
	for _, c := range costs {
		if f.cause&c.causes != 0 && f.persistent&c.passes == 0 && slices.Contains(c.of, f.what) {
			names = append(names, c.name)
			rest &^= c.causes
		}
	}
	if rest != 0 {
		return nil
	}
	return names
}

// unexplained returns the findings that are no named costs.
func unexplained(found []finding) []finding {
	return slices.DeleteFunc(slices.Clone(found), func(f finding) bool { return costsOf(f) != nil })
}
