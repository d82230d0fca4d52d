package handlers

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
)

// partialWipeIncidents returns an incident for each broker whose writes are stopped on some name servers only.
func (h *Handler) partialWipeIncidents() (out []api.Incident) {
	for _, wipe := range h.deps.Peers.PartialWipes() {
		effect := lang.Say("They are stopped only on {addr}. Producers that ask another name server still send to it.",
			"addr", lang.NamesOf(wipe.Wiped, len(wipe.Wiped)))
		if wipedHere := wipe.Wiped[0] == ""; wipedHere {
			effect = lang.Say("Producers that ask {addr} still send to it.", "addr", lang.NamesOf(wipe.Writable, len(wipe.Writable)))
		}
		out = append(out, api.Incident{
			ID: "partly-stopped/" + wipe.Broker, Level: "warn", Kind: "partly-stopped", BrokerNames: []string{wipe.Broker},
			What: describePartialWipe(wipe), Effect: effect, Help: h.partialWipeHelp(wipe),
		})
	}
	return out
}

func describePartialWipe(wipe peers.PartialWipe) api.Sentence {
	return lang.Say("Writes to {broker} are stopped on {n} of {all} name servers",
		"broker", wipe.Broker, "n", len(wipe.Wiped), "all", len(wipe.Wiped)+len(wipe.Writable))
}

// partialWipeHelp names commands that work here: a console changes no name server.
func (h *Handler) partialWipeHelp(wipe peers.PartialWipe) api.Sentence {
	broker := convert.ShellWord(wipe.Broker)
	arguments := broker + " --all-servers"
	stop, allow := "fingerpost brokers wipe ", "fingerpost brokers restore "
	if h.deps.Mirrored {
		servers := strings.Join(slices.Concat(wipe.Wiped, wipe.Writable), ";")
		arguments = "-b " + broker + " -n " + convert.ShellWord(servers)
		stop, allow = "mqadmin wipeWritePerm ", "mqadmin addWritePerm "
	}
	return lang.Say("Run “{command}” to stop writes everywhere, or “{command2}” to allow them.",
		"command", stop+arguments, "command2", allow+arguments)
}

// onlyPartialWipes reports whether partial wipes explain all differences from a peer.
func (h *Handler) onlyPartialWipes(differences []api.PeerDifference) bool {
	wipes := h.deps.Peers.PartialWipes()
	for _, d := range differences {
		onlyPerm := d.Kind == peers.KindRoute && len(d.Here) == 1 && d.Here["perm"] != nil && d.There != nil
		if !onlyPerm || !slices.ContainsFunc(wipes, func(wipe peers.PartialWipe) bool { return wipe.Broker == d.BrokerName }) {
			return false
		}
	}
	return true
}

// notePartialWipes qualifies the column WRITE of a table of brokers.
func (h *Handler) notePartialWipes(c *httpapi.Call, tb *texttable.Table, sets ...api.BrokerSet) *texttable.Table {
	for _, wipe := range h.deps.Peers.PartialWipes() {
		if slices.ContainsFunc(sets, func(set api.BrokerSet) bool { return set.BrokerName == wipe.Broker }) {
			tb.Note("%s", texttable.Cell(c.Language().Format(describePartialWipe(wipe))))
		}
	}
	return tb
}
