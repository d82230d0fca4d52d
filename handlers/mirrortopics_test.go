package handlers

import (
	"net/http"
	"strings"
	"testing"

	"fingerpost/internal/overview"
)

func TestConsoleWithoutTopicListDeniesNoTopic(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Overview = overview.New(d.Registry)
		d.Mirrored, d.Overview.IsMirror = true, true
		d.Overview.SetMirror(fakeMirror{{Address: "n1:9876", State: "reachable", Error: "code 16"}})
	})
	for _, path := range []string{"", "/route", "/route/explain"} {
		a := e.get("/api/v1/topics/Unlisted" + path)
		if a.wantProblem(t, http.StatusServiceUnavailable, "name-server-not-ready"); !strings.Contains(a.String(), "code 16") {
			t.Errorf("%s: %s, want the name server's error in the detail", path, a)
		}
	}
}
