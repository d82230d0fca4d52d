package main

import (
	"net/http"
	"strings"
	"testing"
)

// The list of name servers is served on its own address, also to the clients of a unit.
func TestAddressList(t *testing.T) {
	t.Parallel()
	d := newFixture(t, "--http-nsaddr-listen=127.0.0.1:0", "--http-nsaddr-self=127.0.0.1:9876", "--peers=127.0.0.2:1;127.0.0.3:1")
	base := "http://" + d.server.stderr.Line(t, "serving the list of name servers")["addr"].(string)
	for _, path := range []string{"/rocketmq/nsaddr", "/rocketmq/nsaddr?a=b&c=d", "/rocketmq/nsaddr-east?nofix=1"} {
		if status, body := get(t, base+path, ""); status != http.StatusOK || body != "127.0.0.1:9876;127.0.0.2:1;127.0.0.3:1" {
			t.Errorf("%s: %d %q", path, status, body)
		}
	}
	if status, _ := get(t, base+"/api/v1/version", ""); status != http.StatusNotFound {
		t.Errorf("the API answers at the list's address: %d", status)
	}
}

func TestBadAddressLists(t *testing.T) {
	t.Parallel()
	for arg, want := range map[string]string{
		"--http-nsaddr-addresses=a:1;b":       "must be HOST:PORT",
		"--http-nsaddr-listen=8080":           "must be HOST:PORT",
		"--http-nsaddr-listen=192.0.2.1:8080": "assign requested address: set http.nsaddr.listen",
	} {
		status, stdout, stderr := runCommand(t, t.TempDir(), nil, "--listen-port=0", "--http-listen=", "--bind-address=127.0.0.1", arg)
		if status != 1 || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit status %d, %s%s", arg, status, stdout, stderr)
		}
	}
}
