package handlers

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/texttable"
	"fingerpost/remoting/wire"
)

// peerAction is how a write is repeated on the peers.
type peerAction struct {
	code wire.RequestCode
	// notFound is the problem of a server that lacks the target.
	notFound string
	// deletes is whether such a server is as it should be.
	deletes bool
}

// peerActions are the writes with the parameter fanout, by action. Each request must honour all path
// parameters of its operation: request 216 ignores a broker's name, and would delete the topic from all brokers.
var peerActions = map[string]peerAction{
	"wipeWritePerm":    {code: wire.WipeWritePermOfBroker, notFound: "broker-not-found"},
	"restoreWritePerm": {code: wire.AddWritePermOfBroker, notFound: "broker-not-found"},
	"deleteTopic":      {code: wire.DeleteTopicInNamesrv, notFound: "topic-not-found", deletes: true},
	"putKV":            {code: wire.PutKVConfig, notFound: "kv-not-found"},
	"deleteKV":         {code: wire.DeleteKVConfig, notFound: "kv-not-found", deletes: true},
}

// fanout adds the parameter fanout to a write. It is sent to the peers unless this server refuses it for another
// reason than a missing target: after a restart or an earlier attempt, only the peers may have that.
func (h *Handler) fanout(write handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		if c.query.one("fanout") != "peers" {
			return write(c)
		}
		if len(h.deps.Peers.List()) == 0 {
			c.query.bad("fanout", "no-peers", "requires the setting peers")
			return reply{}, c.query.err()
		}
		rep, err := write(c)
		if err != nil && !onlyLacksTarget(c, err) {
			return reply{}, err
		}
		action := peerActions[c.op.action]
		c.ReleaseSlot()
		outcomes := h.deps.Peers.FanOut(c.r.Context(), peerChange(c, action, rep))
		var results api.PeerResults
		if err != nil {
			mayHaveTarget := func(o peers.Outcome) bool { return !errors.Is(o.Err, peers.ErrNotOnPeer) }
			if !slices.ContainsFunc(outcomes, mayHaveTarget) {
				return reply{}, err
			}
			rep = unchangedReply(c, action)
			if !action.deletes {
				results.Results = append(results.Results, h.ownFailure(c, err))
			}
		}
		for _, o := range outcomes {
			results.Results = append(results.Results, h.peerResult(c, action, o))
		}
		return withResults(c, rep, results), nil
	}
}

// onlyLacksTarget reports whether a write could succeed on a server that has its target.
func onlyLacksTarget(c *call, err error) bool {
	emptyCluster := c.query.has("cluster") && c.query.one("cluster") == "" // over remoting it would mean all
	return problemOf(err).status == http.StatusNotFound && !emptyCluster
}

// peerChange returns the request for the peers.
func peerChange(c *call, action peerAction, rep reply) peers.Change {
	change := peers.Change{Code: action.code, DryRun: c.dry}
	for name, value := range c.pathParams() { // named like the fields of the requests
		change.Fields.Set(name, value)
	}
	if c.query.has("cluster") {
		change.Fields.Set(wire.FieldClusterName, c.query.one("cluster"))
	}
	if set, ok := rep.body.(api.KVSet); ok {
		change.Fields.Set(wire.FieldValue, set.Value)
	}
	return change
}

// unchangedReply is the reply of a server that lacks the target.
func unchangedReply(c *call, action peerAction) reply {
	switch action.code {
	case wire.WipeWritePermOfBroker:
		return writePermChanged(c, convert.Wiped, 0)
	case wire.AddWritePermOfBroker:
		return writePermChanged(c, convert.Granted, 0)
	case wire.DeleteTopicInNamesrv:
		return nothingDeleted(c)
	default:
		return reply{}
	}
}

// ownFailure is the result of this server if only peers could make the change.
func (h *Handler) ownFailure(c *call, err error) api.PeerResult {
	addresses := h.deps.Addresses(c.r.Host)
	p := problemOf(err).render(c.Language(), "")
	return api.PeerResult{Peer: cmp.Or(addresses.Remote, addresses.Local), Self: true, Status: p.Status, Problem: p}
}

func (h *Handler) peerResult(c *call, action peerAction, o peers.Outcome) api.PeerResult {
	alreadyDeleted := action.deletes && !c.dry && errors.Is(o.Err, peers.ErrNotOnPeer)
	if o.Err == nil || alreadyDeleted {
		return api.PeerResult{Peer: o.Peer, Status: http.StatusOK, TopicCount: o.TopicCount}
	}
	if !c.dry {
		h.log.Warn("a change failed on a peer", "action", c.op.action, "peer", o.Peer, "err", o.Err, "req_id", c.id)
	}
	p := peerProblem(c, action, o)
	return api.PeerResult{Peer: o.Peer, Status: p.Status, Problem: p}
}

func peerProblem(c *call, action peerAction, o peers.Outcome) *api.Problem {
	refusal, refused := errors.AsType[*nsclient.Error](o.Err)
	p := newProblem("peer-unreachable", "{text}.", "text", o.Err.Error())
	switch missing := errors.Is(o.Err, peers.ErrNotOnPeer); {
	case missing && action.deletes:
		p = newProblem(action.notFound, "The peer does not have it.")
	case missing:
		p = newProblem(action.notFound, "No broker {broker} is registered.", "broker", c.param("brokerName"))
	case refused:
		p.code = "peer-refused"
	case o.Connected:
		p.code = "peer-no-answer"
	}
	out := problemOf(p).render(c.Language(), "")
	if refused {
		out.RemotingCode = new(int(refusal.Code))
	}
	return out
}

// withResults adds the results to both forms of a reply.
func withResults(c *call, rep reply, results api.PeerResults) reply {
	switch body := rep.body.(type) {
	case api.WritePermChanged:
		body.PeerResults = &results
		rep.body = body
	case api.TopicDeleted:
		body.PeerResults = results
		rep.body = body
	case api.KVSet:
		body.PeerResults = &results
		rep.body = body
	case nil: // a deleted key
		rep = reply{body: api.KVDeleted{
			Namespace:   c.param("namespace"),
			Key:         c.param("key"),
			DryRun:      c.dry,
			Revision:    c.revision(c.snap.Revision),
			PeerResults: results,
		}}
	}
	if table := rep.table; table != nil {
		rep.table = func() *texttable.Table { return withPeerNotes(table(), results) }
	}
	return rep
}

func withPeerNotes(tb *texttable.Table, results api.PeerResults) *texttable.Table {
	for _, r := range results.Results {
		if r.Problem == nil {
			tb.Note("peer %s %d", r.Peer, r.Status)
		} else {
			tb.Note("peer %s %d %s: %s", r.Peer, r.Status, r.Problem.Code, texttable.Cell(r.Problem.Detail))
		}
	}
	return tb
}
