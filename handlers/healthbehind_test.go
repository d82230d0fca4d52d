package handlers

import (
	"strings"
	"testing"
	"time"

	"fingerpost/registry"
)

func TestNodeWithoutBrokersNamesItsPeer(t *testing.T) {
	t.Parallel()
	p := new(peer)
	e := newEnv(t, withPeer(t, p))
	member := registry.MemberInfo{Cluster: "c", Name: "b", Addr: "127.0.0.1:1", Timeout: time.Hour}
	if _, err := p.reg.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	const want = "This name server has no brokers and serves routes from peer:9876.\n"
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		status, health := string(e.get(v1+"/overview?format=text").body), string(e.get("/healthz").body)
		if strings.HasPrefix(status, want) && strings.HasPrefix(health, "[-] has-brokers failed: "+want) {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("the overview is\n%s\nand /healthz\n%s\nwant both to name the peer", status, health)
		}
	}
	e.get("/readyz").wantStatus(t, 200)
}
