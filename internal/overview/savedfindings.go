package overview

import "fingerpost/api"

// This file rebuilds findings (detected problems) from the saved history.
//
// Only a finding's [api.Incident] is saved. The incident's texts have named arguments, such as
// {peer}, and this file recovers the finding's other fields from those arguments. Do not rename the
// arguments: that would break saved histories. No other source file reads them.

// findingsFromSaved converts saved incidents back to findings. It recovers only the fields that are
// needed to show a past overview.
func findingsFromSaved(incidents []api.Incident) []finding {
	findings := make([]finding, len(incidents))
	for i, incident := range incidents {
		findings[i].Incident = incident
		if incident.Kind == kindPeerProblem && incident.What.Values["names"] != nil {
			findings[i].outOfSyncPeer, _ = incident.What.Values["peer"].(string)
		}
	}
	return findings
}

// savedRouteSource returns the peer name server whose routes this server was relaying to its
// clients when the incidents were saved. It returns "" if the server was using its own routes.
func savedRouteSource(incidents []api.Incident) string {
	for i := range incidents {
		if incident := &incidents[i]; incident.Kind == kindBehindPeers {
			peer, _ := incident.Effect.Values["peer"].(string)
			return peer
		}
	}
	return ""
}
