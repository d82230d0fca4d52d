package overview

import (
	"cmp"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// Why groups need attention, the worst first. The list of groups shows the severe ones in red too.
var (
	severe     = []string{"subscriptions-differ", "offset-ahead", "failing", "stuck", "stuck-queues", "offline"}
	bySeverity = slices.Concat(severe, []string{"falling-behind", "dead-letters", "incomplete"})
)

// findGroups returns the consumer groups that need attention, the worst first, and those that cannot be judged yet.
func findGroups(groups []api.ConsumerGroup) (found []finding) {
	var troubled []*api.ConsumerGroup
	unrated := 0
	for i := range groups {
		if g := &groups[i]; slices.Contains(bySeverity, g.Attention) {
			troubled = append(troubled, g)
		} else if isUnrated(g) {
			unrated++
		}
	}
	slices.SortStableFunc(troubled, func(a, b *api.ConsumerGroup) int {
		return cmp.Compare(slices.Index(bySeverity, a.Attention), slices.Index(bySeverity, b.Attention))
	})
	for _, g := range troubled {
		found = append(found, describeGroup(g))
	}
	if unrated > 0 {
		found = append(found, finding{Incident: api.Incident{
			ID: "groups-unknown", Level: warn, Kind: groupKind, BrokerNames: []string{},
			What:   lang.Say("The state of {groups} with lag is not known yet", "groups", unrated),
			Effect: lang.Say("The console reads brokers only while somebody looks, and needs two readings to tell a stuck group from a busy one."),
			Help:   lang.Say("Check again in 15 s."),
		}})
	}
	return found
}

// isUnrated reports whether a group has lag, and the next reading will tell its state.
func isUnrated(g *api.ConsumerGroup) bool {
	lasts := func(issue api.BrokerIssue) bool { return issue.Source != "slave" && issue.Cause != "waiting" }
	return isUnjudged(g) && g.InPerSecond == nil && !slices.ContainsFunc(g.BrokerIssues, lasts)
}

// isUnjudged reports whether a group has lag, and nobody can tell whether that is a problem.
func isUnjudged(g *api.ConsumerGroup) bool {
	return g.State == "unknown" && g.Attention == "" && g.Lag > 0
}

// describeGroup states the symptom, and puts the cause in its place if one is proven.
func describeGroup(g *api.ConsumerGroup) finding {
	x := api.Incident{
		ID: groupKind + "/" + g.Group, Level: warn, Kind: groupKind, BrokerNames: []string{}, Groups: []string{g.Group},
		Effect: lang.Say("Lag: {n}.", "n", int(g.Lag)),
	}
	if slices.Contains(severe, g.Attention) {
		x.Level = bad
	}
	if g.Stale || len(g.MissingBrokers) > 0 {
		x.Effect = lang.Say("Lag: {n} (stale or incomplete).", "n", int(g.Lag))
	}
	switch g.Attention {
	case "subscriptions-differ":
		x.What = lang.Say("The clients of group {group} have different subscriptions", "group", g.Group)
		x.Effect = lang.Say("Messages are skipped without being consumed.")
		x.Help = lang.Say("Give all clients the same topics and tags, or use separate groups.")
	case "offset-ahead":
		x.What = lang.Say("The offsets of group {group} are ahead of the broker's", "group", g.Group)
		x.Effect = lang.Say("New messages may be skipped.")
		x.Help = lang.Say("If the topic was recreated, reset the group's offsets to the start.")
	case "incomplete":
		x.What = lang.Say("A broker does not report all figures of group {group}", "group", g.Group)
		x.Help = lang.Say("The group's page names the broker and the cause.")
	case "failing":
		x.What = lang.Say("Group {group} is failing to consume messages", "group", g.Group)
		x.Effect = lang.Say("Failed messages are retried, and then moved to the DLQ, which holds {messages}.", "messages", int(g.DeadLetters))
		x.Help = lang.Say("Look for errors in the consumers' logs.")
	case "dead-letters":
		x.What = lang.Say("Group {group} has new dead letters", "group", g.Group)
		x.Effect = lang.Say("Its DLQ holds {messages}.", "messages", int(g.DeadLetters))
		if at := g.LastDeadLetterAt; at != nil {
			x.Effect = lang.Say("The last dead letter arrived {for} ago. The DLQ holds {messages}.", "for", at.Time, "messages", int(g.DeadLetters))
		}
		x.Help = lang.Say("Look for errors in the consumers' logs. This warning ends ten minutes after the last dead letter.")
	case "falling-behind":
		x.What = lang.Say("Group {group} is falling behind", "group", g.Group)
	case "offline":
		x.What = lang.Say("Group {group} has no consumer online", "group", g.Group)
	default:
		x.What = lang.Say("Group {group} has stuck queues", "group", g.Group)
	}
	found := finding{Incident: x, lag: g.Lag}
	found.explain(g.Cause)
	return found
}

// explain adds what the console has found on the path of the waiting messages. cause may be nil.
func (x *finding) explain(cause *api.GroupCause) {
	switch {
	case cause == nil && x.Help.Template == "":
		x.Help = lang.Say("See the list of consumer groups.")
	case cause == nil:
	case cause.Code == "unknown":
		x.Help = cause.What
	default:
		x.What, x.Help = cause.What, cause.Help
		if cause.Code == "no-master" {
			x.causeID = masterOf(cause.BrokerName)
		}
	}
}
