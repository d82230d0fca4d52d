package server

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const bridgeMember = "brokers/bridge-1/members/0"

func bridgeWithTopics(n int) string {
	topics := make([]string, n)
	for i := range topics {
		topics[i] = fmt.Sprintf(`"T%d":{"readQueueNums":1,"writeQueueNums":1}`, i)
	}
	return `{"clusterName":"c","brokerAddr":"127.0.0.1:1","topicConfigTable":{` + strings.Join(topics, ",") + `}}`
}

func TestConfiguredBodyLimits(t *testing.T) {
	t.Parallel()
	n := startGuarded(t, "http.maxBody=1KiB", "http.maxRegistrationBody=2KiB", "http.maxBatchBody=3KiB", "http.maxKVValue=100KiB",
		"http.maxTopics=2", "http.maxKVEntries=1")
	for _, c := range []struct {
		request, body string
		limit, status int
	}{
		{request: "PATCH config", body: `{"log.level":"info"}`, limit: 1 << 10, status: 200},
		{request: "PUT " + bridgeMember, body: bridgeWithTopics(2), limit: 2 << 10, status: 201},
		{request: "PATCH " + bridgeMember, body: `{"zoneName":"east"}`, limit: 2 << 10, status: 200},
		{request: "POST routes/query", body: `{"topics":["T0"]}`, limit: 3 << 10, status: 200},
		{request: "PUT kv/n/first", body: `{"value":"v"}`, limit: 100 << 10, status: 201},
	} {
		n.expect(413, c.request, fmt.Sprintf("%*s", c.limit+1, c.body))
		n.expect(c.status, c.request, fmt.Sprintf("%*s", c.limit, c.body))
	}
	n.expect(413, "PUT "+bridgeMember, bridgeWithTopics(3))
	n.expect(413, "PUT kv/other/second", `{"value":"v"}`)
	n.expect(200, "PUT kv/n/first", `{"value":"w"}`)
}

func TestConfiguredRateLimits(t *testing.T) {
	n := startGuarded(t, "http.writesPerSecond=1", "http.writesBurst=2", "http.heartbeatsPerSecond=1", "http.failedLoginsPerMinute=1")
	exhaust := func(request, body string) {
		n.await("429 for "+request, func() bool {
			status, _ := n.send(request, body)
			return status == 429
		})
	}
	n.expect(201, "PUT "+bridgeMember, bridgeWithTopics(2))
	n.expect(200, "PUT "+bridgeMember, bridgeWithTopics(2))
	exhaust("PUT "+bridgeMember, bridgeWithTopics(2))

	const beat = `{"brokerName":"bridge-1","brokerId":0}`
	n.expect(200, "POST heartbeats", `{"members":[`+beat+`]}`)
	n.expect(429, "POST heartbeats", `{"members":[`+strings.Repeat(beat+",", 2)+beat+`]}`)
	exhaust("POST "+bridgeMember+"/heartbeat", "")

	n.expect(401, "POST session", `{"name":"a","password":"wrong"}`)
	n.expect(429, "POST session", `{"name":"b","password":"wrong"}`)
	n.expect(429, "POST session", `{"token":"wrong"}`)
	n.expect(200, "GET brokers", "")
}

// rawRequest sends bytes to a port of the server and returns the connection.
func (n *guardedNode) rawRequest(addr, text string) net.Conn {
	n.t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { conn.Close() })
	if _, err := io.WriteString(conn, text); err != nil {
		n.t.Fatal(err)
	}
	return conn
}

func TestConfiguredWatchLimits(t *testing.T) {
	n := startGuarded(t, "http.maxWatchersPerAddress=1", "http.maxWaiters=1")
	for _, want := range []int{200, 429} {
		if status, _ := n.send("GET watch", ""); status != want {
			t.Errorf("watch: %d, want %d", status, want)
		}
	}
	n.expect(201, "PUT "+bridgeMember, bridgeWithTopics(2))
	const poll = "GET /api/v1/topics/T0/route?wait=60s HTTP/1.0\r\nHost: localhost\r\nIf-None-Match: *\r\n\r\n"
	n.rawRequest(n.http, poll)
	n.awaitMetric(`watchers{transport="longpoll"} 1`)
	if got, err := io.ReadAll(n.rawRequest(n.http, poll)); !strings.Contains(string(got), "too-many-watchers") {
		t.Errorf("second long poll: %s, %v, want too-many-watchers", got, err)
	}
	n.awaitMetric("http_in_flight 1") // the scrape
}

// The built-in timeouts are longer than this test waits.
func TestConfiguredHTTPTimeouts(t *testing.T) {
	t.Parallel()
	n := startGuarded(t, "http.bodyTimeout=100ms", "http.idleTimeout=1s")
	header := " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nAuthorization: Bearer " + n.token
	for want, conn := range map[string]net.Conn{
		"HTTP/1.1 200": n.rawRequest(n.http, "GET /livez"+header+"\r\n\r\n"),
		"HTTP/1.1 408": n.rawRequest(n.http, "PUT /api/v1/kv/n/k"+header+"\r\nContent-Length: 9\r\n\r\n{"),
	} {
		conn.SetDeadline(time.Now().Add(20 * time.Second))
		if got, err := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(got), want) {
			t.Errorf("%s, %v; want %s", got, err, want)
		}
	}
}

func TestConfiguredTimeoutsInSimulatedTime(t *testing.T) {
	dir := t.TempDir()
	cert, key, _ := selfSigned(t, "server")
	store, _, err := config.Load(config.Source{
		Home: dir, State: dir,
		Flags: map[string]string{
			"http.headerTimeout": "2s", "tls.server.handshakeTimeout": "3s", "remoting.writeTimeout": "4s",
			"tls.server.certPath": cert, "tls.server.keyPath": key,
		},
		Open: func(path string, whole func([]byte) error) config.File {
			return &propertiesFile{File: kvfile.New(path, nil, whole), saveStatus: new(saveStatus)}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		n := &node{tuning: defaultTuning(), configStore: store, log: slog.New(slog.DiscardHandler), registry: registry.New(registry.Options{})}
		if err := runInOrder(n.createRemotingServer, n.enableDeprecatedFeatures); err != nil {
			t.Fatal(err)
		}
		remotingPort, httpPort, web := nstest.NewPipes(), nstest.NewPipes(), n.newHTTPServer("rest")
		web.ConnContext = nil
		go func() { _ = n.remoting.Serve(remotingPort) }()
		go func() { _ = web.Serve(httpPort) }()
		defer web.Close()
		defer func() { _ = n.remoting.Shutdown(t.Context()) }()
		stall := func(port *nstest.Pipes, text string) net.Conn {
			conn, err := port.Dial()
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.WriteString(conn, text)
			return conn
		}
		began := time.Now()
		header := stall(httpPort, "GET / HTTP/1.1\r\n")
		handshake := stall(remotingPort, "\x16\x03\x01\x01\x00incomplete")
		unread := stall(remotingPort, "\x00\x00\x00\x10\x00\x00\x00\x0c"+`{"code":106}`)
		endedAfter := func(want time.Duration) {
			if got := time.Since(began); got != want {
				t.Errorf("a connection ended after %s, want %s", got, want)
			}
		}
		_, _ = io.ReadAll(header)
		endedAfter(2 * time.Second)
		_, _ = io.ReadAll(handshake)
		endedAfter(3 * time.Second)
		_, _ = unread.Write([]byte{0}) // blocks until the server gives up
		endedAfter(4 * time.Second)
	})
}

func TestConfiguredHeaderLimit(t *testing.T) {
	for _, limit := range []int{4 << 10, 2 << 20} {
		conn := startGuarded(t, fmt.Sprint("remoting.headerMaxLength=", limit), "http.listen=").dial("")
		for _, size := range []int{limit - 500, limit} {
			_, err := conn.Call(wire.GetBrokerClusterInfo, wire.Fields{{Name: "padding", Value: strings.Repeat("x", size)}}, nil)
			if (err == nil) != (size < limit) {
				t.Errorf("%d bytes with a limit of %d: %v, want success only below the limit", size, limit, err)
			}
		}
	}
}

func TestConfiguredRegistrationLimits(t *testing.T) {
	for _, c := range []struct {
		setting, remark string
		compressed      bool
	}{
		{setting: "remoting.maxTopics=100", remark: "100 topics"},
		{setting: "remoting.maxTopics=100", remark: "100 topics", compressed: true},
		{setting: "remoting.inflatedMaxLength=64KiB", remark: "65536 bytes", compressed: true},
	} {
		n := startGuarded(t, c.setting)
		b := nstest.StartBroker(t, n.remoting, nstest.BrokerConfig{Cluster: "c", Name: "b", Compressed: c.compressed})
		b.Topic("A", 1)
		b.Topic("B", 1)
		if _, err := nstest.Must(b.Register()); err != nil {
			t.Fatal(err)
		}
		for i := range 1000 {
			b.Topic(fmt.Sprintf("T%080d", i), 1)
		}
		if _, err := nstest.Must(b.Register()); err == nil || !strings.Contains(err.Error(), c.remark) {
			t.Errorf("%+v: %v, want an error with %q", c, err, c.remark)
		}
		n.awaitMetric(`registration_body_bytes_bucket{le="1024"} 1`)
		n.awaitMetric("registration_body_bytes_count 2")
	}
}

func TestConnectionsPerAddress(t *testing.T) {
	served := func(c *nstest.Client) bool {
		_, err := c.Call(wire.GetBrokerClusterInfo, nil, nil)
		return err == nil
	}
	for from, proxies := range map[string]string{"": "remoting.trustedProxies=", "192.0.2.1": behindProxy} {
		n := startGuarded(t, "remoting.maxConnectionsPerAddress=1", proxies)
		first := n.dial(from)
		if !served(first) || served(n.dial(from)) {
			t.Errorf("from %q: only the first connection must be served", from)
		}
		if from != "" && !served(n.dial("192.0.2.2")) {
			t.Error("another client of the load balancer is refused")
		}
		n.awaitMetric("connections_rejected_total 1")
		first.Close()
		n.await("a free place", func() bool { return served(n.dial(from)) })
	}
}

func TestRESTMembersInClusterInfo(t *testing.T) {
	for _, forms := range []bool{false, true} {
		n := startGuarded(t, fmt.Sprint("legacy.forms=", forms))
		n.expect(201, "PUT "+bridgeMember, bridgeWithTopics(2))
		resp, err := n.dial("").Call(wire.GetBrokerClusterInfo, nil, nil)
		if err != nil || strings.Contains(string(resp.Body), "bridge-1") != forms {
			t.Errorf("legacy.forms=%v: %v, %v, want bridge-1 listed only with legacy.forms", forms, resp, err)
		}
	}
}
