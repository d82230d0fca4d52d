package handlers

import (
	"io"
	"strings"
	"testing"

	"fingerpost/registry"
)

func TestEventsAreFilteredAsOfTheirRevision(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "Q", "R")
	e.broker("a", 1, "127.0.0.1:2", "Q", "R")
	cluster := e.reg.Snapshot().Group("a").Cluster
	for _, addr := range []string{"127.0.0.1:2", "127.0.0.1:1"} {
		if _, err := e.reg.Unregister(cluster, "a", addr, 0, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	moved := registry.MemberInfo{Cluster: "elsewhere", Name: "a", Addr: "127.0.0.1:1"}
	if _, err := e.reg.Register(registry.Registration{MemberInfo: moved}, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	since := "/events?since=" + e.reg.Epoch() + ".2"
	for path, want := range map[string]int{
		since + "&kind=member&topic=Q":                   2,
		since + "&kind=topic&topic=Q&cluster=" + cluster: 1,
		since + "&cluster=elsewhere":                     0,
		"/events?kind=member&topic=Q":                    2,
		"/events/" + e.reg.Epoch() + ".3?topic=Q":        1,
	} {
		resp, err := client.Get(e.srv.URL + v1 + path)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if got := strings.Count(string(body), `"deleted"`); err != nil || got != want {
			t.Errorf("%s has %d deletions, want %d (%v):\n%s", path, got, want, err, body)
		}
	}
}
