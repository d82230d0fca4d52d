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
	// expires two minutes after one whose connection closes.
	maxZoneOutagePause = 3 * time.Minute
)

// zoneOutage stands for the findings of many broker sets that have lost members in one zone at about the same time.
// They share one incident. An earlier or later failure in the zone keeps its own.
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
		outageCount := 0
		for _, related := range splitAtPauses(inZone) {
			kind, covered := widespreadLoss(related)
			if kind == "" {
				continue
			}
			outageCount++
			shared := &zoneOutage{
				id:         fmt.Sprintf("%s%s/%s/%d", zoneOutageIDPrefix, key.zone, key.source, outageCount),
				kind:       kind,
				since:      covered[0].zoneLoss.At,
				setCount:   f.countSetsIn(key),
				topicCount: countAffectedTopics(covered),
			}
			for _, x := range covered {
				x.zoneOutage = shared
			}
		}
	}
}

// widespreadLoss returns the worst kind of loss that many findings share, or "", and the findings that are no worse.
// One dead master must not hide among many stopped slaves.
func widespreadLoss(findings []*finding) (kind string, covered []*finding) {
	for _, kind := range []string{kindBrokerSetOffline, kindNoMaster, kindSlaveOffline} {
		milder := slices.DeleteFunc(slices.Clone(findings), func(x *finding) bool { return x.Kind == kind })
		if len(findings)-len(milder) > maxUnmerged {
			return kind, findings
		}
		findings = milder
	}
	return "", nil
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

// splitAtPauses sorts the findings of a zone by time, and groups those that follow each other closely.
func splitAtPauses(findings []*finding) (groups [][]*finding) {
	slices.SortFunc(findings, func(a, b *finding) int { return a.zoneLoss.At.Compare(b.zoneLoss.At) })
	start := 0
	for i := 1; i < len(findings); i++ {
		if findings[i].zoneLoss.At.Sub(findings[i-1].zoneLoss.At) > maxZoneOutagePause {
			groups, start = append(groups, findings[start:i]), i
		}
	}
	return append(groups, findings[start:])
}

func (f *diagnosisFacts) countSetsIn(key zoneKey) (count int) {
	isThere := func(m registry.Member) bool { return zoneKeyOf(&f.LiveOf(m).MemberInfo) == key }
	wasThere := func(m OfflineMember) bool { return zoneKeyOf(&m.MemberInfo) == key }
	for _, s := range f.brokerSets {
		if slices.ContainsFunc(s.offline, wasThere) || s.registered != nil && slices.ContainsFunc(s.registered.Members, isThere) {
			count++
		}
	}
	return count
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
	merged.Kind, merged.Since = worst.Kind, api.TimeOf(z.since)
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
