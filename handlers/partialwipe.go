package handlers

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/overview"
	"fingerpost/internal/text/texttable"
)

// notePartialWipes adds a footnote to the table for each of the broker sets whose write permission
// is wiped on some name servers but not on all. It returns tb.
func (h *Handler) notePartialWipes(c *httpapi.Call, tb *texttable.Table, sets ...api.BrokerSet) *texttable.Table {
	for _, wipe := range h.deps.Peers.PartialWipes() {
		if slices.ContainsFunc(sets, func(set api.BrokerSet) bool { return set.BrokerName == wipe.Broker }) {
			tb.Note("%s", texttable.Cell(c.Language().Format(overview.DescribePartialWipe(wipe))))
		}
	}
	return tb
}
