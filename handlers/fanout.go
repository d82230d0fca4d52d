package handlers

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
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
func (h *Handler) fanout(write httpapi.Handler) httpapi.Handler {
	return func(c *httpapi.Call) (httpapi.Reply, error) {
		if c.Query.One("fanout") != "peers" {
			return write(c)
		}
		if len(h.deps.Peers.List()) == 0 {
			c.Query.Reject("fanout", "no-peers", "requires the setting peers")
			return httpapi.Reply{}, c.Query.Err()
		}
		rep, err := write(c)
		if err != nil && !onlyLacksTarget(c, err) {
			return httpapi.Reply{}, err
		}
		action := peerActions[c.Operation.Action]
		c.ReleaseSlot()
		outcomes := h.deps.Peers.FanOut(c.Request.Context(), peerChange(c, action, rep))
		var results api.PeerResults
		if err != nil {
			mayHaveTarget := func(o peers.Outcome) bool { return !errors.Is(o.Err, peers.ErrNotOnPeer) }
			if !slices.ContainsFunc(outcomes, mayHaveTarget) {
				return httpapi.Reply{}, err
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
func onlyLacksTarget(c *httpapi.Call, err error) bool {
	emptyCluster := c.Query.Has("cluster") && c.Query.One("cluster") == "" // over remoting it would mean all
	return problemOf(err).Status == http.StatusNotFound && !emptyCluster
}

// peerChange returns the request for the peers.
func peerChange(c *httpapi.Call, action peerAction, rep httpapi.Reply) peers.Change {
	change := peers.Change{Code: action.code, DryRun: c.DryRun}
	for name, value := range c.PathParams() { // named like the fields of the requests
		change.Fields.Set(name, value)
	}
	if c.Query.Has("cluster") {
		change.Fields.Set(wire.FieldClusterName, c.Query.One("cluster"))
	}
	if set, ok := rep.Body.(api.KVSet); ok {
		change.Fields.Set(wire.FieldValue, set.Value)
	}
	return change
}

// unchangedReply is the reply of a server that lacks the target.
func unchangedReply(c *httpapi.Call, action peerAction) httpapi.Reply {
	switch action.code {
	case wire.WipeWritePermOfBroker:
		return writePermChanged(c, convert.Wiped, 0)
	case wire.AddWritePermOfBroker:
		return writePermChanged(c, convert.Granted, 0)
	case wire.DeleteTopicInNamesrv:
		return nothingDeleted(c)
	default:
		return httpapi.Reply{}
	}
}

// ownFailure is the result of this server if only peers could make the change.
func (h *Handler) ownFailure(c *httpapi.Call, err error) api.PeerResult {
	addresses := h.deps.Addresses(c.Request.Host)
	p := problemOf(err).Render(c.Language(), "")
	return api.PeerResult{Peer: cmp.Or(addresses.Remote, addresses.Local), Self: true, Status: p.Status, Problem: p}
}

func (h *Handler) peerResult(c *httpapi.Call, action peerAction, o peers.Outcome) api.PeerResult {
	alreadyDeleted := action.deletes && !c.DryRun && errors.Is(o.Err, peers.ErrNotOnPeer)
	if o.Err == nil || alreadyDeleted {
		return api.PeerResult{Peer: o.Peer, Status: http.StatusOK, TopicCount: o.TopicCount}
	}
	if !c.DryRun {
		h.log.Warn("a change failed on a peer", "action", c.Operation.Action, "peer", o.Peer, "err", o.Err, "req_id", c.RequestID)
	}
	p := peerProblem(c, action, o)
	return api.PeerResult{Peer: o.Peer, Status: p.Status, Problem: p}
}

func peerProblem(c *httpapi.Call, action peerAction, o peers.Outcome) *api.Problem {
	refusal, refused := errors.AsType[*nsclient.Error](o.Err)
	p := httpapi.NewProblem("peer-unreachable", "{text}.", "text", o.Err.Error())
	switch missing := errors.Is(o.Err, peers.ErrNotOnPeer); {
	case missing && action.deletes:
		p = httpapi.NewProblem(action.notFound, "The peer does not have it.")
	case missing:
		p = httpapi.NewProblem(action.notFound, "No broker {broker} is registered.", "broker", c.Param("brokerName"))
	case refused:
		p.Code = "peer-refused"
	case o.Connected:
		p.Code = "peer-no-answer"
	}
	out := problemOf(p).Render(c.Language(), "")
	if refused {
		out.RemotingCode = new(int(refusal.Code))
	}
	return out
}

// withResults adds the results to both forms of a reply.
func withResults(c *httpapi.Call, rep httpapi.Reply, results api.PeerResults) httpapi.Reply {
	switch body := rep.Body.(type) {
	case api.WritePermChanged:
		body.PeerResults = &results
		rep.Body = body
	case api.TopicDeleted:
		body.PeerResults = results
		rep.Body = body
	case api.KVSet:
		body.PeerResults = &results
		rep.Body = body
	case nil: // a deleted key
		rep = httpapi.Reply{Body: api.KVDeleted{
			Namespace:   c.Param("namespace"),
			Key:         c.Param("key"),
			DryRun:      c.DryRun,
			Revision:    c.Revision(c.Snap.Revision),
			PeerResults: results,
		}}
	}
	if table := rep.Table; table != nil {
		rep.Table = func() *texttable.Table { return withPeerNotes(table(), results) }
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
