package handlers

import (
	"context"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/texttable"
)

const peerCheckTimeout = 30 * time.Second

// checkPeer compares a peer and waits for the result.
//
//	@ID	checkPeer
//	@Summary	Compare a peer now
//	@Deprecated
//	@Tags	peers
//	@Param	peer	path	string	true	"the peer's address"
//	@Success	200	{object}	api.Peer	"the peer; new differences are pending until they are found again"
//	@Failure	404	{object}	api.Problem	"peer-not-found"
//	@Router	/api/v1/peers/{peer}/check [post]
func (h *Handler) checkPeer(c *call) (reply, error) {
	before, err := c.peerReport()
	if err != nil {
		return reply{}, err
	}
	addr := before.Peer.Peer
	ctx, cancel := context.WithTimeout(c.r.Context(), peerCheckTimeout)
	defer cancel()
	if err := h.deps.Peers.Check(ctx, addr); err != nil {
		return reply{}, &problem{code: "overloaded", retryAfter: time.Second, cause: err}
	}
	out := h.deps.Peers.Report(addr).Peer
	return reply{body: out, table: func() *texttable.Table { return peerTable(out) }}, nil
}

// selectDifferences applies the deprecated filters of a peer's differences.
func (c *call) selectDifferences(all []api.PeerDifference) []api.PeerDifference {
	return slices.DeleteFunc(slices.Clone(all), func(d api.PeerDifference) bool {
		return !c.query.allows("kind", d.Kind) ||
			c.query.excludesByPattern("topic", d.Topic) || c.query.excludesByPattern("broker", d.BrokerName)
	})
}
