package handlers

import (
	"errors"
	"slices"
	"time"

	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// A server that is behind its peers fetches routes and cluster info from one of them, and never says
// on its own authority that a topic or broker does not exist.

const (
	// peerPollInterval is how often a long poll at least repeats its read while the answer may come from a
	// peer. A change at the peer wakes it, so this matters only if that read was shed.
	peerPollInterval = 10 * time.Second
	// peerBatchTimeout is how long the routes of one request may take to fetch.
	peerBatchTimeout = 10 * time.Second
)

// missingFromRegistry are the problems that a server which is behind cannot know to be true.
var missingFromRegistry = []string{"topic-not-found", "broker-not-found", "member-not-found", "cluster-not-found"}

func behindProblem() *httpapi.Problem {
	p := httpapi.NewProblem("name-server-not-ready", "This name server lacks brokers that its peers have. Ask another one, or repeat the request.")
	p.RetryAfter = time.Second
	return p
}

// confirmedError is the error of a read for which a peer has found nothing either.
type confirmedError struct{ error }

func (e confirmedError) Unwrap() error { return e.error }

// confirmedNoTopic returns the error for a topic that has no route according to a peer.
func (h *Handler) confirmedNoTopic(c *httpapi.Call, topic string) error {
	if c.Snap.Topic(topic) != nil { // it is only restored, and must not be suggested
		return confirmedError{error: httpapi.NewProblem("topic-not-found", "No registered broker has topic {topic}.", "topic", topic)}
	}
	return confirmedError{error: h.noTopic(c, topic)}
}

// unlessBehind replaces the error of a read that found nothing, if this server is behind and no peer has
// confirmed it.
func (h *Handler) unlessBehind(c *httpapi.Call, err error) error {
	_, confirmed := errors.AsType[confirmedError](err)
	foundNothing := c.IsRead() && slices.Contains(missingFromRegistry, problemOf(err).Code)
	if foundNothing && !confirmed && h.deps.Peers.Behind() {
		return behindProblem()
	}
	return err
}

// pollInterval returns peerPollInterval while the answer may come from a peer, else 0.
func (h *Handler) pollInterval() time.Duration {
	if h.deps.Peers.MayBeBehind() {
		return peerPollInterval
	}
	return 0
}

// peerRoute is [peers.Watcher.Route] for the route that the query selects. It returns nil if this
// server's registry decides, and [peers.ErrNoRoute] if a peer has confirmed that there is none.
func (h *Handler) peerRoute(c *httpapi.Call, topic string) (*registry.Route, error) {
	if !h.deps.Peers.Behind() {
		return nil, nil
	}
	query := peers.Query{Topic: topic, Zone: c.Query.One("zone"), TrueIDs: wantsTrueIDs(c)}
	rt, err := httpapi.WithoutSlot(c, func() (*registry.Route, error) { return h.deps.Peers.Route(query) })
	switch {
	case errors.Is(err, peers.ErrNoAnswer), errors.Is(err, peers.ErrBusy):
		return nil, behindProblem()
	case rt == nil, err != nil:
		return nil, err
	}
	return forZone(c, rt), nil
}

// peerRoutes is peerRoute for several topics. Those that have no route are in the result with nil, and
// those for which the registry decides are not in it.
func (h *Handler) peerRoutes(c *httpapi.Call, topics []string) (map[string]*registry.Route, error) {
	if !h.deps.Peers.Behind() {
		return nil, nil
	}
	routes := make(map[string]*registry.Route, len(topics))
	began := time.Now()
	for _, topic := range topics {
		if time.Since(began) > peerBatchTimeout || c.Request.Context().Err() != nil {
			return nil, behindProblem()
		}
		switch rt, err := h.peerRoute(c, topic); {
		case rt != nil, errors.Is(err, peers.ErrNoRoute):
			routes[topic] = rt
		case err != nil:
			return nil, err
		}
	}
	return routes, nil
}

// peerGroups is like peerRoute for all brokers.
func (h *Handler) peerGroups(c *httpapi.Call) ([]*registry.Group, error) {
	if !h.deps.Peers.Behind() {
		return nil, nil
	}
	groups, err := httpapi.WithoutSlot(c, h.deps.Peers.Groups)
	if err != nil && len(c.Snap.Groups()) == 0 {
		return nil, behindProblem()
	}
	return groups, nil
}

// peerRouteTable is routeTable for a peer's route, which does not tell the state of brokers.
func peerRouteTable(c *httpapi.Call, topic string, rt *registry.Route) *texttable.Table {
	tb := newRouteTable()
	for i, b := range rt.Brokers {
		q := rt.Queues[i]
		for _, m := range b.Addrs {
			tb.Row(b.Name, b.Cluster, b.Zone, convert.PermText(q.Perm), q.WriteQueues, q.ReadQueues, m.ID, "", m.Addr, "", "")
		}
	}
	tb.Note("topic %s  fetched from a peer", texttable.Cell(topic))
	return tb
}
