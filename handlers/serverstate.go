package handlers

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/overview"
)

// serverState returns what the overview needs to know about this server.
func (h *Handler) serverState() overview.Server {
	s := overview.Server{
		IsStopping: h.notStopping() != nil, IsDrained: h.notDraining() != nil,
		WantsController: slices.ContainsFunc(h.deps.Settings.Items(), asksForController),
		PartialWipes:    h.deps.Peers.PartialWipes(),
	}
	for _, c := range h.deps.Checks {
		if err := c.Run(); err != nil {
			s.FailedChecks = append(s.FailedChecks, overview.FailedCheck{Name: c.Name, Err: err})
		}
	}
	for _, p := range h.deps.Peers.List() {
		if report := h.deps.Peers.Report(p.Peer); report != nil { // else it has just left the list
			s.Peers = append(s.Peers, *report)
		}
	}
	if h.deps.Console != nil {
		s.FullDisks = h.deps.Console.FullDisks()
	}
	return s
}

func asksForController(item api.ConfigItem) bool {
	return item.Key == "enableControllerInNamesrv" && item.Value == "true"
}

// routeSource returns the peer whose routes clients get, or "" if they get those of this server.
func (h *Handler) routeSource() string {
	addr, _ := h.deps.Peers.Ahead()
	return addr
}
