package server

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"fingerpost/config"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// secondPort returns the server with the address of advertise.listen as its remoting address.
func (s *liveServer) secondPort() *liveServer {
	other := *s
	other.remoting = s.log.Line(s.t, "serving")["advertise"].(string)
	return &other
}

func (s *liveServer) expectAdvertisedAddr(addr string) {
	s.t.Helper()
	resp, err := nstest.Must(s.dial().Call(wire.GetBrokerClusterInfo, nil, nil))
	s.must(err)
	if !strings.Contains(string(resp.Body), `"`+addr+`"`) {
		s.t.Errorf("%s lacks %s", resp.Body, addr)
	}
}

func TestAdvertiseRulesChangeWhileRunning(t *testing.T) {
	t.Parallel()
	s := startLive(t, map[string]string{"advertise.listen": ":0", "advertise.addresses": "*=old:1"})
	outside, broker := s.secondPort(), s.broker("a")
	if !strings.HasPrefix(outside.remoting, "127.0.0.1:") {
		t.Errorf("%s ignores bindAddress", outside.remoting)
	}
	if body := s.request("PATCH", "/api/v1/config", `{"advertise.addresses":"*=new:1,a=b:0"}`, 400); !strings.Contains(body, "a=b:0") {
		t.Errorf("the rule is not named: %s", body)
	}
	if code := updateSettings(t, s.remoting, "advertise.addresses=*=new:1"); code != int32(wire.NoPermission) {
		t.Errorf("UPDATE_NAMESRV_CONFIG got code %d, want NO_PERMISSION", code)
	}
	outside.expectAdvertisedAddr("old:1")

	s.request("PATCH", "/api/v1/config", `{"advertise.addresses":"*=new:1"}`, 200)
	outside.expectAdvertisedAddr("new:1")
	s.expectAdvertisedAddr(broker.Addr())

	s.request("PATCH", "/api/v1/config", `{"advertise.addresses":""}`, 200)
	outside.expectAdvertisedAddr(broker.Addr())
	s.log.Line(t, "advertise.addresses is empty, so the callers of advertise.listen and advertise.clients get registered addresses")
}

func TestAdvertisePortDrainsAndStops(t *testing.T) {
	s := startLive(t, map[string]string{"advertise.listen": ":0"})
	outside := s.secondPort()
	occupy := func(addr string) net.Listener {
		t.Helper()
		ln, err := net.Listen("tcp", addr)
		s.must(err)
		return ln
	}
	client := outside.dial()
	s.request("PUT", drainPath, "", 200)
	if _, err := client.Receive(); !errors.Is(err, io.EOF) {
		t.Errorf("the idle client got %v, want EOF", err)
	}

	other := occupy(outside.remoting)
	s.request("DELETE", drainPath, "", 409)
	occupy(s.remoting).Close() // the main port stays shut too
	other.Close()

	s.request("DELETE", drainPath, "", 200)
	s.dial().Close()
	outside.dial().Close()
	s.must(s.stop())
	occupy(outside.remoting).Close()
}

func TestAdvertisePortInUse(t *testing.T) {
	t.Parallel()
	_, err := startSecondServer(t, t.TempDir(), map[string]string{"advertise.listen": startLive(t, nil).remoting})
	if err == nil || !strings.Contains(err.Error(), "set advertise.listen") {
		t.Errorf("got %v, want an error that names advertise.listen", err)
	}
}

func TestAdvertisePortIsGuarded(t *testing.T) {
	t.Parallel()
	s := startLive(t, map[string]string{"advertise.listen": ":0", "remoting.access.client": "closed", "remotingProtection": "on"})
	c, err := nstest.Dial(s.secondPort().remoting, wire.JSONHeader)
	s.must(err)
	defer c.Close()
	for range 2 {
		resp, err := c.Call(wire.GetRouteInfoByTopic, wire.Fields{{Name: wire.FieldTopic, Value: "T"}}, nil)
		if err != nil || resp.Code != int32(wire.NoPermission) {
			t.Errorf("got %v, %v, want NO_PERMISSION", resp, err)
		}
	}
}

// startAdvertisingToLoopback starts a server whose clients get addr for the broker at brokerAddr.
func startAdvertisingToLoopback(t *testing.T, brokerAddr, addr string) (*liveServer, *nstest.Broker) {
	t.Helper()
	s := startLive(t, map[string]string{"advertise.clients": "127.0.0.0/8", "advertise.addresses": "*=" + addr})
	broker := nstest.StartBroker(t, s.remoting, nstest.BrokerConfig{Cluster: "c", Name: "a", Addr: brokerAddr})
	broker.Topic("T", 4)
	broker.Topic("U", 4)
	_, err := nstest.Must(broker.Register())
	s.must(err)
	s.expectAdvertisedAddr(addr)
	return s, broker
}

func TestComparisonIgnoresAdvertisedAddresses(t *testing.T) {
	t.Parallel()
	here, broker := startAdvertisingToLoopback(t, "", "here.invalid:1")
	there, _ := startAdvertisingToLoopback(t, broker.Addr(), "there.invalid:1")
	dial := func(s *liveServer) *nsclient.Client {
		c, err := nsclient.Dial(t.Context(), s.remoting, nsclient.Options{})
		s.must(err)
		t.Cleanup(func() { c.Close() })
		return c
	}
	if got, err := peers.Compare(t.Context(), dial(here), dial(there), nil); err != nil || len(got.Differences) > 0 {
		t.Errorf("got %+v, %v, want no differences", got, err)
	}
}

func TestConsoleIgnoresAdvertisedAddresses(t *testing.T) {
	t.Parallel()
	s, broker := startAdvertisingToLoopback(t, "", "outer.invalid:1")
	// The console could not start if it opened this port.
	flags := map[string]string{"http.listen": "127.0.0.1:0", "advertise.listen": s.remoting}
	dir, log, ended := t.TempDir(), nstest.NewOutput(), make(chan error, 1)
	options := Options{SettingsSource: config.Source{Flags: flags, Home: dir, State: dir}, LogOutput: log}
	ctx, cancel := context.WithCancel(t.Context())
	go func() { ended <- RunConsole(ctx, options, []string{s.remoting}) }()
	defer func() {
		cancel()
		s.must(<-ended)
	}()
	mirror := &liveServer{t: t, url: "http://" + log.Line(t, "serving")["http"].(string)}
	mirror.await("/api/v1/brokers", broker.Addr())
	if !strings.Contains(log.String(), "the advertise settings have no effect in a console") {
		t.Errorf("want a warning that the advertise settings have no effect, got:\n%s", log)
	}
}

func TestAdvertiseWarning(t *testing.T) {
	for _, c := range []struct {
		rules, want string
		callers     config.Advertise
	}{
		{},
		{rules: "*=x", callers: config.Advertise{Listen: ":1"}},
		{rules: "*=x", callers: config.Advertise{Clients: []string{"::1"}}},
		{rules: "*=x", want: "only to REST"},
		{callers: config.Advertise{Clients: []string{"::1"}}, want: "is empty"},
	} {
		cfg := config.Config{Advertise: c.callers}
		cfg.AdvertiseAddresses = c.rules
		if got := advertiseWarning(&cfg); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
