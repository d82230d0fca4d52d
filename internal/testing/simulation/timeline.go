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
	text := fmt.Sprintf("has %v", n.registered)
	for topic, r := range n.served {
		text += fmt.Sprintf(", %s reads %v writes %v", topicNames[topic], r.readable, r.targets())
	}
	for i, set := range []brokerSet{n.restored, n.suspended, n.wiped} {
		if set != 0 {
			text += fmt.Sprintf(", %s %v", []string{"restored", "suspended", "wiped"}[i], set)
		}
	}
	if n.behind {
		text += ", behind"
	}
	return text
}
