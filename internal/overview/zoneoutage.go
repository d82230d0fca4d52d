package overview

import (
	"fmt"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	zoneOutageIDPrefix = "zone/"
	// maxZoneOutagePause is the longest time between two losses of one outage. A broker whose connection stays open
	// expires two minutes after one whose connection closes. A raised brokerChannelExpiredTime can split the outage:
	// this limit does not follow that setting, which a separate console does not know.
	maxZoneOutagePause = 3 * time.Minute
)

// zoneOutage stands for the findings of many broker sets that have lost members in one zone, at about the same time or
// with the same result. They share one incident. A single failure before or after a sudden outage keeps its own.
type zoneOutage struct {
	id    string
	kind  string
	since time.Time
	// setCount is the number of all broker sets with a member in the zone.
	setCount   int
	topicCount int
}

// zoneKey keeps REST services apart, so that a broker's outage does not hide among them.
type zoneKey struct {
	zone   string
	source registry.Source
}

func zoneKeyOf(m *registry.MemberInfo) zoneKey { return zoneKey{zone: m.Zone, source: m.Source} }

// markZoneOutages sets zoneOutage in the findings that belong to one.
func (f *diagnosisFacts) markZoneOutages(findings []finding) {
	byZone := make(map[zoneKey][]*finding)
	for i := range findings {
		if x := &findings[i]; x.zone != "" {
			key := zoneKeyOf(&x.zoneLoss.MemberInfo)
			byZone[key] = append(byZone[key], x)
		}
	}

	for key, inZone := range byZone {
		if len(inZone) > maxUnmerged {
			f.surveyZone(key).markOutages(inZone)
		}
	}
}

// zoneSurvey finds the outages of one zone.
type zoneSurvey struct {
	zoneKey
	setCount     int
	hasSurvivors bool
	outageCount  int
	separated    []*finding // unless they join an outage, each has its own incident
}

func (f *diagnosisFacts) surveyZone(key zoneKey) *zoneSurvey {
	z := &zoneSurvey{zoneKey: key}
	isThere := func(m registry.Member) bool { return zoneKeyOf(&f.LiveOf(m).MemberInfo) == key }
	wasThere := func(m OfflineMember) bool { return zoneKeyOf(&m.MemberInfo) == key }

	for _, s := range f.brokerSets {
		survives := s.registered != nil && slices.ContainsFunc(s.registered.Members, isThere)
		z.hasSurvivors = z.hasSurvivors || survives
		if survives || slices.ContainsFunc(s.offline, wasThere) {
			z.setCount++
		}
	}
	return z
}

func (z *zoneSurvey) markOutages(findings []*finding) {
	slices.SortFunc(findings, func(a, b *finding) int { return a.zoneLoss.At.Compare(b.zoneLoss.At) })
	for _, related := range splitAtPauses(findings) {
		z.markByCause(related)
	}
	z.markSimilar(findings)
	for _, x := range z.separated {
		x.staysSeparate = true
	}
}

// markByCause keeps a few crashes from hiding among planned stops. In a sudden outage some brokers may still
// unregister, so stops do join the crashes if they are few, or if nothing is left of the zone.
func (z *zoneSurvey) markByCause(findings []*finding) {
	if len(findings) <= maxUnmerged {
		return
	}

	crashed, stopped := partition(findings, func(x *finding) bool { return x.mayHaveCrashed })
	zoneDiedSuddenly := !z.hasSurvivors && len(crashed) > 1 && len(splitAtPauses(findings)) == 1
	if len(crashed) == 0 || len(crashed) >= len(stopped) || zoneDiedSuddenly {
		z.markIfWidespread(findings)
		return
	}

	for _, x := range stopped {
		x.isStopBesideCrash = true
	}
	z.markIfWidespread(stopped)
	z.markIfWidespread(crashed)
	z.separated = append(z.separated, findings...)
}

// markSimilar marks the remaining findings that would share an incident anyway, which keeps other zones out of it.
func (z *zoneSurvey) markSimilar(findings []*finding) {
	rest, _ := partition(findings, func(x *finding) bool { return x.zoneOutage == nil })
	for len(rest) > 0 {
		key := rest[0].mergeKey()
		similar, others := partition(rest, func(x *finding) bool { return x.mergeKey() == key })
		z.markByCause(similar)
		rest = others
	}
}

func (z *zoneSurvey) markIfWidespread(findings []*finding) {
	kind, covered := z.widespreadLoss(findings)
	if kind == "" {
		return
	}

	z.separated = append(z.separated, findings...)
	z.outageCount++
	shared := &zoneOutage{
		id:         fmt.Sprintf("%s%s/%s/%d", zoneOutageIDPrefix, z.zone, z.source, z.outageCount),
		kind:       kind,
		since:      covered[0].zoneLoss.At,
		setCount:   z.setCount,
		topicCount: countAffectedTopics(covered),
	}
	for _, x := range covered {
		x.zoneOutage = shared
	}
}

// widespreadLoss returns the worst kind of loss that many findings share, or "", and the findings that are no worse in
// kind or level. One dead master must not hide among many stopped slaves. If nothing is left of the zone, the losses
// of all kinds count together.
func (z *zoneSurvey) widespreadLoss(findings []*finding) (kind string, covered []*finding) {
	isSevere := func(x *finding) bool { return x.Level == levelBad }
	for _, kind := range []string{kindBrokerSetOffline, kindNoMaster, kindSlaveOffline} {
		alike, milder := partition(findings, func(x *finding) bool { return x.Kind == kind })
		isWholeZone := !z.hasSurvivors && len(alike) > 1 && countSets(findings) > maxUnmerged
		switch {
		case isWholeZone, len(alike) > maxUnmerged && slices.ContainsFunc(alike, isSevere):
			return kind, findings
		case len(alike) > maxUnmerged:
			return kind, slices.DeleteFunc(slices.Clone(findings), isSevere)
		}
		findings = milder
	}
	return "", nil
}

func partition(findings []*finding, matches func(*finding) bool) (matching, others []*finding) {
	for _, x := range findings {
		if matches(x) {
			matching = append(matching, x)
		} else {
			others = append(others, x)
		}
	}
	return matching, others
}

// countSets counts a set once, even if it has lost both its master and a slave.
func countSets(findings []*finding) int {
	names := make(map[string]bool)
	for _, x := range findings {
		names[x.zoneLoss.Name] = true
	}
	return len(names)
}

func countAffectedTopics(findings []*finding) (count int) {
	isCounted := make(map[*outage]bool)
	for _, x := range findings {
		for _, o := range x.outages {
			if !isCounted[o] {
				isCounted[o] = true
				count += o.topicCount
			}
		}
	}
	return count
}

// splitAtPauses groups the findings that follow each other closely. They must be sorted by time.
func splitAtPauses(findings []*finding) (groups [][]*finding) {
	start := 0
	for i := 1; i < len(findings); i++ {
		if findings[i].zoneLoss.At.Sub(findings[i-1].zoneLoss.At) > maxZoneOutagePause {
			groups = append(groups, findings[start:i])
			start = i
		}
	}
	return append(groups, findings[start:])
}

// leadsZoneOutage reports whether the finding puts its zone's incident above the others of its level.
func (x *finding) leadsZoneOutage() bool {
	return x.zoneOutage != nil && !x.isMinor
}

// topicsOfIncident returns how many topics the finding affects, or the zone's outage to which it belongs.
func (x *finding) topicsOfIncident() int {
	if x.zoneOutage != nil && x.Topics > 0 {
		return x.zoneOutage.topicCount
	}
	return x.Topics
}

// describe rewords the merged incident of the outage's findings. They are sorted by harm, and so are the names.
func (z *zoneOutage) describe(merged *api.Incident, findings []finding) {
	alike := slices.DeleteFunc(slices.Clone(findings), func(x finding) bool { return x.Kind != z.kind })
	worst := alike[0]
	names := lang.NamesOf(slices.Concat(findings[0].BrokerNames, findings[1].BrokerNames), len(merged.BrokerNames))
	otherCount := len(merged.BrokerNames) - len(alike)

	merged.Kind = worst.Kind
	merged.Since = api.TimeOf(z.since)
	merged.What = lang.Say(zoneOutageTemplate(worst.Kind, otherCount > 0),
		"n", len(alike), "brokers", z.setCount, "zone", worst.zone, "n2", otherCount, "broker", names)
	if merged.Topics == 0 {
		merged.Effect = mergedEffect(worst.Effect, alike)
	}
	if !isFromREST(worst.zoneLoss.MemberInfo) {
		merged.Help = lang.Say("Check the machines and the network of zone {zone}. If its brokers were retired, run “{command}” on each name server and console.",
			"zone", worst.zone, "command", "fingerpost brokers forget NAME")
	}
}

func zoneOutageTemplate(worstKind string, hasOtherKinds bool) string {
	switch {
	case worstKind == kindBrokerSetOffline && hasOtherKinds:
		return "{n} of {brokers} went offline in zone {zone}, and {n2} more lost a master or slave there: {broker}"
	case worstKind == kindBrokerSetOffline:
		return "{n} of {brokers} went offline in zone {zone}: {broker}"
	case worstKind == kindNoMaster && hasOtherKinds:
		return "{n} of {brokers} lost the master in zone {zone}, and {n2} more lost a slave there: {broker}"
	case worstKind == kindNoMaster:
		return "{n} of {brokers} lost the master in zone {zone}: {broker}"
	}
	return "{n} of {brokers} lost a slave in zone {zone}: {broker}"
}
