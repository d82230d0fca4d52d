package handlers

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"fingerpost/internal/auth"
	"fingerpost/registry"
)

const (
	teamGrant  = "team registrar * Team*"
	teamAddr   = "127.0.0.1:9"
	teamMember = `{"clusterName":"C","brokerAddr":"` + teamAddr + `"}`
	teamTopics = `{"clusterName":"C","brokerAddr":"` + teamAddr + `","topicConfigTable":{"TeamA":{"readQueueNums":1,"writeQueueNums":1}}}`
)

func paymentsBroker(id int64) registry.MemberInfo {
	return registry.MemberInfo{
		Cluster: "C", Name: "bridge-1", ID: id, Addr: fmt.Sprint("127.0.0.1:", id+1), Timeout: time.Hour, Acting: registry.ActingOff,
	}
}

func TestTopicGrantIsCheckedAtTheWrite(t *testing.T) {
	for _, query := range []string{"", "?dryRun=true"} {
		e := newEnv(t, withTokens(teamGrant))
		body := slowBody(teamMember, func() { e.register(paymentsBroker(1), "Payments") })
		e.direct("PUT", memberPath+query, body, sendingToken(tokenOf("team"))).wantProblem(t, 403, "forbidden")
	}
}

func TestApprovalOfHeartbeatsEndsWithItsRegistration(t *testing.T) {
	withChangingToken(t, func(t *testing.T, e *env, grant func(string, string, ...string)) {
		ops := sendingToken(tokenOf("ops"))
		grant("ops", "registrar", "Team*")
		e.direct("PUT", memberPath, strings.NewReader(teamTopics), ops).wantStatus(t, 201)
		e.direct("POST", memberPath+"/heartbeat", nil, ops).wantStatus(t, 200)
		grant("ops", "registrar", "Team*", "Payments")
		e.direct("PUT", memberPath, strings.NewReader(strings.Replace(teamTopics, "TeamA", "Payments", 1)), ops).wantStatus(t, 200)
		grant("ops", "registrar", "Team*")
		e.direct("POST", memberPath+"/heartbeat", nil, ops).wantProblem(t, 403, "forbidden")
	})
}

// Brokers come and go before, during and after the registrar's requests.
func TestRegistrarStaysWithinItsGrant(t *testing.T) {
	credentials := newAuthenticator(auth.Options{}, teamGrant)
	e := newDirectEnv(t, credentials)
	accepted := 0
	rapid.Check(t, func(t *rapid.T) {
		for id := range int64(3) {
			e.reg.Remove("bridge-1", id, registry.Claim{Any: true, Force: true}, registry.Cause{})
		}
		drawBrokerStep := func(t *rapid.T) func() {
			m := paymentsBroker(rapid.Int64Range(0, 2).Draw(t, "broker id"))
			m.Acting = rapid.SampledFrom([]registry.Acting{registry.ActingOff, registry.ActingOn, registry.ActingUnset}).Draw(t, "acting")
			if rapid.Bool().Draw(t, "leaves") {
				return func() { e.reg.Unregister(m.Cluster, m.Name, m.Addr, m.ID, registry.Cause{}) }
			}
			return func() { e.register(m, "Payments") }
		}
		request := func(method string, bodies ...string) func(*rapid.T) {
			return func(t *rapid.T) {
				path := fmt.Sprint(v1, "/brokers/bridge-1/members/", rapid.IntRange(0, 1).Draw(t, "id"))
				body := slowBody(rapid.SampledFrom(bodies).Draw(t, "body"), drawBrokerStep(t))
				if e.direct(method, path, body, sendingToken(tokenOf("team"))).StatusCode == http.StatusCreated {
					accepted++
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"broker": func(t *rapid.T) { drawBrokerStep(t)() },
			"put":    request("PUT", teamMember, teamTopics, strings.Replace(teamTopics, "TeamA", "Payments", 1)),
			"patch":  request("PATCH", `{"zoneName":"z"}`, `{"topicConfigTable":{"Payments":{"readQueueNums":1,"writeQueueNums":1}}}`),
			"delete": request("DELETE", "{}"),
			"": func(t *rapid.T) {
				route := e.direct("GET", v1+"/topics/Payments/route", nil, sendingToken(tokenOf("team")))
				if route.StatusCode == http.StatusOK && strings.Contains(route.String(), teamAddr) {
					t.Fatalf("the registrar is in the route: %s", route)
				}
			},
		})
	})
	if accepted == 0 {
		t.Error("no registration was accepted")
	}
}
