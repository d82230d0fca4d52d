package handlers

import (
	"net/http"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestMissingRouteNamesTheBrokerThatCameBackWithoutIt(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "T", "Other")
	e.broker("b", 0, "127.0.0.1:2", "T", "Other")
	for name, addr := range map[string]string{"a": "127.0.0.1:1", "b": "127.0.0.1:2"} {
		if _, err := e.reg.Unregister("DefaultCluster", name, addr, 0, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	e.broker("b", 0, "127.0.0.1:2", "Other")
	p := e.get(v1+"/topics/T/route").wantProblem(t, http.StatusNotFound, "topic-not-found")
	if !strings.Contains(p.Detail, "Broker b went offline") || !strings.HasSuffix(p.Detail, "came back without the topic.") {
		t.Errorf("the detail is %q, want it to say that b went offline and came back without the topic", p.Detail)
	}
}

func TestAdviceForKeysThatDiffer(t *testing.T) {
	e := newEnv(t, withPeer(t, new(peer)))
	e.admin(http.MethodPut, v1+"/kv/n/k", `{"value":"v"}`).wantStatus(t, http.StatusCreated)
	e.awaitPeer("reachable", 1)
	var o api.Overview
	e.get(v1+"/overview").wantStatus(t, http.StatusOK).decode(t, &o)
	if len(o.Incidents) != 1 || !strings.Contains(o.Incidents[0].Help.Text, "kv put --all-servers") {
		t.Errorf("the incidents are %+v, want one that advises kv put --all-servers", o.Incidents)
	}
}
