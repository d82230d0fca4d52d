package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testcert"
)

func TestEmbeddedConsoleVerifiesItsNodeByItsOwnName(t *testing.T) {
	t.Parallel()
	ours := testcert.NewCA("ours")
	for name, c := range map[string]struct {
		certificate *testcert.Certificate
		isTrusted   bool
	}{
		"a host name":       {certificate: ours.Issue("ns1.example", time.Hour), isTrusted: true},
		"a wildcard":        {certificate: ours.Issue("*.ns.example", time.Hour), isTrusted: true},
		"an address":        {certificate: ours.Issue("192.0.2.1", time.Hour), isTrusted: true},
		"another authority": {certificate: testcert.NewCA("theirs").Issue("ns1.example", time.Hour)},
		"an address among the host names": {
			certificate: testcert.New(testcert.Options{Issuer: ours, DNSNames: []string{"192.0.2.1", "ns1.example"}}),
			isTrusted:   true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			cert, key := store(t, dir, c.certificate)
			ca := filepath.Join(dir, "ca.pem")
			put(t, ca, ours.PEM())
			flags := []string{"--tls-server-cert-path=" + cert, "--tls-server-key-path=" + key, "--tls-server-trust-cert-path=" + ca}
			peer := start(t, t.TempDir(), flags...).remoting(t)
			node := start(t, dir, append(flags, "--console", "--peers="+peer, "--peers-tls=on", "--http-insecure-no-auth")...)
			broker := startBroker(t, node.remoting(t), nstest.BrokerConfig{Cluster: "c", Name: "a", Addr: serveAsBroker(t, brokerResponse)})
			broker.Topic("OrderCreated", 8)
			broker.Topic("Other", 8)
			must(t)(broker.Register())

			_, stdout, stderr := runCommand(t, dir, nil, "topics", "put", "OrderCreated", "--queues=16", "--dry-run", "--timeout=1m", "-s", node.url(t))
			isRead := func(addr string) bool { return !strings.Contains(stdout, addr+" cannot be read") }
			if isRead(node.remoting(t)) != c.isTrusted {
				t.Errorf("want the node to be trusted: %t; got %s%s", c.isTrusted, stdout, stderr)
			}
			if isRead(peer) {
				t.Errorf("the peer's certificate does not name its address, but got %s%s", stdout, stderr)
			}
		})
	}
}
