package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// twoClusters is two nodes whose clusters Live and Staging share the topic Orders. Commands go to the local node,
// which has a console, unless they have the word REMOTE or CONSOLE.
type twoClusters struct {
	local, remote *program
	token         string
	env           []string
	flags         []string     // of every server
	brokerChanges atomic.Int32 // requests that have changed or deleted a topic on a broker
}

func startTwoClusters(t *testing.T) *twoClusters {
	t.Helper()
	s := &twoClusters{token: auth.NewToken()}
	line, err := auth.TokenLine(s.token, "admin", "admin", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	tokens := filepath.Join(t.TempDir(), "tokens")
	put(t, tokens, line+"\n")
	s.flags = []string{"--auth-tokens-file=" + tokens, "--auth-anonymous-role=viewer"}
	s.local = start(t, t.TempDir(), append([]string{"--order-message-enable", "--console"}, s.flags...)...)
	s.remote = start(t, t.TempDir(), append([]string{"--order-message-enable"}, s.flags...)...)
	s.env = []string{"FINGERPOST_SERVER=" + s.local.url(t), "FINGERPOST_TOKEN=" + s.token}
	for name, cluster := range map[string]string{"live-a": "Live", "staging-a": "Staging", "-east-1": "Staging"} {
		addr := serveAsBroker(t, s.respondAsBroker)
		for _, node := range []*program{s.local, s.remote} {
			broker := startBroker(t, node.remoting(t), nstest.BrokerConfig{Cluster: cluster, Name: name, Addr: addr})
			broker.Topic("Orders", 8)
			broker.Topic("Payments", 8)
			must(t)(broker.Register())
		}
	}
	s.mustRun(t, "kv put n k v")
	s.mustRun(t, "kv put n k v REMOTE")
	return s
}

func (s *twoClusters) respondAsBroker(request *wire.Command) string {
	const updateTopic, deleteTopic = 17, 215
	if request.Code == updateTopic || request.Code == deleteTopic {
		s.brokerChanges.Add(1)
	}
	return strings.ReplaceAll(brokerResponse(request), "OrderCreated", "Orders")
}

func (s *twoClusters) run(t *testing.T, line string) (status int, output string) {
	t.Helper()
	line = strings.ReplaceAll(line, "REMOTE", "--server "+s.remote.url(t))
	if strings.Contains(line, "CONSOLE") {
		console := launch(t, t.TempDir(), nil, append([]string{"console", "-n", s.remote.remoting(t), "--http-listen=127.0.0.1:0"}, s.flags...))
		line = strings.ReplaceAll(line, "CONSOLE", "--server "+console.url(t))
	}
	status, stdout, stderr := runCommand(t, s.local.dir, s.env, words(line)...)
	return status, stdout + stderr
}

func (s *twoClusters) mustRun(t *testing.T, line string) (output string) {
	t.Helper()
	status, output := s.run(t, line)
	if status != 0 {
		t.Fatalf("%s: exit status %d\n%s", line, status, output)
	}
	return output
}

// stateOf returns all that the commands can change on a node.
func (s *twoClusters) stateOf(t *testing.T, node *program) string {
	t.Helper()
	var state strings.Builder
	for _, path := range []string{"/api/v1/topics/Orders/route", "/api/v1/kv/n", "/api/v1/config?match=log.level", "/readyz?verbose"} {
		if _, body := get(t, node.url(t)+path, s.token); !strings.Contains(body, "name-server-not-ready") {
			fmt.Fprintln(&state, body)
		}
	}
	// A drained node refuses the route, but still lists the topic.
	if topic, err := api.Get[api.Topic](t.Context(), apiClient(t, node.url(t), s.token), nil, "topics", "Orders"); err == nil {
		for _, broker := range topic.Brokers {
			fmt.Fprintln(&state, broker.BrokerName, broker.PermText)
		}
	}
	return state.String()
}
