package overview

import (
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// NodeReports holds the state that a console reads from its name servers but cannot store in its registry. It is
// read-only.
type NodeReports struct {
	// SuspendedOn maps a member's address to the name servers that have suspended it, if only some of them have.
	SuspendedOn map[string][]string
	// Late holds the members whose heartbeats are late on all name servers, keyed by member address.
	Late map[string]Silence
	// AreFingerposts is true if all name servers are known to run Fingerpost.
	AreFingerposts bool
}

// Silence is when a member sent its last heartbeat, and when it expires without another.
type Silence struct{ LastSeen, ExpiresAt time.Time }

// findPartialSuspensions returns a finding for each master that only some name servers have suspended.
func (f *facts) findPartialSuspensions() (found []finding) {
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
