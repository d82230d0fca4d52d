package handlers

import (
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
)

// stateExpired is the first release's word for [convert.StateGone].
const stateExpired = "expired"

// withLegacyForms converts a body to the form of the first release if legacy.forms is on. The versions of members are
// converted by [convert.View].
func (c *call) withLegacyForms(rep reply) reply {
	if !c.h.deps.Legacy.Forms {
		return rep
	}
	switch b := rep.body.(type) {
	case api.BrokerList:
		for _, set := range b.Items {
			markExpired(set.Members)
		}
	case api.Explanation:
		for _, broker := range b.Brokers {
			markExpired(broker.Gone)
		}
	case api.ConnectionList:
		for i := range b.Items {
			b.Items[i].Version = convert.VersionConstant(b.Items[i].Version)
		}
	case api.Peer:
		rep.body = legacyPeer(b)
	case api.PeerList:
		b.Items = mapped(b.Items, legacyPeer)
		rep.body = b
	case api.PeerDiff:
		b.Peer = legacyPeer(b.Peer)
		rep.body = b
	case api.BeatResults:
		for _, result := range b.Items {
			c.setLegacyType(result.Problem)
		}
	case api.TopicDeleted:
		c.setLegacyTypes(&b.PeerResults)
		rep.raw = encodeJSON(withField(b, "mayReturnFrom", c.mayReturn(b.MayReturnFrom)))
	case api.KVDeleted:
		c.setLegacyTypes(&b.PeerResults)
	case api.KVSet:
		c.setLegacyTypes(b.PeerResults)
	case api.WritePermChanged:
		c.setLegacyTypes(b.PeerResults)
	}
	return rep
}

func markExpired(members []api.Member) {
	for i := range members {
		if members[i].State == convert.StateGone {
			members[i].State = stateExpired
		}
	}
}

func legacyPeer(p api.Peer) api.Peer {
	p.Version = convert.VersionConstant(p.Version)
	return p
}

func (c *call) setLegacyTypes(peers *api.PeerResults) {
	for _, result := range valueOr(peers, api.PeerResults{}).Results {
		c.setLegacyType(result.Problem)
	}
}

func (c *call) mayReturn(brokers []string) []api.MayReturn {
	detail := language(c.r).Text("its latest registration still lists the topic")
	out := make([]api.MayReturn, len(brokers))
	for i, name := range brokers {
		out[i] = api.MayReturn{BrokerName: name, Why: "still-registered", Detail: detail}
	}
	return out
}

// checkLegacyPath refuses the names that the first release did not accept in a path.
func (c *call) checkLegacyPath() error {
	for name, value := range c.pathParams() {
		switch {
		case value == "." || value == "..":
			return malformedPath(name, "must not be . or ..")
		case name != "key" && strings.Contains(value, "/"):
			return malformedPath(name, "must not contain a slash")
		}
	}
	return nil
}

// orderWarnings turns the refusal of an order configuration into a warning if legacy.forms is on.
func (c *call) orderWarnings(refusal error) (*api.KVWarnings, error) {
	if refusal == nil || !c.h.deps.Legacy.Forms {
		return &api.KVWarnings{Warnings: []api.Note{}}, refusal
	}
	p := problemOf(refusal)
	return &api.KVWarnings{Warnings: []api.Note{{Code: p.errors[0].code, Detail: language(c.r).Format(p.detail)}}}, nil
}
