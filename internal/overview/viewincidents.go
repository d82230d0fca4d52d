package overview

import (
	"reflect"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

const (
	// maxUnmerged is how many findings (detected problems) of one kind and level are listed
	// separately. If there are more, all are merged into one incident, because they probably share
	// a cause, such as a network failure.
	maxUnmerged = 5
	// maxListedGroups is the number of consumer groups that are listed one by one.
	maxListedGroups = 3
)

// incidentsOf converts findings to API incidents, keeping their order and merging large numbers of similar findings.
// Unless showDetails is set, it leaves out the names of topics and consumer groups, and the errors
// of brokers.
func incidentsOf(findings []finding, showDetails bool) []api.Incident {
	byMergeKey := make(map[string][]finding)
	mergeKeys := mergeKeysOf(findings)
	for i, mergeKey := range mergeKeys {
		byMergeKey[mergeKey] = append(byMergeKey[mergeKey], findings[i])
	}
	groupLimit := 0
	if showDetails {
		groupLimit = maxListedGroups
		if len(byMergeKey[kindConsumerGroup]) == maxListedGroups+1 { // summarizing a single extra group would save no space
			groupLimit++
		}
	}
	out, countByMergeKey := []api.Incident{}, make(map[string]int)
	for i, x := range findings {
		if !showDetails {
			x.Incident = x.redacted()
		}
		mergeKey := mergeKeys[i]
		position, similar := countByMergeKey[mergeKey], byMergeKey[mergeKey]
		countByMergeKey[mergeKey]++
		switch {
		case mergeKey == kindConsumerGroup && position == groupLimit:
			out = append(out, mergeGroupFindings(similar[position:], showDetails))
		case mergeKey == kindConsumerGroup && position > groupLimit:
		case mergeKey == kindConsumerGroup, mergeKey == "", len(similar) <= maxUnmerged:
			out = append(out, x.Incident)
		case position == 0:
			x.ID = mergeKey
			out = append(out, mergeBrokerFindings(x.Incident, similar, showDetails))
		}
	}
	return out
}

// mergeKey returns a key that is equal for findings that may be merged, or "" if x is never merged.
func (x *finding) mergeKey() string {
	if len(x.Groups) > 0 {
		return kindConsumerGroup
	}
	if k, _ := kindOf(x.Kind); k.describeBrokers != nil {
		return x.Kind + "/" + x.Level
	}
	return ""
}

// mergeBrokerFindings merges similar findings about brokers into one incident. The caller passes
// the first finding's incident as the starting value of merged.
func mergeBrokerFindings(x api.Incident, findings []finding, withNames bool) api.Incident {
	x.BrokerNames, x.Restorable = nil, nil
	x.Effect, x.Help = mergedEffect(x.Effect, findings), inPlural(x.Help)
	zone := findings[0].zone
	var outages []*outage
	seenOutages := make(map[*outage]bool)
	for i := range findings {
		other := &findings[i]
		x.BrokerNames, x.Restorable = append(x.BrokerNames, other.BrokerNames...), append(x.Restorable, other.Restorable...)
		if other.Since.Before(x.Since.Time) {
			x.Since = other.Since
		}
		if other.zone != zone {
			zone = ""
		}
		if !reflect.DeepEqual(other.Help, findings[0].Help) {
			x.Help = lang.Say("Look for what these brokers have in common, such as a network, a rack or a deployment.")
		}
		for _, o := range other.outages {
			if !seenOutages[o] {
				seenOutages[o], outages = true, append(outages, o)
			}
		}
	}
	x.BrokerNames = slices.Compact(slices.Sorted(slices.Values(x.BrokerNames)))
	k, _ := kindOf(x.Kind)
	x.What = inZone(k.describeBrokers(nameList(x.BrokerNames)), zone)
	if x.Topics, x.TopicNames = countTopics(outages); x.Topics > 0 {
		x.Effect = effectOf(outages, x.BrokerNames)
	}
	if !withNames {
		x.TopicNames = nil
	}
	return x
}

// mergedEffect returns one sentence that describes the impact of all findings. firstEffect is
// findings[0].Effect, already stripped of what the API user may not see.
func mergedEffect(first api.Sentence, findings []finding) api.Sentence {
	differs := func(x finding) bool { return !reflect.DeepEqual(x.Effect, findings[0].Effect) }
	switch {
	case findings[0].Kind == kindLateHeartbeat:
		next := slices.MinFunc(findings, func(a, b finding) int { return a.expiresAt.Compare(b.expiresAt) })
		return lang.Say("The first is expiring {left}. Their topics have other writable brokers.", "left", next.expiresAt)
	case slices.ContainsFunc(findings, differs):
		return lang.Say("The details differ from broker to broker.")
	}
	return inPlural(first)
}

// inPlural returns the plural form of a sentence about one broker.
func inPlural(s api.Sentence) api.Sentence {
	switch s.Template {
	case "It registered over REST. Register it again and keep sending heartbeats, or forget it if it is no longer needed.":
		return lang.Say("They registered over REST. Register them again and keep sending heartbeats, or forget those that are no longer needed.")
	case "It is no longer in the routes of its topics.":
		return lang.Say("They are no longer in the routes of their topics.")
	case "Messages that it has stored cannot be consumed until it is back.":
		return lang.Say("Messages that they have stored cannot be consumed until they are back.")
	}
	return s
}

func mergeGroupFindings(findings []finding, withNames bool) api.Incident {
	var names []string
	var lag int64
	for i := range findings {
		names, lag = append(names, findings[i].Groups...), lag+findings[i].lag
	}
	first := &findings[0]
	oldest := slices.MinFunc(findings, func(a, b finding) int { return a.Since.Compare(b.Since.Time) })
	x := api.Incident{
		ID: kindConsumerGroup, Level: first.Level, Kind: kindConsumerGroup, BrokerNames: []string{}, Since: oldest.Since,
		What:   lang.Say("{groups} need attention", "groups", len(names)),
		Effect: lang.Say("Lag: {n}.", "n", int(lag)),
		Help:   lang.Say("See the list of consumer groups."),
	}
	switch {
	case withNames:
		x.Groups, x.What = names[:min(len(names), maxNames)], lang.Say("{group} also need attention", "group", nameList(names))
	case len(names) == 1:
		x.What = lang.Say("A consumer group needs attention")
	}
	return x
}
