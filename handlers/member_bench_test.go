package handlers

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

// BenchmarkChangedMember measures a registration of 1,000 topics, one of which changes, by a token with topic patterns.
func BenchmarkChangedMember(b *testing.B) {
	e := newEnv(b, withTokens("team registrar * T*"), func(d *Deps) { d.Log = slog.New(slog.DiscardHandler) })
	var topics strings.Builder
	for i := range 999 {
		fmt.Fprintf(&topics, `"Team%d":{"readQueueNums":4,"writeQueueNums":4,"attributes":{"message.type":"NORMAL"}},`, i)
	}
	body := strings.Replace(bridge, `"T"`, topics.String()+`"T"`, 1)
	other := strings.Replace(body, `"perm":6`, `"perm":4`, 1)
	team := sendingToken(tokenOf("team"))
	e.direct("PUT", memberPath, strings.NewReader(body), team).wantStatus(b, 201)
	b.ReportAllocs()
	for b.Loop() {
		body, other = other, body
		e.direct("PUT", memberPath, strings.NewReader(body), team).wantStatus(b, 200)
	}
}
