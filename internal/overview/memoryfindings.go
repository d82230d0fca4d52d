package overview

import "fingerpost/api"

// The past holds incidents, as every release has saved them, and not findings. The names of their values are thus
// part of the file format, and only this file reads them.

// savedFindings returns the findings of saved incidents, with the fields that views of the past need.
func savedFindings(incidents []api.Incident) []finding {
	findings := make([]finding, len(incidents))
	for i, x := range incidents {
		findings[i].Incident = x
		if x.Kind == peerKind && x.What.Values["names"] != nil {
			findings[i].outOfSyncPeer, _ = x.What.Values["peer"].(string)
		}
	}
	return findings
}

// savedRouteSource returns the peer whose routes clients got during saved incidents, or "".
func savedRouteSource(incidents []api.Incident) string {
	for i := range incidents {
		if x := &incidents[i]; x.Kind == behind {
			peer, _ := x.Effect.Values["peer"].(string)
			return peer
		}
	}
	return ""
}
