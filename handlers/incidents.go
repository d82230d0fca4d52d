package handlers

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/overview"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
)

// peerStates returns the peers. A mirror reads them more often than they are compared, so its states
// take precedence.
func (h *Handler) peerStates() []api.Peer {
	all := h.deps.Peers.List()
	for _, server := range h.deps.Overview.NameServers() {
		if i := slices.IndexFunc(all, func(p api.Peer) bool { return p.Peer == server.Address }); i >= 0 {
			all[i].State, all[i].Since = server.State, server.Since
		}
	}
	return all
}

// routeSource returns the peer whose routes clients get, or "" if they get those of this server.
func (h *Handler) routeSource() string {
	addr, _ := h.deps.Peers.Ahead()
	return addr
}

// ownIncidents returns what is wrong with this server, its peers and the disks of brokers. The overview adds
// them to its findings.
func (h *Handler) ownIncidents() []api.Incident {
	out := slices.Concat(h.checkIncidents(), h.peerIncidents(), h.partialWipeIncidents(), h.setupIncidents())
	if h.deps.Console != nil {
		for _, broker := range h.deps.Console.FullDisks() {
			out = append(out, overview.FullDisk(broker))
		}
	}
	return out
}

func (h *Handler) peerIncidents() (out []api.Incident) {
	all := h.peerStates()
	alone := h.deps.Mirrored && !slices.ContainsFunc(all, func(p api.Peer) bool { return p.State != peers.Unreachable })
	for _, p := range all {
		x := api.Incident{ID: "peer/" + p.Peer, Level: "warn", Kind: "peer", BrokerNames: []string{}}
		switch {
		case p.State == peers.Unreachable:
			x.Since = p.Since
			x.What = lang.Say("Name server {peer} is not responding", "peer", p.Peer)
			x.Effect = lang.Say("Clients fail over to the other name servers.")
			x.Help = lang.Say("Check that it is running and reachable from this server.")
			if alone {
				x.Level, x.Effect = "bad", lang.Say("Clients that start now get no routes. This console reads only the brokers that it already knows.")
			}
		case p.Differences > 0 && !h.onlyPartialWipes(h.deps.Peers.Differences(p.Peer)):
			var names []string
			for _, d := range h.deps.Peers.Differences(p.Peer) {
				names = append(names, peers.Name(&d))
			}
			x.What = lang.Say("Name server {peer} is out of sync: {names}", "peer", p.Peer, "names", lang.NamesOf(names, len(names)))
			x.Effect = lang.Say("Clients may get different routes from the two servers.")
			x.Help = lang.Say("Check that all brokers list both servers in namesrvAddr.")
			if slices.Contains(p.Notes, peers.NoteForeign) {
				x.Help = lang.Say("It shares no broker with the other name servers. Check that its address belongs in the setting peers.")
			} else if p.ByKind[peers.KindKV] == p.Differences {
				x.Effect = lang.Say("These keys differ between the two servers.")
				x.Help = lang.Say("Repeat the last change of each key on all name servers, as with “fingerpost kv put --all-servers”.")
			} else if p.ByKind[peers.KindBroker]+p.ByKind[peers.KindMember] == 0 {
				x.Help = lang.Say("A command such as deleteTopic or wipeWritePerm probably reached only one of them: repeat it on the other.")
			}
		default:
			continue
		}
		out = append(out, x)
	}
	return out
}

// checkIncidents returns an incident for each check of this server that fails, so that the overview always
// says why /healthz does.
func (h *Handler) checkIncidents() (out []api.Incident) {
	add := func(check string, what, effect, help api.Sentence) {
		out = append(out, api.Incident{
			ID: "check/" + check, Level: "warn", Kind: "check", BrokerNames: []string{}, What: what, Effect: effect, Help: help,
		})
	}
	elsewhere := lang.Say("Its clients move to the other name servers.")
	if h.notStopping() != nil {
		add("not-stopping", lang.Say("This server is about to stop"), elsewhere, lang.Say("Wait until it is ready again before you stop another one."))
	} else if h.notDraining() != nil {
		add("not-draining", lang.Say("This server was taken out of service"), elsewhere,
			lang.Say("Run “{command}” to put it back into service.", "command", "fingerpost drain --cancel"))
	}
	for _, c := range h.deps.Checks {
		if h.hasOwnFinding(c.Name) {
			continue
		}
		if err := c.Run(); err != nil {
			help := lang.Say("Check its log for the cause.")
			if c.Name == "certificates" { // the log has nothing about one that expires
				help = lang.Say("Replace its file. No restart is needed.")
			}
			add(c.Name, lang.Say("The check {name} of this server fails", "name", c.Name), lang.Say("{detail}", "detail", err.Error()), help)
		}
	}
	return out
}

// hasOwnFinding reports whether other findings say why a check fails.
func (h *Handler) hasOwnFinding(check string) bool {
	if check == "caught-up" && h.deps.Mirrored {
		return slices.ContainsFunc(h.peerStates(), func(p api.Peer) bool { return p.State == peers.Unreachable })
	}
	return check == "caught-up" || check == "peers-agree"
}
