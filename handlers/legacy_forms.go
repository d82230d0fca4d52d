package handlers

import (
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
)

// stateExpired is the first release's word for [convert.StateGone].
const stateExpired = "expired"

// withForms converts a body to the form of the first release if legacy.forms is on. The versions of members are
// converted by [convert.View].
func (a *legacyAPI) withForms(c *call, rep reply) reply {
	if !a.Settings.Forms {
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
		b.Items = generic.Map(b.Items, legacyPeer)
		rep.body = b
	case api.PeerDiff:
		b.Peer = legacyPeer(b.Peer)
		rep.body = b
	case api.BeatResults:
		for _, result := range b.Items {
			setLegacyType(c, result.Problem)
		}
	case api.TopicDeleted:
		setLegacyTypes(c, &b.PeerResults)
		rep.raw = encodeJSON(withField(b, "mayReturnFrom", mayReturn(c, b.MayReturnFrom)))
	case api.KVDeleted:
		setLegacyTypes(c, &b.PeerResults)
	case api.KVSet:
		setLegacyTypes(c, b.PeerResults)
	case api.WritePermChanged:
		setLegacyTypes(c, b.PeerResults)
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

func setLegacyTypes(c *call, peers *api.PeerResults) {
	for _, result := range generic.ValueOr(peers, api.PeerResults{}).Results {
		setLegacyType(c, result.Problem)
	}
}

func mayReturn(c *call, brokers []string) []api.MayReturn {
	detail := c.Language().Text("its latest registration still lists the topic")
	out := make([]api.MayReturn, len(brokers))
	for i, name := range brokers {
		out[i] = api.MayReturn{BrokerName: name, Why: "still-registered", Detail: detail}
	}
	return out
}

// checkLegacyPath refuses the names that the first release did not accept in a path.
func checkLegacyPath(c *call) error {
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

// probeByAccept lets the header Accept select the JSON form of a probe.
func probeByAccept(c *call, next handlerFunc) (reply, error) {
	if c.query.one("format") == "" && strings.Contains(c.r.Header.Get("Accept"), "application/json") {
		c.query.set("format", "json")
	}
	return next(c)
}
