package main

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// An embedded console writes the order configuration through the node's remoting port, which a stop closes.
func TestStopLetsATopicChangeFinish(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	node := start(t, dir, "--console", "--http-insecure-no-auth")
	readyURL := node.url(t) + "/readyz"
	isReady := func() bool {
		status, err := fetchOver(t, readyURL, nil)
		return err == nil && status == http.StatusOK
	}
	var isChanged atomic.Bool
	stopNodeDuringChange := func(request *wire.Command) string {
		const updateTopic = 17
		if request.Code == updateTopic {
			isChanged.Store(true)
			node.stop(errTestOver)
			for isReady() {
				time.Sleep(time.Millisecond)
			}
		}
		if isChanged.Load() {
			return strings.ReplaceAll(brokerResponse(request), `QueueNums":1`, `QueueNums":4`)
		}
		return brokerResponse(request)
	}
	broker := startBroker(t, node.remoting(t), nstest.BrokerConfig{Cluster: "c", Name: "a", Addr: serveAsBroker(t, stopNodeDuringChange)})
	broker.Topic("OrderCreated", 1)
	broker.Topic("Other", 1)
	must(t)(broker.Register())
	outputOf := func(server *program, line string) string {
		_, stdout, stderr := runCommand(t, dir, nil, append(strings.Fields(line), "--timeout=1m", "-s", server.url(t))...)
		return strings.TrimSpace(stdout + stderr)
	}
	outputOf(node, "kv put ORDER_TOPIC_CONFIG OrderCreated a:1")

	steps := outputOf(node, "topics put OrderCreated --queues=4 --force")
	node.end(t)

	restarted := start(t, dir, "--http-insecure-no-auth")
	if got := outputOf(restarted, "kv get ORDER_TOPIC_CONFIG OrderCreated"); got != "a:4" {
		t.Errorf("the order configuration is %q, want a:4, after\n%s", got, steps)
	}
}
