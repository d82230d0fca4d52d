package handlers

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/overview"
	"fingerpost/internal/text/texttable"
)

// notePartialWipes adds a note to a broker table for each broker whose write permission is wiped on only some name servers.
func (h *Handler) notePartialWipes(c *httpapi.Call, tb *texttable.Table, sets ...api.BrokerSet) *texttable.Table {
	for _, wipe := range h.deps.Peers.PartialWipes() {
		if slices.ContainsFunc(sets, func(set api.BrokerSet) bool { return set.BrokerName == wipe.Broker }) {
			tb.Note("%s", texttable.Cell(c.Language().Format(overview.DescribePartialWipe(wipe))))
		}
	}
	return tb
}
