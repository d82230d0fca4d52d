package handlers

import (
	"fmt"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/legacy"
	"fingerpost/internal/text/texttable"
)

// withLegacyText gives a reply the text form of the first release if it has none, or if legacy.forms is on.
func (c *call) withLegacyText(rep reply) reply {
	if !c.text || !c.h.deps.Legacy.Forms && !c.lacksText(rep) {
		return rep
	}
	var tb *texttable.Table
	switch b := rep.body.(type) {
	case api.Config:
		rep.plain = func() []byte { return legacy.ConfigText(b) }
	case api.Pulse:
		tb = texttable.New("BROKER", "ID", "NEXT", "EXPIRES", "CHANGED")
		tb.Row(c.param("brokerName"), c.param("brokerId"), texttable.Remaining(b.NextHeartbeatMillis), b.ExpiresAt, b.Changed)
	case api.TopicDeleted:
		tb = rep.table()
		tb.Note("lasts %s", b.Lasts)
	case api.ClusterList:
		tb = rep.table()
		tb.Note("revision %s  total %d", b.Revision, b.Total)
	default:
		tb = legacy.Table(c.view(), b)
	}
	if tb != nil {
		rep.table = func() *texttable.Table { return tb }
	}
	return rep
}

// lacksText reports whether a reply has no text form although the caller needs one. Those who also accept JSON, like
// the command line, get it indented.
func (c *call) lacksText(rep reply) bool {
	acceptsJSON := !c.query.has("format") && strings.Contains(c.r.Header.Get("Accept"), "application/json")
	return rep.table == nil && rep.plain == nil && !acceptsJSON
}

// routeHeadings returns the heading of the last column of a route's table, and what its note says about the topic.
func (c *call) routeHeadings(topic string) (expiry, about string) {
	if !c.h.deps.Legacy.Forms {
		return "EXPIRES-IN", texttable.Cell(topic)
	}
	return "LEFT", texttable.Cell(topic) + "  revision " + c.revision(c.snap.Revision) + "  digest " + fmt.Sprintf("%.6s", routeDigests{}.of(c.snap, topic))
}

func legacyWritePermTable(out api.WritePermChanged) *texttable.Table {
	var lasts string
	if out.WritePerm == convert.Wiped {
		lasts = api.UntilNextChangedRegistration
	}
	tb := texttable.New("BROKER", "WRITE", "TOPICS", "LASTS")
	tb.Row(out.BrokerName, out.WritePerm, out.TopicCount, lasts)
	return tb
}
