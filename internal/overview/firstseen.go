package overview

import "time"

// maxUnobservedTime is how long a problem keeps its start time while the console cannot observe it. A finding that reappears
// later counts as a new problem.
const maxUnobservedTime = 15 * time.Minute

// sighting is when the console first and last saw a problem.
type sighting struct{ first, last time.Time }

// nextSightings returns the sightings after diagnosis d, by finding ID. The console stops polling brokers while nobody
// uses it, so a finding that disappears may not have ended. Its sighting is kept until a reading shows the recovery,
// or for maxUnobservedTime.
func nextSightings(previous map[string]sighting, d *Diagnosis) map[string]sighting {
	isGroupUnknown := make(map[string]bool)
	if d.traffic != nil {
		for i := range d.traffic.Groups {
			if g := &d.traffic.Groups[i]; hasLagAndUnknownState(g) {
				isGroupUnknown[groupFindingID(g.Group)] = true
			}
		}
	}
	next := make(map[string]sighting)
	for id, s := range previous {
		isUnobserved := d.traffic == nil || isGroupUnknown[id]
		if isUnobserved && d.at.Sub(s.last) < maxUnobservedTime {
			next[id] = s
		}
	}
	for i := range d.findings {
		// Skip the finding about groups of unknown state: it arises anew after every pause in polling.
		if x := &d.findings[i]; x.fromConsole && x.ID != unknownGroupsID {
			next[x.ID] = sighting{first: x.Since.Time, last: d.traffic.At}
		}
	}
	return next
}
