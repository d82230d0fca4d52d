package simulation

import (
	"testing"

	"fingerpost/internal/testing/nstest"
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
	costRelay: {{ // a0 dies before it has registered with node2, which then gets it from node3
		cluster: cluster{slaves: []int{0, 0}, shared: true, jobs: orderFlag, phases: 354},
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
	costLuck: {{ // Java's node1 is empty while a0 is away, so its clients keep a0
		cluster: twoMasters,
		faults:  append(cutOff("node1", 30, 70, "a0", "b0"), fault{at: 50, kind: kill, on: "a0", lasts: 6}),
	}},
	costUnproven: {{ // the probes reach a stranger, and no peer knows better
		cluster: cluster{slaves: []int{0, 0}, jobs: orderFlag, phases: 294},
		faults: []fault{
			{at: 0, kind: stop, on: "node1", lasts: 5},
			{at: 0, kind: stop, on: "node2", lasts: 5},
			{at: 0, kind: stop, on: "node3", lasts: 5},
			{at: 1, kind: reuseAddress, on: "a0", lasts: 140},
		},
	}},
	costTopic: {{ // node2 misses the deletion from b0, and has saved the topic
		cluster: cluster{slaves: []int{1, 2}, shared: true, version4: true, phases: 549},
		faults: []fault{
			{at: 23, kind: moveTopic, on: "a"},
			{at: 23, kind: reboot, on: "node2", lasts: 3},
			{at: 62, kind: powerOff, on: "node1", lasts: 7},
		},
	}},
}

// A cost that no longer shows must be removed, here and in the manual.
func TestEachCostIsReal(t *testing.T) {
	nstest.Slow(t, "plays schedules on three nodes")
	for _, c := range costs {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if len(examples[c.name]) == 0 {
				t.Error("there is no example")
			}
			for _, s := range examples[c.name] {
				each := s.configurations()
				found := playTwins(t, s, each[len(each)-1])[0].findings()
				if !shows(found, c.name) || len(unexplained(found)) > 0 {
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
		{what: measureNames[failedSends], cause: keptBroker, overdue: keptBroker},
		{what: measureNames[consumedTwice], cause: suspension},
		{what: measureNames[failedSends], cause: relayedBroker, overdue: relayedBroker},
		{what: measureNames[failedSends], cause: missingBroker | stillTrue},
		{what: ruleSettles, cause: keptTopic},
		{what: rules[0].name, cause: suspension},
	} {
		if names := costsOf(f); names != nil {
			t.Errorf("%v is explained by %q", f, names)
		}
	}
}
