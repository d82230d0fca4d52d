package overview

import (
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// NodeReports holds the partial suspensions and late heartbeats that name servers report. In console mode, Fingerpost
// mirrors those servers into its registry, which has no place for these details. It must not be changed.
type NodeReports struct {
	// SuspendedOn maps a member's address to the name servers that have suspended it, if only some of them have.
	SuspendedOn map[string][]string
	// Late holds the members whose heartbeats are late on all name servers, keyed by member address.
	Late map[string]Silence
	// AreFingerposts is true if all name servers are known to run Fingerpost.
	AreFingerposts bool
}

// Silence describes a late heartbeat: when a broker sent its last one, and when its registration will expire.
type Silence struct{ LastSeen, ExpiresAt time.Time }

// findPartialSuspensions returns a finding for each master that only some name servers have suspended.
func (f *diagnosisFacts) findPartialSuspensions() (found []finding) {
	for _, g := range f.Groups() {
		servers := f.reports.SuspendedOn[g.Addr(0)]
		if servers == nil {
			continue
		}
		x := finding{Incident: api.Incident{
			ID: masterFindingID(g.Name), Level: levelWarn, Kind: kindPartlySuspended, BrokerNames: []string{g.Name},
			What:   lang.Say("The master of {broker} is suspended on some name servers", "broker", g.Name),
			Effect: lang.Say("It responds to the others, but not to {addr}.", "addr", nameList(servers)),
			Help:   lang.Say("Check the network between them and {addr}.", "addr", g.Addr(0)),
		}}
		found = append(found, x)
	}
	return found
}
