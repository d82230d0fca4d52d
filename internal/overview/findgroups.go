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
	// delays are those that a broker can cause.
	delays = []string{"stuck", "stuck-queues", "falling-behind", "incomplete"}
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
		return cmp.Or(cmp.Compare(slices.Index(bySeverity, a.Attention), slices.Index(bySeverity, b.Attention)), cmp.Compare(b.Lag, a.Lag))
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
	return g.State == "unknown" && g.Attention == "" && g.Lag > 0 && !slices.ContainsFunc(g.BrokerIssues, lasts)
}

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
		x.Help = lang.Say("Add consumers, or investigate why they are slow.")
	case "offline":
		x.What = lang.Say("Group {group} has no consumer online", "group", g.Group)
		x.Help = lang.Say("Start its consumers, or delete the group if it is no longer used.")
	default:
		x.What = lang.Say("Group {group} has stuck queues", "group", g.Group)
		x.Help = lang.Say("Look at the waiting message (see the group's page), or take a thread dump of its consumers.")
		if len(g.StuckHosts) > 0 {
			x.Help = lang.Say("Look at the waiting message (see the group's page), or take a thread dump on {host}.", "host", all(g.StuckHosts))
		}
	}
	return finding{Incident: x, lag: g.Lag}
}

// blameBrokers points the advice for delayed groups to the first of the sorted findings that can delay them.
func (f *facts) blameBrokers(found []finding) {
	suspects := slices.DeleteFunc(slices.Clone(found), func(x finding) bool {
		k, _ := kindOf(x.Kind)
		return !k.delaysConsumers || x.ID != masterOf(x.BrokerNames[0])
	})
	if f.traffic == nil || len(suspects) == 0 {
		return
	}
	delayed := make(map[string]*api.ConsumerGroup)
	for i := range f.traffic.Groups {
		if g := &f.traffic.Groups[i]; slices.Contains(delays, g.Attention) {
			delayed[groupKind+"/"+g.Group] = g
		}
	}
	for i := range found {
		g := delayed[found[i].ID]
		if g == nil {
			continue
		}
		brokers := f.brokersOf(g)
		if cause := slices.IndexFunc(suspects, func(x finding) bool { return brokers[x.BrokerNames[0]] }); cause >= 0 {
			found[i].causeID, found[i].Help = suspects[cause].ID, checkBrokerFirst(suspects[cause].BrokerNames[0], g)
		}
	}
}

func checkBrokerFirst(broker string, g *api.ConsumerGroup) api.Sentence {
	if len(g.StuckHosts) > 0 {
		return lang.Say("Check {broker} first, which may be the cause. If the queues stay stuck, take a thread dump on {host}.",
			"broker", broker, "host", all(g.StuckHosts))
	}
	return lang.Say("Check {broker} first, which is the likely cause.", "broker", broker)
}

// brokersOf returns the brokers that a group consumes from.
func (f *facts) brokersOf(g *api.ConsumerGroup) map[string]bool {
	brokers := make(map[string]bool)
	for _, broker := range g.MissingBrokers {
		brokers[broker] = true
	}
	for _, issue := range g.BrokerIssues {
		brokers[issue.BrokerName] = true
	}
	for i := range f.traffic.Topics {
		consumed := &f.traffic.Topics[i]
		if !slices.Contains(consumed.Groups, g.Group) {
			continue
		}
		if t := f.Snapshot.Topic(consumed.Topic); t != nil {
			for _, q := range t.Queues() {
				brokers[q.Broker] = true
			}
		}
	}
	return brokers
}
