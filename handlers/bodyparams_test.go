package handlers

import (
	"net/http"
	"strings"
	"testing"
)

func TestNoWriteIgnoresDryRunInItsBody(t *testing.T) {
	e := newEnv(t)
	e.admin("PUT", "/api/v1/brokers/b/members/0", bridge).wantStatus(t, 201)
	values := strings.NewReplacer("{brokerName}", "b", "{brokerId}", "0", "{topic}", "T", "{", "", "}", "")
	for _, o := range Operations() {
		isWrite := o.Method == http.MethodDelete || o.Method == http.MethodPut
		needsConsole := o.Pattern == "/api/v1/topics/{topic}/brokers"
		if isWrite && !needsConsole && o.Pattern != "/api/v1/session" {
			e.admin(o.Method, values.Replace(o.Pattern), `{"dryRun":true}`).wantProblem(t, 400, "unknown-field")
		}
	}
	e.get("/api/v1/topics/T/route").wantStatus(t, 200)
}

func TestParametersInTheBodyOfADelete(t *testing.T) {
	e := newEnv(t)
	e.broker("b", 0, "10.0.0.1:10911", "T")
	for _, body := range []string{
		`{"dry_run":"yes"}`, `dryRun=true`, `'{dryRun:true}'`, "\ufeff" + `{"fanout":"peers"}`, `{"clusterName":"other"}`,
	} {
		e.admin("DELETE", "/api/v1/topics/T", body).wantProblem(t, 400, "unknown-field")
	}
	e.admin("DELETE", "/api/v1/topics/T?dryRun", `{"dryRun":true}`).wantStatus(t, 200)
	e.get("/api/v1/topics/T/route").wantStatus(t, 200)
	for _, harmless := range []string{`{}`, `null`, `text`, `{"dryRun":false,"fanout":"none","pretty":true,"comment":"dryRun:true"}`} {
		e.admin("DELETE", "/api/v1/brokers/b/write-perm", harmless).wantStatus(t, 200)
	}
}

func TestBrokerAddrInTheBodyIsChecked(t *testing.T) {
	const path, other = "/api/v1/brokers/b/members/0", `{"brokerAddr":"10.0.0.8:10911"}`
	e := newEnv(t)
	e.admin("PUT", path, bridge).wantStatus(t, 201)
	e.admin("POST", path+"/heartbeat", other).wantProblem(t, 409, "member-taken-over")
	e.admin("POST", path+"/heartbeat", `{"BrokerAddr":"10.0.0.8:10911"}`).wantProblem(t, 409, "member-taken-over")
	e.admin("DELETE", path, other).wantProblem(t, 409, "member-taken-over")
	e.admin("POST", path+"/heartbeat", bridge).wantStatus(t, 200)
	e.admin("DELETE", path, bridge).wantStatus(t, 204)
}
