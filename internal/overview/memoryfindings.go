package overview

import "fingerpost/api"

// The history stores [api.Incident] values, not findings. This file recovers fields of a finding from the placeholders
// in an incident's sentences, so the placeholder names are part of the file format. No other file reads them.

// savedFindings returns the findings of saved incidents, with the fields that views of the past need.
func savedFindings(incidents []api.Incident) []finding {
	findings := make([]finding, len(incidents))
	for i, x := range incidents {
		findings[i].Incident = x
		if x.Kind == kindPeer && x.What.Values["names"] != nil {
			findings[i].outOfSyncPeer, _ = x.What.Values["peer"].(string)
		}
	}
	return findings
}

// savedRouteSource returns the peer whose routes clients got during saved incidents, or "".
func savedRouteSource(incidents []api.Incident) string {
	for i := range incidents {
		if x := &incidents[i]; x.Kind == kindBehindPeers {
			peer, _ := x.Effect.Values["peer"].(string)
			return peer
		}
	}
	return ""
}
