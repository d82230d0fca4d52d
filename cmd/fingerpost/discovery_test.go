package main

import (
	"net"
	"net/http"
	"strings"
	"testing"
)

// The list of name servers is served on its own address, also to the clients of a unit.
func TestAddressList(t *testing.T) {
	t.Parallel()
	peers := start(t, t.TempDir()).remoting(t)
	d := newFixture(t, "--http-nsaddr-listen=127.0.0.1:0", "--http-nsaddr-self=127.0.0.1:9876", "--peers="+peers)
	base := "http://" + d.server.stderr.Line(t, "serving the list of name servers")["addr"].(string)
	for _, path := range []string{"/rocketmq/nsaddr", "/rocketmq/nsaddr?a=b&c=d", "/rocketmq/nsaddr-east?nofix=1"} {
		if status, body := get(t, base+path, ""); status != http.StatusOK || body != "127.0.0.1:9876;"+peers {
			t.Errorf("%s: %d %q", path, status, body)
		}
	}
	if status, _ := get(t, base+"/api/v1/version", ""); status != http.StatusNotFound {
		t.Errorf("the API answers at the list's address: %d", status)
	}
}

func TestAddressListOnTheMainPort(t *testing.T) {
	t.Parallel()
	p := start(t, t.TempDir(), "--http-nsaddr-enabled", "--http-base-path=/names", "--auth-anonymous-role=none",
		"--http-nsaddr-addresses=a:1;b:1", "--http-nsaddr-units=east-1=c:1;west=d:1;east-1=e:1")
	root, _, _ := strings.Cut(p.url(t), "/names")
	for path, want := range map[string]string{
		"/rocketmq/nsaddr":                "a:1;b:1",
		"/names/rocketmq/nsaddr":          "a:1;b:1",
		"/rocketmq/nsaddr-east-1?nofix=1": "c:1;e:1",
		"/rocketmq/nsaddr-north":          "a:1;b:1",
	} {
		if status, body := get(t, root+path, ""); status != http.StatusOK || body != want {
			t.Errorf("%s: %d %q", path, status, body)
		}
	}
	if status, _ := get(t, start(t, t.TempDir()).url(t)+"/rocketmq/nsaddr", ""); status != http.StatusNotFound {
		t.Errorf("without http.nsaddr.enabled: %d", status)
	}
}

func TestAddressListFromDNS(t *testing.T) {
	t.Parallel()
	p := start(t, t.TempDir(), "--http-nsaddr-enabled", "--http-nsaddr-dns=127.0.0.1:1") // resolves without a query
	p.stderr.Line(t, "resolved the name servers")
	if status, body := get(t, p.url(t)+"/rocketmq/nsaddr", ""); status != http.StatusOK || body != "127.0.0.1:1" {
		t.Errorf("%d %q", status, body)
	}
	if _, body := get(t, p.url(t)+"/healthz?verbose", ""); !strings.Contains(body, "nsaddr-dns ok") {
		t.Errorf("checks: %s", body)
	}
}

func TestBadAddressLists(t *testing.T) {
	t.Parallel()
	taken := start(t, t.TempDir()).remoting(t)
	for arg, want := range map[string]string{
		"--http-nsaddr-addresses=a:1;b": "must be HOST:PORT",
		"--http-nsaddr-listen=8080":     "must be HOST:PORT",
		"--http-nsaddr-listen=" + taken: "http.nsaddr.listen",
	} {
		status, stdout, stderr := runCommand(t, t.TempDir(), nil, "--listen-port=0", "--http-listen=", "--bind-address=127.0.0.1", arg)
		if status != 1 || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit status %d, %s%s", arg, status, stdout, stderr)
		}
	}
}

// The shipped manifests and Compose file give all nodes the same peers, and no http.nsaddr.self.
func TestDrainingNodeLeavesTheAddressList(t *testing.T) {
	// Not parallel: another test could take the port that this one has closed.
	other := start(t, t.TempDir()).remoting(t)
	_, port, _ := net.SplitHostPort(freePort(t))
	self := "localhost:" + port // not the address that it binds to
	d := newFixture(t, "--listen-port="+port, "--http-nsaddr-listen=127.0.0.1:0", "--peers="+self+";"+other)
	list := func() string {
		_, body := get(t, "http://"+d.server.stderr.Line(t, "serving the list of name servers")["addr"].(string)+"/rocketmq/nsaddr", "")
		return body
	}
	isSelf := func() bool {
		_, body := get(t, d.base+"/api/v1/peers", "")
		return strings.Contains(body, `"state":"self"`)
	}
	waitFor(t, isSelf)
	d.expect(t, "drain", 0, `drained`)
	if got := list(); got != other || !isSelf() {
		t.Errorf("drained: the list is %q, want %q; it recognizes itself: %v", got, other, isSelf())
	}
	d.expect(t, "drain --cancel", 0, `serving`)
	if got := list(); !strings.Contains(got, self) {
		t.Errorf("back in service: the list is %q", got)
	}
}
