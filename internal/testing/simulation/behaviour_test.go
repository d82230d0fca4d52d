package simulation

import (
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// In these clusters b1 registers in second 1, a0 in 4, b0 in 9, a1 in 20 and c0 in 26, and so on every 30 seconds.
var (
	twoMasters   = cluster{slaves: []int{0, 0}, phases: 294}
	threeMasters = cluster{slaves: []int{0, 0, 0}, phases: 294}
	withSlaves   = cluster{slaves: []int{1, 1}, phases: 294}
)

// cutOff returns the faults that make a node lose some brokers at once.
func cutOff(node string, at, lasts int, brokers ...string) (faults []fault) {
	for _, broker := range brokers {
		faults = append(faults,
			fault{at: at, kind: cut, on: node, to: broker, lasts: lasts},
			fault{at: at + 1, kind: reset, on: node, to: broker},
		)
	}
	return faults
}

// behaviours put the nodes into each situation that a rule is about.
var behaviours = map[string]schedule{
	"a master freezes until it expires": {
		cluster: withSlaves,
		faults:  []fault{{at: 0, kind: freeze, on: "b0", lasts: 135}},
	},
	"brokers restart before and during a drain": {
		cluster: threeMasters,
		faults: []fault{
			{at: 0, kind: stop, on: "a0", lasts: 20},
			{at: 10, kind: drain, on: "node1", lasts: 45},
			{at: 15, kind: kill, on: "b0", lasts: 5},
		},
	},
	"masters pause, alone and together": {
		cluster: twoMasters,
		faults: []fault{
			{at: 0, kind: freeze, on: "a0", lasts: 6},
			{at: 12, kind: cut, on: "node1", to: "b0", lasts: 14},
			{at: 35, kind: freeze, on: "a0", lasts: 25},
			{at: 40, kind: freeze, on: "b0", lasts: 16},
		},
	},
	"a node pauses": {
		cluster: twoMasters,
		faults: []fault{
			{at: 10, kind: freeze, on: "node1", lasts: 14},
			{at: 0, kind: freeze, on: "node2", lasts: 135},
			{at: 20, kind: freeze, on: "a0", lasts: 9},
		},
	},
	"a drained node loses a broker, and then pauses": {
		cluster: twoMasters,
		faults: append(cutOff("node1", 6, 10, "a0"),
			fault{at: 5, kind: drain, on: "node1", lasts: 15},
			fault{at: 18, kind: freeze, on: "node1", lasts: 10},
		),
	},
	"a drained node loses a broker, and then restarts": {
		cluster: cluster{slaves: []int{0, 0}, phases: 975},
		faults: []fault{
			{at: 17, kind: drain, on: "node2", lasts: 92},
			{at: 26, kind: reuseAddress, on: "b0", lasts: 3},
			{at: 104, kind: reboot, on: "node2", lasts: 3},
		},
	},
	"brokers lose their connections, and then respond, fall silent or exit": {
		cluster: withSlaves,
		faults: []fault{
			{at: 10, kind: reset, on: "node1", to: "a0"},
			{at: 10, kind: reset, on: "node1", to: "b0"},
			{at: 36, kind: reset, on: "node2", to: "a0"},
			{at: 38, kind: freeze, on: "a0", lasts: 15},
			{at: 40, kind: reset, on: "node3", to: "a0"},
			{at: 71, kind: reset, on: "node1", to: "b0"},
			{at: 73, kind: kill, on: "b0", lasts: 8},
		},
	},
	"a firewall stops the probes": {
		cluster: cluster{slaves: []int{0, 0}, firewall: true, phases: 294},
		faults:  []fault{{at: 0, kind: freeze, on: "a0", lasts: 20}, {at: 30, kind: kill, on: "a0", lasts: 10}},
	},
	"a node is cut off from the brokers while they change": {
		cluster: threeMasters,
		faults: append(cutOff("node1", 0, 75, "a0", "b0", "c0"),
			fault{at: 12, kind: wipe, on: "b", lasts: 8},
			fault{at: 22, kind: freeze, on: "c0", lasts: 18},
			fault{at: 42, kind: moveTopic, on: "c"},
			fault{at: 52, kind: kill, on: "a0", lasts: 10},
		),
	},
	"a node is cut off from the brokers, and then from one peer after the other": {
		cluster: withSlaves,
		faults: append(cutOff("node1", 0, 55, "a0", "a1", "b0", "b1"),
			fault{at: 12, kind: freeze, on: "node2", lasts: 30},
			fault{at: 25, kind: cut, on: "node1", to: "node3", lasts: 12},
		),
	},
	"a node loses one broker that its peers keep": {cluster: twoMasters, faults: cutOff("node1", 0, 40, "a0")},
	"a restarted node never hears from one broker, and sees another leave": {
		cluster: threeMasters,
		faults: []fault{
			{at: 0, kind: kill, on: "node1", lasts: 3},
			{at: 0, kind: cut, on: "node1", to: "a0", lasts: 80},
			{at: 30, kind: cut, on: "node2", to: "b0", lasts: 40},
			{at: 30, kind: cut, on: "node3", to: "b0", lasts: 40},
			{at: 31, kind: stop, on: "b0", lasts: 30},
		},
	},
	"the peers of a restarted node have different brokers": {
		cluster: threeMasters,
		faults: append(cutOff("node2", 0, 60, "c0"),
			fault{at: 30, kind: stop, on: "node1", lasts: 3},
			fault{at: 36, kind: wipe, on: "b", lasts: 12},
		),
	},
	"a restarted node reaches only a peer that is behind itself": {
		cluster: cluster{slaves: []int{1, 0, 0}, phases: 294},
		faults: []fault{
			{at: 0, kind: stop, on: "node2", lasts: 3},
			{at: 2, kind: stop, on: "node1", lasts: 4, diskLost: true},
			{at: 2, kind: cut, on: "node1", to: "node3", lasts: 30},
		},
	},
	"a node and its only peer restart, the peer without its file": {
		cluster: threeMasters,
		faults: []fault{
			{at: 0, kind: kill, on: "node3", lasts: 30},
			{at: 0, kind: stop, on: "node1", lasts: 3},
			{at: 0, kind: stop, on: "node2", lasts: 3, diskLost: true},
		},
	},
	"a node starts while its peers are down": {
		cluster: twoMasters,
		faults: []fault{
			{at: 0, kind: kill, on: "node1", lasts: 3},
			{at: 0, kind: kill, on: "node2", lasts: 25},
			{at: 0, kind: kill, on: "node3", lasts: 25},
		},
	},
	"a frozen peer delays the second part of each registration with a restarted node": {
		cluster: cluster{slaves: []int{0, 0}, split: true, phases: 294},
		faults: []fault{
			{at: 70, kind: kill, on: "node1", lasts: 3, diskLost: true},
			{at: 70, kind: freeze, on: "node3", lasts: 55},
		},
	},
	"all nodes restart together": {
		cluster: withSlaves,
		faults: []fault{
			{at: 0, kind: wipe, on: "a", lasts: 70},
			{at: 15, kind: stop, on: "node1", lasts: 3},
			{at: 15, kind: kill, on: "node2", lasts: 4},
			{at: 15, kind: powerOff, on: "node3", lasts: 5, diskLost: true},
		},
	},
	"a stranger gets a master's address while a node is down": {
		cluster: withSlaves,
		faults:  []fault{{at: 30, kind: stop, on: "node1", lasts: 5}, {at: 31, kind: reuseAddress, on: "a0", lasts: 135}},
	},
	"a slave takes over while a node is down": {
		cluster: withSlaves,
		faults: []fault{
			{at: 0, kind: swapRoles, on: "a"},
			{at: 25, kind: stop, on: "node1", lasts: 5},
			{at: 26, kind: reuseAddress, on: "a1", lasts: 50},
			{at: 27, kind: swapRoles, on: "a", diskLost: true},
		},
	},
	"a topic is deleted while a node is down": {
		cluster: cluster{slaves: []int{0, 0}, split: true, phases: 294},
		faults:  []fault{{at: 10, kind: stop, on: "node1", lasts: 4}, {at: 12, kind: deleteTopic}},
	},
	"a topic is created on a master that has lost its connection": {
		cluster: threeMasters,
		faults:  []fault{{at: 0, kind: reset, on: "node1", to: "c0"}, {at: 1, kind: createTopic, on: "c"}},
	},
	"wiped masters restart unseen": {
		cluster: twoMasters,
		faults: []fault{
			{at: 0, kind: wipe, on: "a", lasts: 60},
			{at: 0, kind: wipe, on: "b", lasts: 100},
			{at: 35, kind: powerOff, on: "a0", lasts: 3},
			{at: 65, kind: stop, on: "node1", lasts: 8},
			{at: 66, kind: stop, on: "b0", lasts: 3},
		},
	},
	"a wiped master restarts unseen on a new disk, soon after its last start": {
		cluster: twoMasters,
		faults: []fault{
			{at: 0, kind: kill, on: "a0", lasts: 3},
			{at: 5, kind: wipe, on: "a", lasts: 30},
			{at: 8, kind: powerOff, on: "a0", lasts: 3, diskLost: true},
		},
	},
	"a wiped master with a slave returns": {
		cluster: cluster{slaves: []int{1, 0}, split: true, phases: 294},
		faults:  []fault{{at: 0, kind: wipe, on: "a", lasts: 60}, {at: 5, kind: stop, on: "a0", lasts: 10}},
	},
	"a wipe ends while a node is down": {
		cluster: twoMasters,
		faults: []fault{
			{at: 0, kind: wipe, on: "a", lasts: 8},
			{at: 0, kind: wipe, on: "b", lasts: 90},
			{at: 5, kind: stop, on: "node1", lasts: 7},
		},
	},
	"a node and a master boot together while only one peer runs": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, phases: 294},
		faults:  []fault{{at: 0, kind: kill, on: "node3", lasts: 30}, {at: 5, kind: reboot, on: "a0", lasts: 12}},
	},
	"the name of the peers is slow to resolve, or does not": {
		cluster: cluster{slaves: []int{0, 0}, dns: true, phases: 294},
		faults: []fault{
			{at: 0, kind: stop, on: "node1", lasts: 3},
			{at: 0, kind: breakDNS, on: "node1", lasts: 15, millis: 1900},
			{at: 40, kind: stop, on: "node2", lasts: 3},
			{at: 40, kind: breakDNS, on: "node2", lasts: 8},
		},
	},
}

func TestNodesBehaveAsTheManualSays(t *testing.T) { playAll(t, behaviours) }

// playAll plays each schedule in its configurations, and reports what no cost explains.
func playAll(t *testing.T, schedules map[string]schedule) {
	t.Helper()
	testenv.Long(t, "plays schedules on three nodes")
	for name, s := range schedules {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, tw := range playTwins(t, s, s.configurations()...) {
				reportAll(t, tw, unexplained(tw.findings()))
			}
		})
	}
}

func TestOnlySafeTopicsAreSteered(t *testing.T) {
	nstest.Slow(t, "plays schedules on three nodes")
	for _, kinds := range [][]topicKind{steeredKinds, orderedKinds, sparedKinds} {
		for _, kind := range kinds {
			t.Run(string(kind), func(t *testing.T) {
				t.Parallel()
				s := schedule{cluster: twoMasters, faults: []fault{{at: 0, kind: freeze, on: "b0", lasts: 15}}}
				s.cluster.jobs = kind
				state := play(t, s, recommended).history[warmUp+probeSeconds+2].nodes[0]
				isSteered := state.served[jobs] != state.own[jobs]
				if state.suspended == 0 || isSteered != s.cluster.isSteered(jobs) {
					t.Errorf("node1 %v", state)
				}
			})
		}
	}
}

func TestWarmRestartAloneRemovesAFailedMaster(t *testing.T) {
	nstest.Slow(t, "plays schedules on three nodes")
	restart := fault{at: 10, kind: stop, on: "node1", lasts: 4}
	for name, failure := range map[string]fault{
		"exits while the node is down":   {at: 13, kind: kill, on: "b0", lasts: 40},
		"freezes while the node is down": {at: 13, kind: freeze, on: "b0", lasts: 40},
		"freezes after the start":        {at: 17, kind: freeze, on: "b0", lasts: 40},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := schedule{cluster: twoMasters, faults: []fault{restart, failure}}
			m := play(t, s, onlyWarmRestart).history[warmUp+failure.at+keptSilence+1]
			if state, healthy := m.nodes[0], m.fromApps.answering; state.unconfirmed != healthy || state.served[orders].targets() != healthy {
				t.Errorf("node1 %v", state)
			}
		})
	}
}

// configurations returns those in which a schedule can differ. A warm restart matters only if a node restarts.
func (s schedule) configurations() []settings {
	for _, f := range s.faults {
		endsProcess := f.kind == kill || f.kind == stop || f.kind == powerOff || f.kind == reboot
		if f.kind == rollingRestart || endsProcess && (isNode(f.on) || s.cluster.shared) {
			return configurations
		}
	}
	return []settings{recommended}
}

func reportAll(t *testing.T, tw *twins, found []finding) {
	t.Helper()
	for _, f := range found {
		t.Errorf("%v: %v", tw.settings, f)
	}
	if len(found) > 0 {
		t.Log("\n" + tw.timeline())
	}
}
