package simulation

import (
	"fmt"
	"strings"
)

// timeline lists how the state of each node changed in both twins.
func (tw *twins) timeline() string {
	var b strings.Builder
	for second := warmUp; second < len(tw.ours); second++ {
		for node := range nodeCount {
			if state := tw.ours[second].nodes[node]; state != tw.ours[second-1].nodes[node] {
				fmt.Fprintf(&b, "%4d ours %s %v\n", second-warmUp, nodeName(node), state)
			}
			if state := tw.java[second].nodes[node]; state != tw.java[second-1].nodes[node] {
				fmt.Fprintf(&b, "%4d Java %s %v\n", second-warmUp, nodeName(node), state)
			}
		}
	}
	return b.String()
}

func (n nodeState) String() string {
	if !n.observed {
		return "does not answer"
	}
	parts := []string{fmt.Sprint("has ", n.registered)}
	for topic, r := range n.served {
		parts = append(parts, fmt.Sprintf("%s reads %v writes %v", topicNames[topic], r.readable, r.targets()))
	}
	addIf := func(condition bool, part ...any) {
		if condition {
			parts = append(parts, fmt.Sprint(part...))
		}
	}
	addIf(n.restored != 0, "restored ", n.restored)
	addIf(n.suspended != 0, "suspended ", n.suspended)
	addIf(n.wiped != 0, "wiped ", n.wiped)
	addIf(n.behind, "behind")
	return strings.Join(parts, ", ")
}
