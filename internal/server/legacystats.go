package server

import "fingerpost/internal/legacy"

// remotingMeasures returns the series of GET stats that describe the remoting port.
func (n *node) remotingMeasures() []legacy.Measure {
	s := &n.remoting.Stats
	routeHits := func() uint64 {
		all, missed := s.Lookups()
		return all - missed
	}
	routeMisses := func() uint64 {
		_, missed := s.Lookups()
		return missed
	}
	return []legacy.Measure{
		{Name: "routeHits", Read: routeHits},
		{Name: "routeMisses", Read: routeMisses},
		{Name: "registrations", Read: func() uint64 { return s.Registered.Load() + s.Reaffirmed.Load() }},
		{Name: "registrationsRefused", Read: s.Refused.Load},
		{Name: "connectionsAccepted", Read: s.Accepted.Load},
		{Name: "connectionsRejected", Read: s.Rejected.Load},
		{Name: "badFrames", Read: s.BadFrames.Load},
		{Name: "requestsCutShort", Read: s.CutShort.Load},
		{Name: "answersUnasked", Read: s.Unasked.Load},
	}
}
