package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
)

// writeNodes are name servers with the same broker. The one that is asked has a console, and the others as peers.
type writeNodes struct {
	asked      *program
	url, token string // of the node that is asked
	allURLs    []string
}

func startWriteNodes(t *testing.T, count int) *writeNodes {
	t.Helper()
	nodes, brokerAddr := new(writeNodes), serveAsBroker(t, brokerResponse)
	add := func(args ...string) *program {
		p := start(t, t.TempDir(), args...)
		b := startBroker(t, p.remoting(t), nstest.BrokerConfig{Cluster: "DefaultCluster", Name: "broker-a", Addr: brokerAddr})
		for _, topic := range []string{"OrderCreated", "A", "B", "C"} {
			b.Topic(topic, 1)
		}
		must(t)(b.Register())
		nodes.allURLs = append(nodes.allURLs, p.url(t))
		return p
	}
	var peers []string
	for range count - 1 {
		peers = append(peers, add().remoting(t))
	}
	nodes.asked = add("--console", "--peers="+strings.Join(peers, ";"))
	nodes.url, nodes.token = nodes.asked.url(t), firstToken(t, nodes.asked)
	return nodes
}

// check makes a write, and checks its response and which nodes it has changed.
func (n *writeNodes) check(t *testing.T, c writeCase) {
	t.Helper()
	send := n.runCommand
	if c.isREST() {
		send = n.sendRequest
	}
	before := n.states(t)
	if status, output := send(t, strings.Fields(c.line)); status != c.status || !regexp.MustCompile(c.output).MatchString(output) {
		t.Errorf("%s: status %d, want %d and %s in\n%s", c.line, status, c.status, c.output, output)
	}
	for i, after := range n.states(t) {
		mustChange := c.changes == allNodes || c.changes == askedNode && n.allURLs[i] == n.url
		if changed := after != before[i]; changed != mustChange {
			t.Errorf("%s: node %d changed: %t, want %t", c.line, i+1, changed, mustChange)
		}
	}
}

// states returns the revision of each node, and whether it is in service.
func (n *writeNodes) states(t *testing.T) (states []string) {
	t.Helper()
	for _, base := range n.allURLs {
		var list struct{ Revision string }
		_, body := get(t, base+"/api/v1/kv", "")
		if err := json.Unmarshal([]byte(body), &list); err != nil || list.Revision == "" {
			t.Fatalf("no revision in %s: %v", body, err)
		}
		_, checks := get(t, base+"/readyz?verbose", "")
		states = append(states, fmt.Sprint(list.Revision, strings.Contains(checks, "[+] not-draining")))
	}
	return states
}

func (n *writeNodes) runCommand(t *testing.T, args []string) (status int, output string) {
	t.Helper()
	if i := slices.Index(args, `""`); i >= 0 {
		args[i] = ""
	}
	env := []string{
		"FINGERPOST_SERVER=" + n.url,
		"FINGERPOST_TOKEN=" + n.token,
		"FINGERPOST_AUTH_TOKENS_FILE=" + filepath.Join(n.asked.dir, "tokens"),
	}
	status, stdout, stderr := runCommand(t, n.asked.dir, env, args...)
	return status, stdout + stderr
}

func (n *writeNodes) sendRequest(t *testing.T, words []string) (status int, output string) {
	t.Helper()
	method, target, body := words[0], n.url+"/api/v1/"+words[1], strings.Join(words[2:], " ")
	request := noError(http.NewRequestWithContext(t.Context(), method, target, strings.NewReader(body)))(t)
	request.Header = http.Header{"Authorization": {"Bearer " + n.token}, "Content-Type": {"application/json"}}
	response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode, string(noError(io.ReadAll(response.Body))(t))
}
