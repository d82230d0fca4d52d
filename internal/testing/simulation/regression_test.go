package simulation

import (
	"testing"
)

// These schedules once broke a rule or did worse than Java. Most are as the search found and shrank them.
var regressions = map[string]schedule{
	// The consumers of each node divided other queues.
	"nodes that cannot reach a master keep its queues readable": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, phases: 294},
		faults:  []fault{{at: 29, kind: isolate, on: "node2", lasts: 58}},
	},
	"one node that cannot reach a master keeps its queues readable": {
		cluster: cluster{slaves: []int{0, 0}, phases: 294},
		faults:  []fault{{at: 0, kind: cut, on: "node1", to: "b0", lasts: 60}},
	},
	// Java forgets a broker's topics with its connection, and a node that kept the broker went on routing them.
	"a topic that was moved while a node was cut off leaves its old broker": {
		cluster: cluster{slaves: []int{0, 0}, phases: 459},
		faults:  []fault{{at: 25, kind: isolate, on: "node2", lasts: 31}, {at: 35, kind: moveTopic, on: "b"}},
	},
	// Broadcasting consumers forgot their offsets.
	"a master that pauses stays in the routes of consumers": {
		cluster: cluster{slaves: []int{0, 0}, version4: true, phases: 133},
		faults:  []fault{{at: 15, kind: freeze, on: "b0", lasts: 45}},
	},
	// A wiped master, or a slave, counted as an alternative, and the node offered no queue to write to.
	"the last master that is not wiped stays writable": {
		cluster: cluster{slaves: []int{0, 0}, phases: 982},
		faults: []fault{
			{at: 9, kind: wipe, on: "a", lasts: 88},
			{at: 31, kind: cut, on: "node1", to: "b0", lasts: 60},
		},
	},
	"the only master stays writable although it has a slave": {
		cluster: cluster{slaves: []int{1}, phases: 982},
		faults:  []fault{{at: 0, kind: cut, on: "node1", to: "a0", lasts: 90}},
	},
	// The node routed to it for two minutes.
	"a restored broker that has stopped leaves": {
		cluster: cluster{slaves: []int{0}, phases: 710},
		faults: []fault{
			{at: 5, kind: kill, on: "node3", lasts: 135},
			{at: 116, kind: stop, on: "a0", lasts: 44},
		},
	},
	// The node routed it for good.
	"a topic that is deleted while a node is down does not return": {
		cluster: cluster{slaves: []int{0}, phases: 187},
		faults: []fault{
			{at: 27, kind: kill, on: "node2", lasts: 3},
			{at: 29, kind: deleteTopic},
		},
	},
	// The broker stayed wiped on that node for good.
	"a saved wipe does not outlast the restart of its broker": {
		cluster: cluster{slaves: []int{0}, phases: 874},
		faults: []fault{
			{at: 12, kind: wipe, on: "a", lasts: 66},
			{at: 66, kind: stop, on: "a0", lasts: 3},
			{at: 72, kind: kill, on: "node1", lasts: 3},
		},
	},
	"machines are patched one after another": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, phases: 874},
		faults: []fault{
			{at: 0, kind: wipe, on: "a", lasts: 61},
			{at: 40, kind: reboot, on: "a0", lasts: 20},
			{at: 100, kind: wipe, on: "b", lasts: 61},
			{at: 140, kind: reboot, on: "b0", lasts: 20},
		},
	},
	// Warm nodes were ready at once, so all had only saved brokers, and removed the master instead of suspending it.
	"a master pauses after a rolling restart": {
		cluster: cluster{slaves: []int{0, 0}, phases: 626},
		faults:  []fault{{at: 11, kind: rollingRestart, lasts: 1}, {at: 19, kind: freeze, on: "b0", lasts: 9}},
	},
	// The first part was taken for the whole list, and the topics of the second returned writable.
	"a wiped master registers in parts after it has lost its connection": {
		cluster: cluster{slaves: []int{0, 0}, split: true, versionPerPart: true, phases: 845},
		faults:  []fault{{at: 27, kind: wipe, on: "b", lasts: 22}, {at: 42, kind: reset, on: "node2", to: "b0"}},
	},
	"the second part of a saved master's registration is late": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, split: true, versionPerPart: true, phases: 781},
		faults: []fault{
			{at: 4, kind: powerOff, on: "a0", lasts: 3},
			{at: 30, kind: cut, on: "node3", to: "b0", lasts: 9},
		},
	},
	// The registration with the lower number looked like a restart.
	"a wiped master knows a node under two names": {
		cluster: cluster{slaves: []int{0, 0}, twoNames: true, phases: 658},
		faults:  []fault{{at: 17, kind: wipe, on: "b", lasts: 26}},
	},
	// The list of one peer did not have the node's first broker yet, so that peer seemed to belong to another cluster.
	"a node gets its first broker between the polls of its two peers": {
		cluster: cluster{slaves: []int{1, 2}, shared: true, version4: true, phases: 251},
		faults: []fault{
			{at: 30, kind: powerOff, on: "node1", lasts: 36},
			{at: 30, kind: powerOff, on: "node2", lasts: 33},
			{at: 30, kind: powerOff, on: "node3", lasts: 35},
			{at: 64, kind: freeze, on: "a0", lasts: 20},
		},
	},
	// The only saved broker was not on the peers yet, so they seemed foreign, and the route lacked the master.
	"a node boots with the old master while its peers know only the new one": {
		cluster: cluster{slaves: []int{1}, shared: true, version4: true, jobs: "LITE", phases: 288},
		faults: []fault{
			{at: 6, kind: reboot, on: "a0", lasts: 28},
			{at: 16, kind: swapRoles, on: "a"},
			{at: 29, kind: powerOff, on: "node1", lasts: 33},
			{at: 29, kind: powerOff, on: "node2", lasts: 33},
			{at: 29, kind: powerOff, on: "node3", lasts: 31},
		},
	},
	// The first registration of the new master removed the topic.
	"a slave is elected before it has copied a new topic": {
		cluster: cluster{slaves: []int{0, 0, 1}, phases: 294},
		faults: []fault{
			{at: 100, kind: createTopic, on: "c"},
			{at: 101, kind: kill, on: "c0", lasts: 20},
			{at: 103, kind: swapRoles, on: "c"},
		},
	},
	// The harness took two brief waits, each for another broker, for one long wait.
	"two polls in a row each find a broker that is about to leave": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, phases: 769},
		faults: []fault{
			{at: 15, kind: powerOff, on: "a0", lasts: 130},
			{at: 80, kind: reset, on: "node3", to: "b0"},
			{at: 96, kind: stop, on: "b0", lasts: 5},
		},
	},
	// The model of Java kept the brokers, as our node does without probes.
	"a node loses its brokers during a long pause": {
		cluster: twoMasters,
		faults:  append(cutOff("node1", 20, 140, "a0", "b0"), fault{at: 0, kind: freeze, on: "node1", lasts: 125}),
	},
	// The harness expected the saved file to have the roles from before the election.
	"an election reaches a node that is stopping": {
		cluster: withSlaves,
		faults: []fault{
			{at: 10, kind: reset, on: "node3", to: "b1"},
			{at: 11, kind: stop, on: "node3", lasts: 234},
			{at: 11, kind: swapRoles, on: "b"},
		},
	},
	// Java forgot the topics with the broker, whereas the node routed them for good.
	"a master outlasts its timeout through a pause of the node, and returns without its topics": {
		cluster: twoMasters,
		faults: []fault{
			{at: 10, kind: powerOff, on: "a0", lasts: 150, diskLost: true},
			{at: 105, kind: freeze, on: "node3", lasts: 10},
		},
	},
	"a waiting poll gets a master that died during the node's pause": {
		cluster: cluster{slaves: []int{0, 0}, phases: 866},
		faults: []fault{
			{at: 78, kind: freeze, on: "node2", lasts: 9},
			{at: 78, kind: kill, on: "node1", lasts: 3},
			{at: 86, kind: reuseAddress, on: "a0", lasts: 23},
		},
	},
	"an operator repeats a saved wipe, and an empty peer misses it": {
		cluster: cluster{slaves: []int{0, 0}, phases: 676},
		faults: []fault{
			{at: 8, kind: wipe, on: "b", lasts: 56},
			{at: 63, kind: kill, on: "node1", lasts: 3},
			{at: 63, kind: kill, on: "node2", lasts: 3},
			{at: 63, kind: kill, on: "node3", lasts: 3},
			{at: 90, kind: powerOff, on: "node1", lasts: 3, diskLost: true},
			{at: 92, kind: wipe, on: "b", lasts: 3},
		},
	},
	// The node took the peer for dead, and became ready without the master.
	"the connection to the only complete peer is reset while two nodes catch up": {
		cluster: cluster{slaves: []int{1}, phases: 77},
		faults: []fault{
			{at: 1, kind: rollingRestart, lasts: 2},
			{at: 40, kind: kill, on: "node1", lasts: 12},
			{at: 72, kind: reset, on: "node2", to: "node1"},
		},
	},
	// The harness froze the node while it stopped, which made the stop fail.
	"a node is stopped and frozen in the same second": {
		cluster: cluster{slaves: []int{0}, phases: 1},
		faults:  []fault{{at: 0, kind: stop, on: "node1", lasts: 40}, {at: 0, kind: freeze, on: "node1", lasts: 30}},
	},
	// The late registration had a much lower request number, and was taken for a restart.
	"a late registration over the previous connection does not end a wipe": {
		cluster: cluster{slaves: []int{0}, split: true, versionPerPart: true, phases: 716},
		faults: []fault{
			{at: 7, kind: powerOff, on: "a0", lasts: 5},
			{at: 16, kind: wipe, on: "a", lasts: 47},
			{at: 22, kind: isolate, on: "a0", lasts: 34},
		},
	},
	"a node loses power while its first response waits for a peer": {
		cluster: cluster{slaves: []int{0, 0}, shared: true, phases: 48},
		faults: []fault{
			{at: 13, kind: powerOff, on: "node1", lasts: 32},
			{at: 13, kind: powerOff, on: "node2", lasts: 28},
			{at: 42, kind: powerOff, on: "b0", lasts: 3},
		},
	},
	"a node serves a kept wipe while it stops": {
		cluster: cluster{slaves: []int{1, 0}, shared: true, version4: true, phases: 575},
		faults: []fault{
			{at: 11, kind: rollingRestart, lasts: 1},
			{at: 18, kind: wipe, on: "a", lasts: 65},
			{at: 44, kind: rollingRestart, lasts: 3},
			{at: 59, kind: stop, on: "a0", lasts: 23},
			{at: 73, kind: wipe, on: "b", lasts: 12},
			{at: 81, kind: reboot, on: "node1", lasts: 5},
		},
	},
	"a peer stops while it shares no broker with the other": {
		cluster: cluster{slaves: []int{1}, shared: true, phases: 737},
		faults: []fault{
			{at: 19, kind: powerOff, on: "node3", lasts: 3},
			{at: 35, kind: reboot, on: "a0", lasts: 45},
			{at: 51, kind: cut, on: "node3", to: "a1", lasts: 173},
			{at: 86, kind: reboot, on: "a0", lasts: 200},
		},
	},
	"a deleted topic leaves although its master registers late": {
		cluster: cluster{slaves: []int{0}, phases: 475},
		faults:  []fault{{at: 10, kind: powerOff, on: "node1", lasts: 3}, {at: 12, kind: deleteTopic}},
	},
}

func TestRegressions(t *testing.T) { playAll(t, regressions) }

func TestMasterThatDiesAfterAPauseOfTheNodeLeavesAtOnce(t *testing.T) {
	t.Parallel()
	const killedAt = 28
	s := schedule{
		cluster: twoMasters,
		faults:  []fault{{at: 0, kind: freeze, on: "node1", lasts: 8}, {at: killedAt, kind: kill, on: "b0", lasts: 5}},
	}
	for name, with := range map[string]settings{"Java": likeJava, "default": {}, "recommended": recommended} {
		then := play(t, s, with).history[warmUp+killedAt]
		if then.nodes[0].registered != then.running {
			t.Errorf("%s: node1 has %v, want %v", name, then.nodes[0].registered, then.running)
		}
	}
}

func TestBrokerThatAnswersOutlastsItsConnections(t *testing.T) {
	t.Parallel()
	tw := playTwins(t, schedule{
		cluster: cluster{slaves: []int{0, 0}, phases: 420},
		faults: []fault{
			{at: 10, kind: reset, on: "node1", to: "b0"},
			{at: 47, kind: isolate, on: "a0", lasts: 49}, // for so long that a registration times out
		},
	}, recommended)[0]
	lacksABroker := func(h history) []stretch {
		return tw.stretches(func(second int) bool { return h[second].nodes[0].registered != tw.cluster.brokers() })
	}
	if ours, java := lacksABroker(tw.ours), lacksABroker(tw.java); len(ours) != 0 || len(java) != 2 {
		t.Errorf("node1 lacks a broker in %v, want never; Java's in %v, want twice", ours, java)
	}
}
