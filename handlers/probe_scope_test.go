package handlers

import (
	"errors"
	"strings"
	"testing"

	"fingerpost/registry"
)

func TestClusterTroubleFailsOnlyHealthz(t *testing.T) {
	var differs error
	comeAndLeave := func(e *env) {
		member := registry.MemberInfo{Cluster: "c", Name: "b", Addr: "127.0.0.1:1"}
		e.reg.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{})
		e.reg.Unregister(member.Cluster, member.Name, member.Addr, 0, registry.Cause{})
	}
	for check, cause := range map[string]func(*env){
		"peers-agree": func(*env) { differs = errors.New("a peer differs") },
		"topics": func(e *env) {
			e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
			e.reg.WipeWritePerm("bridge-1", registry.Cause{})
		},
		"has-brokers": comeAndLeave,
		"brokers": func(e *env) {
			e.admin("PUT", memberPath, bridge).wantStatus(t, 201)
			comeAndLeave(e)
		},
	} {
		differs = nil
		e := newEnv(t, func(d *Deps) {
			d.Checks = []Check{{Name: "peers-agree", Probe: Healthy, Run: func() error { return differs }}}
		})
		cause(e)
		e.get(v1+"/overview").wantStatus(t, 200) // refreshes the diagnosis that /healthz uses
		for _, path := range []string{"/livez", "/readyz"} {
			if a := e.get(path).wantStatus(t, 200); string(a.body) != "ok\n" || a.Header.Get("Namesrv-Probe-Scope") != "node" {
				t.Errorf("%s: %s returned %s, want ok with the scope node", check, path, a)
			}
		}
		a := e.get("/healthz").wantStatus(t, 503)
		first, rest, _ := strings.Cut(string(a.body), "\n")
		if !strings.HasPrefix(first, "[-] "+check+" failed: ") || rest != clusterNote+"failing\n" {
			t.Errorf("%s: /healthz returned %s, want that check to fail, followed by the note about the cluster", check, a)
		}
		if scope := a.Header.Get("Namesrv-Probe-Scope"); scope != "node, cluster" {
			t.Errorf("the scope of /healthz is %q, want node, cluster", scope)
		}
	}
}

func TestProbesReturnJSONOnRequest(t *testing.T) {
	const asJSON = `{"status":"ok","checks":[]}`
	e := newEnv(t, func(d *Deps) {
		d.Checks = []Check{{Name: "disk", Probe: Healthy, Run: func() error { return errors.New("full") }}}
	})
	for _, x := range []struct{ path, accept, want string }{
		{path: "/livez", accept: "*/*", want: "ok"},
		{path: "/livez", accept: "application/json, text/plain, */*", want: "ok"},
		{path: "/livez?format=text", accept: "application/json", want: "ok"},
		{path: "/livez?format=json", accept: "text/plain", want: asJSON},
		{path: "/livez?format=json&verbose", want: `{"status":"ok","checks":[{"name":"serving","ok":true}]}`},
		{path: "/healthz?format=json", want: `{"status":"failing","checks":[{"name":"disk","ok":false,"detail":"full"}]}`},
	} {
		if a := e.get(x.path, "Accept", x.accept); string(a.body) != x.want+"\n" {
			t.Errorf("%s with Accept %q returned %s, want %s", x.path, x.accept, a, x.want)
		}
	}
}
