package handlers

import (
	"net/http"
	"strings"
	"testing"
)

func TestMemoryGuardCoversChunkedAndSlowBodies(t *testing.T) {
	for method, body := range map[string]string{"PUT": bridge + "\n", "PATCH": `{"zoneName":"somewhere-else"}`} {
		room := maxRegistrationBytes
		e := newEnv(t, func(d *Deps) { d.HasRoom = func(size int, _ func() bool) bool { return size <= room } })
		admin := sendingToken(e.token)
		e.direct("PUT", memberPath, strings.NewReader(bridge), admin).wantStatus(t, 201)
		for room = 0; room < len(body); room++ {
			e.direct(method, memberPath, strings.NewReader(body), admin).wantProblem(t, 503, "overloaded")
			e.direct(method, memberPath, slowBody(body, func() {}), admin).wantProblem(t, 503, "overloaded")
		}
		e.direct(method, memberPath, slowBody(body, func() {}), admin).wantStatus(t, 200)

		sized := func(r *http.Request) { r.ContentLength = int64(len(body)) }
		e.direct(method, memberPath, slowBody(body, func() { room = 0 }), admin, sized).wantProblem(t, 503, "overloaded")
	}
}

func TestOversizedRegistrationDoesNotBlameMemory(t *testing.T) {
	refusals := 0
	e := newEnv(t, func(d *Deps) {
		d.HasRoom = func(int, func() bool) bool {
			refusals++
			return false
		}
	})
	largest := bridge + strings.Repeat(" ", maxRegistrationBytes-len(bridge))
	e.direct("PUT", memberPath, strings.NewReader(largest+" "), sendingToken(e.token)).wantProblem(t, 413, "body-too-large")
	if refusals > 0 {
		t.Error("an oversized body counts as a refusal for lack of memory")
	}
	e.direct("PUT", memberPath, strings.NewReader(largest), sendingToken(e.token)).wantProblem(t, 503, "overloaded")
}
