package handlers

import (
	"fmt"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi/generic"
	"fingerpost/internal/legacy"
	"fingerpost/internal/text/texttable"
)

// withText gives a reply the text form of the first release if it has none, or if legacy.forms is on.
func (a *legacyAPI) withText(c *call, rep reply) reply {
	if !c.text || !a.Settings.Forms && !lacksText(c, rep) {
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
	case api.WritePermChanged:
		tb = a.PeerLists.WithResults(legacyWritePermTable(b), generic.ValueOr(b.PeerResults, api.PeerResults{}))
	case api.ClusterList:
		tb = rep.table()
		tb.Note("revision %s  total %d", b.Revision, b.Total)
	default:
		tb = legacy.Table(a.View(c), b)
	}
	if tb != nil {
		rep.table = func() *texttable.Table { return tb }
	}
	return rep
}

// lacksText reports whether a reply has no text form although the caller needs one. Those who also accept JSON, like
// the command line, get it indented.
func lacksText(c *call, rep reply) bool {
	acceptsJSON := !c.query.has("format") && strings.Contains(c.r.Header.Get("Accept"), "application/json")
	return rep.table == nil && rep.plain == nil && !acceptsJSON
}

// withRouteHeadings gives the table of a route its old last column, and the revision and digest in its note.
func withRouteHeadings(c *call, next handlerFunc) (reply, error) {
	rep, err := next(c)
	if err != nil {
		return rep, err
	}
	topic, table := c.param("topic"), rep.table
	rep.plain = func() []byte {
		note := "\n# topic " + texttable.Cell(topic)
		more := fmt.Sprintf("  revision %s  digest %.6s", c.revision(c.snap.Revision), routeDigests{}.of(c.snap, topic))
		text := strings.Replace(string(table().Bytes()), "EXPIRES-IN\n", "LEFT\n", 1)
		return []byte(strings.Replace(text, note, note+more, 1))
	}
	return rep, nil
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
