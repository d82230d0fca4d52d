package server

import (
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/config"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// probedBroker is a master with the topic T that responds to probes unless it is silent.
type probedBroker struct {
	*nstest.Broker
	silent   atomic.Bool
	accepted atomic.Int64
}

func (s *liveServer) probedBroker(name, zone string) *probedBroker {
	s.t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	b := new(probedBroker)
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			b.accepted.Add(1)
			wg.Go(func() { b.serve(c) })
		}
	})
	s.t.Cleanup(func() {
		_ = s.stop() // closes the connections
		ln.Close()
		wg.Wait()
	})
	b.Broker = nstest.StartBroker(s.t, s.remoting, nstest.BrokerConfig{Cluster: "c", Name: name, Addr: ln.Addr().String(), Zone: wire.TextOf(zone)})
	b.Topic("T", 4)
	b.Topic("U", 4)
	_, err = nstest.Must(b.Register())
	s.must(err)
	return b
}

func (b *probedBroker) serve(c net.Conn) {
	defer c.Close()
	denial, _ := wire.Response(wire.NoPermission, 0).AppendTo(nil, wire.JSONHeader)
	for {
		if _, err := wire.ReadFrame(c, 0); err != nil {
			return
		}
		if !b.silent.Load() {
			_, _ = c.Write(denial)
		}
	}
}

// responseHasAddr reports whether the response to a request contains the broker's address.
func (s *liveServer) responseHasAddr(b *probedBroker, code wire.RequestCode, fields ...wire.Field) bool {
	s.t.Helper()
	resp, err := nstest.Must(s.dial().Call(code, fields, nil))
	s.must(err)
	return strings.Contains(string(resp.Body), `"`+b.Addr()+`"`)
}

// writableBrokers returns the brokers that have write permission in the route of T.
func (s *liveServer) writableBrokers(fields ...wire.Field) string {
	s.t.Helper()
	resp, err := nstest.Must(s.dial().Call(wire.GetRouteInfoByTopic, append(fields, wire.Field{Name: wire.FieldTopic, Value: "T"}), nil))
	s.must(err)
	route, err := wire.DecodeRoute(resp.Body)
	s.must(err)
	var names []string
	for _, q := range route.Queues {
		if q.Perm == wire.DefaultPerm {
			names = append(names, q.Broker)
		}
	}
	return strings.Join(names, " ")
}

// withoutWrites is how a route in JSON shows queues that can only be read.
const withoutWrites = `"perm":4`

func TestSilentBrokerLosesItsWritePermission(t *testing.T) {
	nstest.Slow(t, "waits for probes")
	t.Parallel()
	s := startLive(t, map[string]string{"brokerProbe.timeout": "3s"})
	a := s.probedBroker("a", "east")
	s.probedBroker("b", "west")
	s.awaitMetrics("responding_brokers 2")

	a.silent.Store(true)
	s.awaitMetrics("suspended_brokers 1")
	if got := s.writableBrokers(); got != "b" || !s.responseHasAddr(a, wire.GetRouteInfoByTopic, wire.Field{Name: wire.FieldTopic, Value: "T"}) {
		t.Errorf("the route must keep a, but not as writable; writable are: %s", got)
	}
	if body := s.request("GET", "/api/v1/topics/T/route", "", http.StatusOK); strings.Count(body, withoutWrites) != 1 {
		t.Errorf("the route over REST is %s, want exactly one read-only broker", body)
	}
	if s.writableBrokers(wire.Field{Name: wire.FieldZoneMode, Value: "true"}, wire.Field{Name: wire.FieldZoneName, Value: "east"}) != "a" {
		t.Error("a must stay writable in its zone, which has no other broker")
	}
	if !s.responseHasAddr(a, wire.GetBrokerClusterInfo) {
		t.Error("the cluster info lacks a")
	}
	s.await("/api/v1/brokers/a", `"suspended":true`)

	_, err := nstest.Must(a.Register())
	s.must(err)
	if s.writableBrokers() != "a b" {
		t.Error("the registration has not brought a back")
	}
	s.awaitMetrics(`unreachable_brokers{reason="no-response"} 1`, "suspended_brokers 0")
}

func TestListedAddressesAreProbedWithoutProtection(t *testing.T) {
	t.Parallel()
	s := startLive(t, map[string]string{
		"brokerProbe.timeout": "1s", "remotingProtection": "off", "remoting.access.brokerAddresses": "127.0.0.0/8",
		"remoting.trustedProxies": "127.0.0.1",
	})
	a := s.probedBroker("a", "")
	s.registerFrom(a, "127.0.0.2")
	s.awaitMetrics("responding_brokers 1")
}

func TestNoProbesWithoutTheSetting(t *testing.T) {
	nstest.Slow(t, "waits for probes")
	t.Parallel()
	off := startLive(t, nil)
	spared := off.probedBroker("a", "")
	// A second server, with probes on, completes several rounds. So the first server had enough time to send a probe.
	on := startLive(t, map[string]string{"brokerProbe.timeout": "1s"})
	probed := on.probedBroker("a", "")
	on.awaitMetrics("responding_brokers 1")
	probed.silent.Store(true)
	on.awaitMetrics("suspended_brokers 1")
	if n := spared.accepted.Load(); n != 0 {
		t.Errorf("%d connections to the broker, want none", n)
	}
	if body := off.request("GET", "/api/v1/brokers/a", "", http.StatusOK); strings.Contains(body, `"probe"`) {
		t.Errorf("the broker has a probe: %s", body)
	}
}

func TestProbesHaveTheirOwnFileDescriptors(t *testing.T) {
	cfg := &config.Config{BrokerProbeTimeout: 1}
	for _, files := range []int{256, 1024, 65_536} {
		remoting, http := connectionLimits(cfg, files)
		if used := remoting + http + 2*probedBrokerLimit(cfg, files); used > files-reservedFileDescriptors {
			t.Errorf("%d of %d file descriptors may be used, want %d to spare", used, files, reservedFileDescriptors)
		}
	}
}

// registerFrom registers a broker with a PROXY header that gives host as the source address.
func (s *liveServer) registerFrom(a *probedBroker, host string) {
	c, err := net.Dial("tcp", s.remoting)
	s.must(err)
	s.t.Cleanup(func() { c.Close() })
	_, err = io.WriteString(c, "PROXY TCP4 "+host+" 127.0.0.1 1 2\r\n")
	s.must(err)
	client := nstest.NewClient(c, wire.JSONHeader)
	client.Version = wire.V5_5_0
	fields := nstest.RegisterFields(&wire.RegisterBrokerHeader{Broker: a.Identity()})
	_, err = nstest.Must(client.Call(wire.RegisterBroker, fields, nstest.RegisterJSON(&a.Body)))
	s.must(err)
}

// An identical registration from another host counts as a new registration, not as a repeat.
func TestProbesGoOnlyToTheHostBehindAProxy(t *testing.T) {
	nstest.Slow(t, "waits for probes")
	t.Parallel()
	s := startLive(t, map[string]string{"brokerProbe.timeout": "1s", "remoting.trustedProxies": "127.0.0.1"})
	a := s.probedBroker("a", "")
	s.registerFrom(a, "127.0.0.1")
	s.awaitMetrics("responding_brokers 1")
	s.registerFrom(a, "127.0.0.2")
	s.awaitMetrics(`unreachable_brokers{reason="address-not-allowed"} 1`)
}

func TestLongPollLearnsOfASuspension(t *testing.T) {
	nstest.Slow(t, "waits for probes")
	t.Parallel()
	s := startLive(t, map[string]string{"brokerProbe.timeout": "3s"})
	a := s.probedBroker("a", "")
	s.probedBroker("b", "")
	s.awaitMetrics("responding_brokers 2")
	poll := func(etag string) (body, newETag string) {
		req, err := http.NewRequestWithContext(t.Context(), "GET", s.url+"/api/v1/topics/T/route?wait=60s", nil)
		s.must(err)
		req.Close = true
		if etag != "" {
			req.Header.Set("If-None-Match", etag)
		}
		resp, err := (&http.Client{Timeout: 2 * time.Minute}).Do(req)
		s.must(err)
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		s.must(err)
		return string(text), resp.Header.Get("ETag")
	}
	_, etag := poll("")
	a.silent.Store(true)
	body, etag := poll(etag)
	if !strings.Contains(body, withoutWrites) {
		t.Fatalf("the route after the suspension is %q, want read-only queues", body)
	}
	a.silent.Store(false)
	if body, _ = poll(etag); body == "" || strings.Contains(body, withoutWrites) {
		t.Errorf("the route after the response is %q, want writable queues", body)
	}
}
