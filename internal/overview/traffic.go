package overview

import (
	"cmp"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// Kinds of incidents that are found by reading brokers.
const (
	groupKind         = "group"
	brokerUnreachable = "broker-unreachable"
	brokerDenied      = "broker-denied"
	brokerBusy        = "broker-busy"
)

// maxGroupIncidents is the number of groups that get an incident of their own.
const maxGroupIncidents = 3

// Why groups need attention, the worst first. The list of groups shows the severe ones in red too.
var (
	severe     = []string{"subscriptions-differ", "offset-ahead", "failing", "stuck", "stuck-queues", "offline"}
	bySeverity = slices.Concat(severe, []string{"falling-behind", "dead-letters", "incomplete"})
)

func groupLevel(g *api.ConsumerGroup) string {
	if slices.Contains(severe, g.Attention) {
		return bad
	}
	return warn
}

// Traffic is the trouble that a console has found by reading brokers. The zero value is that of a
// server without a console.
type Traffic struct {
	read   bool
	issues []api.BrokerIssue
	groups []api.ConsumerGroup // the worst first
	// unrated counts the groups with lag whose TPS is not known yet. Any of them may be stuck.
	unrated int
}

// NewTraffic picks the brokers that cannot be read and the groups that need attention.
func NewTraffic(brokers []api.BrokerTraffic, groups []api.ConsumerGroup) Traffic {
	t := Traffic{read: true}
	for i := range brokers {
		if issue := brokers[i].Issue; issue != nil {
			t.issues = append(t.issues, *issue)
		}
	}
	for i := range groups {
		if slices.Contains(bySeverity, groups[i].Attention) {
			t.groups = append(t.groups, groups[i])
		}
		if isUnrated(&groups[i]) {
			t.unrated++
		}
	}
	slices.SortStableFunc(t.groups, func(a, b api.ConsumerGroup) int {
		return cmp.Or(
			cmp.Compare(slices.Index(bySeverity, a.Attention), slices.Index(bySeverity, b.Attention)),
			cmp.Compare(b.Lag, a.Lag),
		)
	})
	return t
}

// isUnrated reports whether a group has lag, and the next reading will tell its state.
func isUnrated(g *api.ConsumerGroup) bool {
	lasts := func(issue api.BrokerIssue) bool { return issue.Source != "slave" && issue.Cause != "waiting" }
	return g.State == "unknown" && g.Attention == "" && g.Lag > 0 && !slices.ContainsFunc(g.BrokerIssues, lasts)
}

// WithTraffic returns the overview with the incidents of t. Unless mayList is set it leaves out the
// names of groups, and the errors of brokers, which may name topics.
func (a *Answer) WithTraffic(t Traffic, mayList bool) *Answer {
	if !t.read {
		return a
	}
	added := slices.Concat(t.brokerIncidents(mayList), t.groupIncidents(mayList))
	out := *a
	if t.unrated > 0 {
		// This is normal after an idle period, so it is an incident only if the note is taken.
		if x := t.unratedIncident(); a.Note.Template == "" {
			out.Note = x.What
			lang.Write(a.language, &out.Note)
		} else {
			added = append(added, x)
		}
	}
	for i := range added {
		x := &added[i]
		lang.Write(a.language, &x.What, &x.Effect, &x.Help)
	}
	out.Incidents = append(slices.Clip(a.Incidents), added...)
	if len(added) > 0 {
		badFirst := []string{bad, warn}
		slices.SortStableFunc(out.Incidents, func(x, y api.Incident) int {
			return cmp.Compare(slices.Index(badFirst, x.Level), slices.Index(badFirst, y.Level))
		})
	}
	if a.Answer.Template == allWell().Template {
		out.Answer = routesAnswer(countBrokers(out.Incidents), len(t.groups))
		lang.Write(a.language, &out.Answer)
	}
	out.encode(a.Revision)
	return &out
}

// routesAnswer is a console's headline while all topics have routes. It promises no more than that: a
// broker may reject every message for a reason that it does not report.
func routesAnswer(brokers, groups int) api.Sentence {
	switch {
	case brokers > 0 && groups > 0:
		return lang.Say("All topics have routes. Needing attention: {brokers}, and {n} of the consumer groups.", "brokers", brokers, "n", groups)
	case brokers > 0:
		return lang.Say("All topics have routes. Brokers that need attention: {n}.", "n", brokers)
	case groups > 0:
		return lang.Say("All topics have routes. Consumer groups that need attention: {n}.", "n", groups)
	}
	return lang.Say("All topics have routes.")
}

// countBrokers returns how many brokers the incidents concern.
func countBrokers(incidents []api.Incident) int {
	names := make(map[string]bool)
	for i := range incidents {
		for _, name := range incidents[i].BrokerNames {
			names[name] = true
		}
	}
	return len(names)
}

// brokerIncidents returns one incident for all brokers with the same cause.
func (t Traffic) brokerIncidents(withErrors bool) (out []api.Incident) {
	type key struct{ cause, setting string }
	names := make(map[key][]string)
	var firsts []api.BrokerIssue
	for _, issue := range t.issues {
		k := key{cause: issue.Cause, setting: issue.Setting}
		if names[k] == nil {
			firsts = append(firsts, issue)
		}
		names[k] = append(names[k], issue.BrokerName)
	}
	for _, issue := range firsts {
		if !withErrors {
			issue.Error = ""
		}
		if x, ok := brokerIncident(issue, names[key{cause: issue.Cause, setting: issue.Setting}]); ok {
			out = append(out, x)
		}
	}
	return out
}

// brokerIncident describes brokers by the issue of the first. There is none for a master that went
// offline, which the registry shows.
func brokerIncident(issue api.BrokerIssue, names []string) (api.Incident, bool) {
	x := api.Incident{Level: warn, BrokerNames: names, Effect: lang.Say("Lag and TPS may be stale or incomplete.")}
	if issue.Error != "" {
		x.Effect = lang.Say("Lag and TPS may be stale or incomplete. Cause: {detail}", "detail", issue.Error)
	}
	switch issue.Cause {
	case "unreachable":
		x.Kind = brokerUnreachable
		x.What = lang.Say("No response from {broker}", "broker", all(names))
		x.Help = lang.Say("Check that the broker is running and that the console can reach its registered address.")
	case "denied":
		x.Kind = brokerDenied
		x.What = lang.Say("Access denied by {broker}", "broker", all(names))
		x.Help = lang.Say("Check the setting {setting}.", "setting", issue.Setting)
	case "busy", "waiting":
		x.Kind = brokerBusy
		x.What = lang.Say("Waiting for a response from {broker}", "broker", all(names))
		x.Help = lang.Say("If this persists, check the broker's load and GC pauses.")
		if issue.Setting != "" {
			x.What = lang.Say("The response of {broker} is too large", "broker", all(names))
			x.Help = lang.Say("Check the setting {setting}.", "setting", issue.Setting)
		}
	default:
		return x, false
	}
	x.ID = x.Kind + "/" + names[0]
	return x, true
}

// groupIncidents returns an incident for each of the worst groups, and one for the rest.
func (t Traffic) groupIncidents(withNames bool) (out []api.Incident) {
	rest := t.groups
	for withNames && len(rest) > 0 && (len(out) < maxGroupIncidents || len(rest) == 1) {
		out, rest = append(out, groupIncident(&rest[0])), rest[1:]
	}
	if len(rest) == 0 {
		return out
	}
	var names []string
	lag := 0
	for i := range rest {
		names = append(names, rest[i].Group)
		lag += int(rest[i].Lag)
	}
	x := api.Incident{
		ID: groupKind, Level: groupLevel(&rest[0]), Kind: groupKind, BrokerNames: []string{},
		What:   lang.Say("Consumer groups that need attention: {n}", "n", len(rest)),
		Effect: lang.Say("Lag: {n}.", "n", lag),
		Help:   lang.Say("See the list of consumer groups."),
	}
	if withNames {
		x.Groups = names[:min(len(names), maxNames)]
		x.What = lang.Say("{group} also need attention", "group", all(names))
	}
	return append(out, x)
}

func (t Traffic) unratedIncident() api.Incident {
	return api.Incident{
		ID: "groups-unknown", Level: warn, Kind: groupKind, BrokerNames: []string{},
		What:   lang.Say("Consumer groups with lag whose state is not known yet: {n}. Check again in 15 s.", "n", t.unrated),
		Effect: lang.Say("Lag and TPS may be stale or incomplete."),
		Help:   lang.Say("See the list of consumer groups."),
	}
}

func groupIncident(g *api.ConsumerGroup) api.Incident {
	x := api.Incident{
		ID: groupKind + "/" + g.Group, Level: groupLevel(g), Kind: groupKind,
		BrokerNames: []string{}, Groups: []string{g.Group},
		Effect: lang.Say("Lag: {n}.", "n", int(g.Lag)),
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
	case "failing", "dead-letters":
		x.What = lang.Say("Group {group} is failing to consume messages", "group", g.Group)
		if g.Attention == "dead-letters" {
			x.What = lang.Say("The DLQ of group {group} is growing", "group", g.Group)
		}
		x.Effect = lang.Say("Pending retries: {n}. DLQ: {n2}.", "n", int(g.Retrying), "n2", int(g.DeadLetters))
		x.Help = lang.Say("Look for errors in the consumers' logs.")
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
			x.Help = lang.Say("Look at the waiting message (see the group's page), or take a thread dump on {host}.",
				"host", all(g.StuckHosts))
		}
	}
	return x
}
