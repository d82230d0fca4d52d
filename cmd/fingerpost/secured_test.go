package main

import (
	"crypto/tls"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testcert"
	"fingerpost/remoting/wire"
)

// Protections that work one by one can still lock a node's own console or its peers out.
func TestAllProtectionsTogether(t *testing.T) {
	t.Parallel()
	site := startSecuredSite(t)
	const writable, readOnly, missing = `"perm":6`, `"perm":4`, "topic-not-found"
	byToken, byPeer := `"principal":"token:ops"`, `"peer":"`+net.JoinHostPort(site.adminHost, "")
	byBroker := `"op":"registerBroker"`
	for _, step := range []struct{ command, route, logged, causeOnPeers string }{
		{command: "topics put Orders --cluster c", route: writable, logged: "Topic Orders created", causeOnPeers: byBroker},
		{command: "brokers wipe broker-a --all-servers", route: readOnly, logged: "Writes to broker-a stopped", causeOnPeers: byPeer},
		{command: "brokers restore broker-a --all-servers", route: writable, logged: "broker-a are allowed again", causeOnPeers: byPeer},
		{command: "topics delete Orders --brokers", route: missing, logged: "Topic Orders removed", causeOnPeers: byPeer},
	} {
		if status, output := site.run(t, site.viewerToken, step.command); status == 0 || !strings.Contains(output, "role admin") {
			t.Fatalf("%s as a viewer: exit status %d, want a refusal:\n%s", step.command, status, output)
		}
		if status, output := site.run(t, site.adminToken, step.command); status != 0 {
			t.Fatalf("%s: exit status %d:\n%s", step.command, status, output)
		}
		for i, node := range site.nodes {
			if _, route := get(t, httpsURL(t, node)+"/api/v1/topics/Orders/route", site.viewerToken); !strings.Contains(route, step.route) {
				t.Errorf("%s: node %d has %s, want %s", step.command, i, route, step.route)
			}
			cause := step.causeOnPeers
			if node == site.asked() {
				cause = byToken
			}
			awaitPrinted(t, node.stderr, step.logged)
			if countLinesWith(node.stderr, step.logged, cause) != 1 {
				t.Errorf("%s: want one line with %q and %s on node %d:\n%s", step.command, step.logged, cause, i, node.stderr)
			}
		}
	}
	waitFor(t, func() bool { return countLinesWith(site.asked().stderr, `"audit"`, `"result":"ok"`, byToken) == 4 })
	waitFor(t, func() bool {
		return countLinesWith(site.asked().stderr, `"audit"`, `"forbidden"`, "token:support") == 4
	})
	for i, node := range site.nodes {
		for _, unwanted := range []string{"address that is not allowed", `"level":"ERROR"`, site.adminToken, site.viewerToken} {
			if countLinesWith(node.stderr, unwanted) > 0 {
				t.Errorf("the log of node %d has %q:\n%s", i, unwanted, node.stderr)
			}
		}
		site.checkOthersAreRefused(t, node)
	}
}

func (s *securedSite) checkOthersAreRefused(t *testing.T, node *program) {
	t.Helper()
	if status, _ := get(t, httpsURL(t, node)+"/api/v1/topics", ""); status != http.StatusUnauthorized {
		t.Errorf("reading without a token: status %d, want 401", status)
	}
	withoutCertificate := s.brokerTLS.Clone()
	withoutCertificate.Certificates = nil
	for name, conf := range map[string]*tls.Config{"TLS": nil, "a client certificate": withoutCertificate} {
		if lookUp(remotingAt(t, node, s.adminHost), conf) == nil {
			t.Errorf("a lookup without %s succeeds", name)
		}
	}
	if s.adminHost == securedBrokerHost {
		return
	}
	for host, code := range map[string]wire.RequestCode{securedBrokerHost: wire.DeleteTopicInNamesrv, s.adminHost: wire.RegisterBroker} {
		if response := noError(s.dial(t, node, host).Call(code, nil, nil))(t); response.Code != int32(wire.NoPermission) {
			t.Errorf("request %d from %s: code %d, want a refusal", code, host, response.Code)
		}
	}
}

const securedBrokerHost = "127.0.0.1"

// securedSite is a broker, and three nodes with consoles and all settings of docs/security.md.
type securedSite struct {
	dir                     string // holds what the manual puts into /etc/fingerpost
	adminHost               string // the only address in the admin list and in the nodes' remoting certificate
	adminToken, viewerToken string
	brokerTLS               *tls.Config
	nodes                   []*program // each has the earlier ones as peers
}

func startSecuredSite(t *testing.T) *securedSite {
	t.Helper()
	s := &securedSite{dir: t.TempDir(), adminHost: securedBrokerHost}
	// As in production, the admin list lacks 127.0.0.1, provided that this machine has another loopback address.
	if ln, err := net.Listen("tcp", "[::1]:0"); err == nil {
		s.adminHost = "::1"
		ln.Close()
	}
	t.Logf("administrators are at %s, and brokers at %s", s.adminHost, securedBrokerHost)
	s.adminToken, s.viewerToken = s.newToken(t, "ops", "admin"), s.newToken(t, "support", "viewer")
	s.issueCertificates(t)

	var peers []string
	var brokerConns []*nstest.Client
	for range 3 {
		dir := t.TempDir()
		file := filepath.Join(dir, "namesrv.properties")
		put(t, file, s.documentedSettings(t))
		node := start(t, dir, "-c", file, "--bind-address=0.0.0.0", "--console", "--console-tls=on", "--peers="+strings.Join(peers, ";"))
		s.nodes = append(s.nodes, node)
		peers = append(peers, remotingAt(t, node, s.adminHost))
		brokerConns = append(brokerConns, s.dial(t, node, securedBrokerHost))
	}
	startTLSBroker(t, s.brokerTLS, brokerConns)
	for _, node := range s.nodes {
		waitFor(t, func() bool {
			status, _ := get(t, httpsURL(t, node)+"/readyz", "")
			return status == http.StatusOK
		})
	}
	return s
}

// documentedSettings returns the manual's blocks of settings, with this site's paths and addresses.
func (s *securedSite) documentedSettings(t *testing.T) string {
	t.Helper()
	page := noError(os.ReadFile("../../docs/security.md"))(t)
	var settings strings.Builder
	for _, block := range regexp.MustCompile("(?s)```properties(.*?)```").FindAllSubmatch(page, -1) {
		settings.Write(block[1])
	}
	return strings.NewReplacer(
		"/etc/fingerpost", filepath.ToSlash(s.dir),
		"10.20.0.0/16", securedBrokerHost,
		"10.9.1.0/24", s.adminHost,
		"remotingProtection = log", "",
	).Replace(settings.String())
}

func (s *securedSite) newToken(t *testing.T, name, role string) string {
	t.Helper()
	status, stdout, stderr := runCommand(t, s.dir, nil, "token", "new", "--file", filepath.Join(s.dir, "tokens"), "--name", name, "--role", role)
	if status != 0 {
		t.Fatal(stderr)
	}
	return strings.TrimSpace(stdout)
}

func (s *securedSite) issueCertificates(t *testing.T) {
	t.Helper()
	ca := testcert.NewCA("ours")
	put(t, filepath.Join(s.dir, "ca.pem"), ca.PEM())
	issue := func(host string) *testcert.Certificate {
		return testcert.New(testcert.Options{Issuer: ca, Name: host, Hosts: []string{host}})
	}
	for name, certificate := range map[string]*testcert.Certificate{"server": issue(s.adminHost), "http": issue("127.0.0.1")} {
		put(t, filepath.Join(s.dir, name+".pem"), certificate.PEM())
		put(t, filepath.Join(s.dir, name+".key"), certificate.KeyPEM())
	}
	s.brokerTLS = &tls.Config{Certificates: []tls.Certificate{issue(securedBrokerHost).TLS()}, RootCAs: ca.Pool(), ServerName: s.adminHost}
}

// asked returns the node that gets the commands.
func (s *securedSite) asked() *program { return s.nodes[len(s.nodes)-1] }

func (s *securedSite) run(t *testing.T, token, line string) (status int, output string) {
	t.Helper()
	args := append(strings.Fields(line), "--server", httpsURL(t, s.asked()), "--ca-cert", filepath.Join(s.dir, "ca.pem"), "--timeout=1m")
	status, stdout, stderr := runCommand(t, s.dir, []string{"FINGERPOST_TOKEN=" + token}, args...)
	return status, stdout + stderr
}

// dial connects to a node from host, with the broker's certificate.
func (s *securedSite) dial(t *testing.T, node *program, host string) *nstest.Client {
	t.Helper()
	c := nstest.NewClient(noError(tls.Dial("tcp", remotingAt(t, node, host), s.brokerTLS))(t), wire.JSONHeader)
	c.Version, c.Timeout = wire.V5_5_0, waitLimit
	t.Cleanup(func() { c.Close() })
	return c
}

func remotingAt(t *testing.T, node *program, host string) string {
	t.Helper()
	_, port, _ := net.SplitHostPort(node.remoting(t))
	return net.JoinHostPort(host, port)
}

func httpsURL(t *testing.T, node *program) string {
	t.Helper()
	return strings.Replace(node.url(t), "http:", "https:", 1)
}

// countLinesWith counts the lines that contain all the texts.
func countLinesWith(log *nstest.Output, texts ...string) (count int) {
	for line := range strings.Lines(log.String()) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
			count++
		}
	}
	return count
}
