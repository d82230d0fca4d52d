package main

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// deployment is one way to run the program, with brokers, a topic, a consumer group and a key.
type deployment struct {
	name       string
	server     *program
	url, token string
	remoting   string // its own remoting port, or that of the name server which it mirrors
	peer       string
	env        []string // for commands
	client     *http.Client
}

// startDeployments starts a name server, one with a console, the same with the old forms, and a separate console.
// It also returns the brokers, which need heartbeats.
func startDeployments(t *testing.T) (all []*deployment, registered []*nstest.Broker) {
	t.Helper()
	brokers := []string{serveAsBroker(t, brokerResponse), serveAsBroker(t, brokerResponse)}
	startNode := func(args ...string) *program {
		p := start(t, t.TempDir(), append(args, "--need-wait-for-service=false", "--http-pprof", "--http-nsaddr-enabled", "--http-nsaddr-units=east=127.0.0.1:9876")...)
		for id, addr := range brokers {
			b := startBroker(t, p.remoting(t), nstest.BrokerConfig{Cluster: "DefaultCluster", Name: "broker-a", ID: int64(id), Addr: addr})
			for _, topic := range []string{"OrderCreated", "%RETRY%order-svc", "%DLQ%order-svc"} {
				b.Topic(topic, 1)
			}
			must(t)(b.Register())
			registered = append(registered, b)
		}
		key := wire.Fields{{Name: "namespace", Value: "ORDER_TOPIC_CONFIG"}, {Name: "key", Value: "OrderCreated"}, {Name: "value", Value: "broker-a:1"}}
		must(t)(client(t, p).Call(wire.PutKVConfig, key, nil))
		return p
	}
	peer := startNode().remoting(t)
	all = []*deployment{
		{name: "node", server: startNode("--peers", peer)},
		{name: "node with console", server: startNode("--peers", peer, "--console")},
		{name: "old forms", server: startNode("--peers", peer, "--console", "--legacy-forms")},
		{name: "console", server: launch(t, t.TempDir(), nil, []string{"console", "-n", peer, "--http-listen", "127.0.0.1:0"}), remoting: peer},
	}
	for _, d := range all {
		d.url, d.token, d.peer = d.server.url(t), firstToken(t, d.server), peer
		d.env = []string{"FINGERPOST_SERVER=" + d.url, "FINGERPOST_TOKEN_FILE=" + filepath.Join(d.server.dataDir(), "admin-token")}
		d.client = &http.Client{Transport: new(http.Transport), Timeout: waitLimit}
		t.Cleanup(d.client.CloseIdleConnections)
		if d.remoting == "" {
			d.remoting = d.server.remoting(t)
		}
		path, want := "/api/v1/groups/order-svc", "10.0.0.9@1"
		if d.name == "node" {
			path, want = "/api/v1/topics", "OrderCreated"
		}
		waitFor(t, func() bool {
			status, body := get(t, d.url+path, d.token)
			return status == http.StatusOK && strings.Contains(body, want)
		})
	}
	return all, registered
}

func sendHeartbeats(t *testing.T, brokers []*nstest.Broker) {
	t.Helper()
	for _, b := range brokers {
		must(t)(b.Heartbeat())
	}
}

// checkLog fails if the server has logged a panic, or a request to which it responded with 500.
func (d *deployment) checkLog(t *testing.T) {
	t.Helper()
	for line := range strings.Lines(d.server.stderr.String()) {
		if strings.Contains(line, "panic") || strings.Contains(line, "a request failed") {
			t.Errorf("%s: %s", d.name, line)
		}
	}
}

// serveAsBroker serves what a console reads from a broker, and returns the address.
func serveAsBroker(t *testing.T, bodyFor func(*wire.Command) string) string {
	t.Helper()
	ln, _ := listenWithVIP(t)
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go respondAsBroker(conn, bodyFor)
		}
	}()
	return ln.Addr().String()
}

func respondAsBroker(conn net.Conn, bodyFor func(*wire.Command) string) {
	defer conn.Close()
	for in := bufio.NewReader(conn); ; {
		var request wire.Command
		if frame, err := wire.ReadFrame(in, 0); err != nil || request.Decode(frame) != nil {
			return
		}
		response := wire.Response(wire.Success, request.Opaque)
		response.Body = []byte(bodyFor(&request))
		frame, err := response.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			return
		}
		if _, err := conn.Write(frame); err != nil {
			return
		}
	}
}

// brokerResponse has a group with a client, a lag, retries and dead letters.
func brokerResponse(request *wire.Command) string {
	const (
		topicConfigs    = 21
		runtimeInfo     = 28
		consumerOffsets = 43
		topicOffsets    = 202
		consumers       = 203
		topicConfig     = 351
		config          = `{"topicName":"OrderCreated","readQueueNums":1,"writeQueueNums":1,"perm":6}`
	)
	switch request.Code {
	case topicConfigs:
		return `{"topicConfigTable":{"OrderCreated":` + config + `}}`
	case topicConfig:
		return config
	case runtimeInfo:
		return `{"table":{"brokerVersionDesc":"V5_5_0","commitLogDiskRatio":"0.2","putLatency99":"1.50","commitLogMaxOffset":"900",
			"putMessageDistributeTime":"[1~2s]:0 [2~3s]:0 [3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0"}}`
	case consumerOffsets:
		return `{"offsetTable":{"OrderCreated@order-svc":{0:5},"%RETRY%order-svc@order-svc":{0:5}}}`
	case topicOffsets:
		topic, _ := request.Ext.Get("topic")
		return fmt.Sprintf(`{"offsetTable":{{"brokerName":"broker-a","queueId":0,"topic":%q}:{"minOffset":0,"maxOffset":9}}}`, topic)
	case consumers:
		return `{"connectionSet":[{"clientAddr":"10.0.0.9:40000","clientId":"10.0.0.9@1","language":"JAVA","version":477}],
			"consumeType":"CONSUME_PASSIVELY","messageModel":"CLUSTERING",
			"subscriptionTable":{"OrderCreated":{"topic":"OrderCreated","subString":"*"}}}`
	}
	return "{}"
}
