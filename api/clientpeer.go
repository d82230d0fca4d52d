package api

import (
	"context"
	"net/url"
)

// Peers lists the other name servers with the results of their comparison.
func (c *Client) Peers(ctx context.Context) (*PeerList, error) {
	return fetch[PeerList](ctx, c, resource("peers"))
}

// PeerDiffOptions select a page of differences.
type PeerDiffOptions struct {
	// Kinds are values of [PeerDifference.Kind].
	Kinds []string
	// Topics and Brokers are patterns with * and ?.
	Topics, Brokers []string
	// Limit and After are as in [List].
	Limit int
	After string
}

// PeerDiff lists the differences between the server and the peer with this address.
func (c *Client) PeerDiff(ctx context.Context, peer string, o PeerDiffOptions) (*PeerDiff, error) {
	page := List{Limit: o.Limit, After: o.After}
	q := url.Values{"kind": o.Kinds, "topic": o.Topics, "broker": o.Brokers}
	return fetch[PeerDiff](ctx, c, resource("peers", peer, "diff").withQuery(page.query(), q))
}
