package simulation

import (
	"slices"
	"testing"
)

// examples has the schedules that show each cost.
var examples = map[string][]schedule{
	costSteering: {
		{ // a0 is back, but some producers do not know that yet when b0 is killed
			cluster: cluster{slaves: []int{0, 0}, phases: 436},
			faults: []fault{
				{at: 4, kind: isolate, on: "a0", lasts: 18},
				{at: 27, kind: kill, on: "b0", lasts: 3},
			},
		},
		{ // a0 has lost its topics but is still in their routes, and node2 steers its producers there
			cluster: cluster{slaves: []int{1, 0}, phases: 993},
			faults: []fault{
				{at: 8, kind: stop, on: "a0", lasts: 3, diskLost: true},
				{at: 41, kind: cut, on: "node2", to: "b0", lasts: 57},
			},
		},
	},
	costShortWait: {{ // a client polls just after the nodes have closed the idle connection
		cluster: cluster{slaves: []int{0, 0}, phases: 708},
		faults:  []fault{{at: 1, kind: isolate, on: "a0", lasts: 170}},
	}},
	costStandIn: {{ // a0 dies before it has registered with node2, which then gets it from node3
		cluster: cluster{slaves: []int{0, 0}, shared: true, ordered: true, phases: 354},
		faults: []fault{
			{at: 9, kind: powerOff, on: "node2", lasts: 12},
			{at: 43, kind: powerOff, on: "a0", lasts: 65},
		},
	}},
	costMemory: {
		{ // node3 misses the end of the wipe; Java's forgets the wipe with the broker's connection
			cluster: cluster{slaves: []int{0, 0}, phases: 27},
			faults: []fault{
				{at: 11, kind: wipe, on: "b", lasts: 32},
				{at: 38, kind: isolate, on: "node3", lasts: 68},
			},
		},
	},
	costLuck: {{ // Java's node3 is empty when the only master is wiped, so its clients go on sending
		cluster: cluster{slaves: []int{0}, phases: 205},
		faults: []fault{
			{at: 29, kind: kill, on: "node2", lasts: 3},
			{at: 31, kind: reboot, on: "node3", lasts: 9},
			{at: 50, kind: wipe, on: "a", lasts: 42},
		},
	}},
}

// A cost that no longer shows must be removed, here and in the manual.
func TestEachCostIsReal(t *testing.T) {
	for _, c := range costs {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if len(examples[c.name]) == 0 {
				t.Error("there is no example")
			}
			for _, s := range examples[c.name] {
				found := playTwins(t, s).findings()
				shows := slices.ContainsFunc(found, func(f finding) bool { return slices.Contains(costsOf(f), c.name) })
				if !shows || len(unexplained(found)) > 0 {
					t.Errorf("%v\nhas the findings %v", s, found)
				}
			}
		})
	}
}

func TestCostsExplainNothingElse(t *testing.T) {
	for _, f := range []finding{
		{what: measureNames[failedSends]},
		{what: measureNames[failedSends], cause: suspension | unknown},
		{what: measureNames[failedSends], cause: keptBroker, persistent: keptBroker},
		{what: measureNames[consumedTwice], cause: suspension},
		{what: ruleSettles, cause: keptWipe, persistent: keptWipe},
		{what: rules[0].name, cause: suspension, persistent: suspension},
	} {
		if names := costsOf(f); names != nil {
			t.Errorf("%v is explained by %q", f, names)
		}
	}
}
