package handlers

import (
	"errors"
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/legacy"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/texttable"
	"fingerpost/remoting/wire"
)

// peerRequests are the requests over remoting by action.
var peerRequests = map[string]wire.RequestCode{
	"deleteTopic":      wire.DeleteTopicInNamesrv,
	"wipeWritePerm":    wire.WipeWritePermOfBroker,
	"restoreWritePerm": wire.AddWritePermOfBroker,
	"putKV":            wire.PutKVConfig,
	"deleteKV":         wire.DeleteKVConfig,
}

// fanout adds the parameter fanout to a write: once it has succeeded here, it is sent to the peers.
func fanout(write handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		if c.query.one("fanout") != "peers" {
			return write(c)
		}
		if len(c.h.deps.Peers.List()) == 0 {
			c.query.bad("fanout", "no-peers", "requires the setting peers")
			return reply{}, c.query.err()
		}
		rep, err := write(c)
		if err != nil {
			return reply{}, err
		}
		onPeers := legacy.PeerWrite{Code: peerRequests[c.op.action]}
		for name, value := range c.pathParams() { // named like the fields of the requests
			onPeers.Fields.Set(name, value)
		}
		return c.repeatOnPeers(onPeers, rep), nil
	}
}

// repeatOnPeers completes and sends the request, and adds the results to the reply.
func (c *call) repeatOnPeers(w legacy.PeerWrite, rep reply) reply {
	var results api.PeerResults
	switch body := rep.body.(type) {
	case api.WritePermChanged:
		results = c.sendToPeers(w, "broker-not-found")
		body.PeerResults = &results
		rep.body = body
	case api.TopicDeleted:
		if c.query.has("cluster") {
			w.Fields.Set(wire.FieldClusterName, c.query.one("cluster"))
		}
		results = c.sendToPeers(w, "topic-not-found")
		body.PeerResults = results
		rep.body = body
	case api.KVSet:
		w.Fields.Set(wire.FieldValue, body.Value)
		results = c.sendToPeers(w, "kv-not-found")
		body.PeerResults = &results
		rep.body = body
	case nil: // a deleted key
		rep = reply{body: api.KVDeleted{
			Namespace:   c.param("namespace"),
			Key:         c.param("key"),
			DryRun:      c.dry,
			Revision:    c.revision(c.snap.Revision),
			PeerResults: c.sendToPeers(w, "kv-not-found"),
		}}
	}
	if table := rep.table; table != nil {
		rep.table = func() *texttable.Table { return withPeerNotes(table(), results) }
	}
	return rep
}

// sendToPeers sends a request. notFound is the code for a peer that lacks the target of a dry run.
func (c *call) sendToPeers(w legacy.PeerWrite, notFound string) (out api.PeerResults) {
	for _, o := range w.FanOut(c.r.Context(), c.h.deps.Peers, c.dry) {
		result := api.PeerResult{Peer: o.Peer, Status: http.StatusOK, TopicCount: o.TopicCount}
		if o.Err != nil {
			result.Problem = c.peerProblem(o, notFound)
			result.Status = result.Problem.Status
			c.h.log.Warn("a change failed on a peer", "action", c.op.action, "peer", o.Peer, "err", o.Err, "req_id", c.id)
		}
		out.Results = append(out.Results, result)
	}
	return out
}

func (c *call) peerProblem(o legacy.PeerOutcome, notFound string) *api.Problem {
	refusal, refused := errors.AsType[*nsclient.Error](o.Err)
	p := newProblem("peer-unreachable", "{text}.", "text", o.Err.Error())
	switch {
	case errors.Is(o.Err, legacy.ErrNotOnPeer):
		p = newProblem(notFound, "The peer does not have it.")
	case refused:
		p.code = "peer-refused"
	case o.Connected:
		p.code = "peer-no-answer"
	}
	out := p.render(language(c.r), "")
	if refused {
		out.RemotingCode = new(int(refusal.Code))
	}
	return out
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
