package overview

import (
	"cmp"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/lang"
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

// bySeverity lists why groups need attention, the worst first. Incomplete figures are left out,
// because their broker is reported.
var bySeverity = []string{"failing", "stuck", "stuck-queues", "falling-behind", "offline"}

// Traffic is the trouble that a console has found by reading brokers.
type Traffic struct {
	issues []api.BrokerIssue
	groups []api.ConsumerGroup // the worst first
	// unrated counts the groups with lag whose TPS is not known yet. Any of them may be stuck.
	unrated int
}

// NewTraffic picks the brokers that cannot be read and the groups that need attention.
func NewTraffic(brokers []api.BrokerTraffic, groups []api.ConsumerGroup) Traffic {
	var t Traffic
	for i := range brokers {
		if issue := brokers[i].Issue; issue != nil {
			t.issues = append(t.issues, *issue)
		}
	}
	for i := range groups {
		if slices.Contains(bySeverity, groups[i].Attention) {
			t.groups = append(t.groups, groups[i])
		}
		if g := &groups[i]; g.State == "unknown" && g.Attention == "" && g.Lag > 0 {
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

// WithTraffic returns the overview with the incidents of t. Unless mayList is set it leaves out the
// names of groups, and the errors of brokers, which may name topics.
func (a *Answer) WithTraffic(t Traffic, mayList bool) *Answer {
	added := slices.Concat(t.brokerIncidents(mayList), t.groupIncidents(mayList))
	if len(added) == 0 && t.unrated == 0 {
		return a
	}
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
		if x.Kind == brokerUnreachable && a.Answer.Template == allWell().Template {
			out.Answer = lang.Say("All topics have routes, but some brokers are not responding.")
			lang.Write(a.language, &out.Answer)
		}
	}
	out.Incidents = append(slices.Clip(a.Incidents), added...)
	out.encode(a.Revision)
	return &out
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
		ID: groupKind, Level: warn, Kind: groupKind, BrokerNames: []string{},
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
		ID: groupKind + "/" + g.Group, Level: warn, Kind: groupKind,
		BrokerNames: []string{}, Groups: []string{g.Group},
		Effect: lang.Say("Lag: {n}.", "n", int(g.Lag)),
	}
	if g.Stale || len(g.MissingBrokers) > 0 {
		x.Effect = lang.Say("Lag: {n} (stale or incomplete).", "n", int(g.Lag))
	}
	switch g.Attention {
	case "failing":
		x.What = lang.Say("Group {group} is failing to consume messages", "group", g.Group)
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
		x.Help = lang.Say("Take a thread dump of its consumers.")
		if len(g.StuckHosts) > 0 {
			x.Help = lang.Say("Take a thread dump of the consumer on {host}.", "host", all(g.StuckHosts))
		}
	}
	return x
}
