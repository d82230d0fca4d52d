package handlers

import (
	"strconv"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

func TestQueryRoutesHasNoPages(t *testing.T) {
	e := newEnv(t)
	var names []string
	for i := range maxBatchTopics - 1 {
		names = append(names, "T"+strconv.Itoa(i))
	}
	for _, zone := range []string{"a", "b"} {
		e.register(registry.MemberInfo{Cluster: "C", Name: zone, Addr: zone + ":1", Zone: zone, HasZone: true, Timeout: hangTimeout}, names...)
	}
	query := api.RouteQuery{Topics: append(names, "missing"), Zone: new("b")}
	got := must(e.client().QueryRoutes(t.Context(), query))(t)
	expectEqual(t, "routes", len(got.Items), len(names))
	expectEqual(t, "not found", got.NotFound, []string{"missing"})
	expectEqual(t, "first broker in the zone", got.Items[0].Route.BrokerDatas[0].BrokerName, "b")

	query.Topics = append(query.Topics, "one-too-many")
	e.do("POST", v1+"/routes/query", string(httpapi.EncodeJSON(query))).wantProblem(t, 400, "validation-failed")
	e.do("POST", v1+"/routes/query", `{"topics":[]}`).wantProblem(t, 400, "validation-failed")
}

func TestHeartbeatsHaveTheirOwnResults(t *testing.T) {
	e := newPopulatedEnv(t)
	e.broker("bridge-java", 0, "10.0.0.3:10911")
	e.token = tokenOf("registrar")
	var batch api.HeartbeatBatch
	for _, name := range []string{"broker-a", "bridge-none", "bridge-java", "bridge-1"} {
		batch.Members = append(batch.Members, api.MemberBeat{BrokerName: name, BrokerID: new(int64), DataVersion: new(api.DataVersion)})
	}
	member := e.reg.Snapshot().Member("bridge-1", 0)
	before := member.LastSeen()
	results := must(e.client().Heartbeats(t.Context(), batch))(t).Items
	for i, status := range []int{403, 404, 409, 200} {
		expectEqual(t, results[i].BrokerName, results[i].Status, status)
	}
	expectEqual(t, "changed", results[3].Pulse.Changed, true)
	expectEqual(t, "renewed", member.LastSeen().After(before), true)
}

func TestBatchDoesNotRenewASuccessor(t *testing.T) {
	e := newPopulatedEnv(t)
	e.token = tokenOf("registrar")
	member := e.reg.Snapshot().Member("bridge-1", 0)
	for addr, status := range map[string]int{"127.0.0.1:1": 409, member.Addr: 200, "": 200} {
		before := member.LastSeen()
		batch := api.HeartbeatBatch{Members: []api.MemberBeat{{BrokerName: "bridge-1", BrokerID: new(int64), BrokerAddr: addr}}}
		expectEqual(t, "status for "+addr, must(e.client().Heartbeats(t.Context(), batch))(t).Items[0].Status, status)
		expectEqual(t, "renewed for "+addr, member.LastSeen().After(before), status == 200)
		// Older nodes refuse the field.
		expectEqual(t, "field sent", strings.Contains(string(httpapi.EncodeJSON(batch)), "brokerAddr"), addr != "")
	}
}

func TestExport(t *testing.T) {
	e := newPopulatedEnv(t)
	e.token = tokenOf("admin")
	got := must(e.client().Export(t.Context()))(t)
	expectEqual(t, "brokers, topics, settings", []int{len(got.Brokers), len(got.Topics), len(got.Config)}, []int{2, 4, 2})
	expectEqual(t, "queues", got.Topics[0].Parts[0].WriteQueueNums, 8)
	expectEqual(t, "key", got.KV[registry.OrderNamespace]["Orders"], "broker-a:4")

	var kinds []string
	for line := range strings.Lines(string(e.admin("GET", v1+"/export?format=ndjson", "").wantStatus(t, 200).body)) {
		kinds = append(kinds, strings.Split(line, `"`)[1])
	}
	expectEqual(t, "lines", strings.Join(kinds, " "), "head broker broker topic topic topic topic kv config config")
}
