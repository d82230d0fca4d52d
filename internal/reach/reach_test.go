package reach

import (
	"context"
	"fmt"
	"io"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/brokerprobe"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// host is what happens when a client connects to an address.
type host func(context.Context) (net.Conn, error)

// network maps addresses to hosts. Other addresses refuse connections.
type network map[string]host

func (n network) check(t *testing.T, nameServers ...string) Report {
	t.Helper()
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		if connect, ok := n[addr]; ok {
			return connect(ctx)
		}
		return nil, syscall.ECONNREFUSED
	}
	return Check(t.Context(), nameServers, "Orders", nsclient.Options{Dial: dial})
}

func failing(err error) host {
	return func(context.Context) (net.Conn, error) { return nil, err }
}

func dropping(ctx context.Context) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func serving(handle func(conn net.Conn, req *wire.Command)) host {
	return func(context.Context) (net.Conn, error) {
		client, server := net.Pipe()
		go func() {
			defer server.Close()
			for {
				var req wire.Command
				frame, err := wire.ReadFrame(server, 0)
				if err != nil || req.Decode(frame) != nil {
					return
				}
				handle(server, &req)
			}
		}()
		return client, nil
	}
}

// responding serves the requests that have a body here, and returns code for the others.
func responding(code wire.ResponseCode, bodies map[wire.RequestCode][]byte) host {
	return serving(func(conn net.Conn, req *wire.Command) {
		resp := wire.Response(code, req.Opaque)
		if body, ok := bodies[wire.RequestCode(req.Code)]; ok {
			resp.Code, resp.Body = int32(wire.Success), body
		}
		out, _ := resp.AppendTo(nil, wire.JSONHeader)
		_, _ = conn.Write(out)
	})
}

func nameServer(brokerAddrs ...string) host {
	var route wire.Route
	for i, addr := range brokerAddrs {
		group := wire.BrokerData{Name: fmt.Sprint("broker-", i), Addrs: []wire.BrokerAddr{{Addr: addr}}}
		route.Brokers = append(route.Brokers, group)
	}
	return responding(wire.NoPermission, map[wire.RequestCode][]byte{
		wire.GetRouteInfoByTopic:  route.AppendJSON(nil, wire.Legacy),
		wire.GetBrokerClusterInfo: new(wire.ClusterInfo).AppendJSON(nil),
	})
}

func TestResults(t *testing.T) {
	web := serving(func(conn net.Conn, _ *wire.Command) { _, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n") })
	for name, c := range map[string]struct {
		host                   host
		asBroker, asNameServer Result
	}{
		"unknown host":   {failing(&net.DNSError{IsNotFound: true}), DNSFailure, DNSFailure},
		"slow DNS":       {failing(&net.DNSError{IsTimeout: true}), DNSFailure, DNSFailure},
		"closed port":    {failing(syscall.ECONNREFUSED), Refused, Refused},
		"no IP route":    {failing(syscall.ENETUNREACH), Unreachable, Unreachable},
		"firewall":       {dropping, Timeout, Timeout},
		"bare forwarder": {serving(func(conn net.Conn, _ *wire.Command) { _ = conn.Close() }), Closed, Closed},
		"silent":         {serving(func(net.Conn, *wire.Command) {}), NoResponse, NoResponse},
		"HTTP":           {web, NotBroker, NotNameServer},
		"other remoting": {responding(wire.RequestCodeNotSupported, nil), NotBroker, NotNameServer},
		"ACL 1":          {responding(wire.SystemError, nil), OK, Rejected},
		"ACL 2":          {responding(wire.NoPermission, nil), OK, Denied},
		"empty route":    {nameServer(), NotBroker, NoRoute},
	} {
		synctest.Test(t, func(t *testing.T) {
			report := network{"ns:1": nameServer("x:9"), "x:9": c.host}.check(t, "ns:1", "x:9")
			if got := report.Brokers[0]; got.Result != c.asBroker || got.Source != Java {
				t.Errorf("%s as a broker: %+v, want %s", name, got, c.asBroker)
			}
			if got := report.NameServers[1]; got.Result != c.asNameServer {
				t.Errorf("%s as a name server: %+v, want %s", name, got, c.asNameServer)
			}
		})
	}
}

func TestAddresses(t *testing.T) {
	broker := responding(wire.Success, nil)
	for addr, want := range map[string][2]Result{
		"a:9":         {OK, OK},
		"a:2":         {OK, ""},
		"fd00::1:9":   {OK, Refused},
		"[fd00::1]:9": {OK, Refused},
		"a":           {BadAddress, ""},
		":9":          {BadAddress, ""},
		"a:65536":     {BadAddress, ""},
	} {
		n := network{"ns:1": nameServer(addr), "a:9": broker, "a:7": broker, "a:2": broker, "[fd00::1]:9": broker}
		if got := n.check(t, "ns:1").Brokers[0]; [2]Result{got.Result, got.VIP} != want {
			t.Errorf("%s: %+v, want %q", addr, got, want)
		}
	}
}

func TestRoutesAreMergedAndTriedConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := network{
			"ns:1": nameServer("a:9", "b:9"), "ns:2": nameServer("a:9", "c:9"),
			"a:9": dropping, "b:9": dropping, "c:9": dropping,
		}
		start := time.Now()
		brokers := n.check(t, "ns:1", "ns:2").Brokers
		if took := time.Since(start); len(brokers) != 3 || brokers[0].Shared || took != nsclient.DefaultTimeout {
			t.Errorf("after %s: %+v", took, brokers)
		}
	})
}

func TestAddressSharedInALaterRoute(t *testing.T) {
	n := network{"ns:1": nameServer("a:9"), "ns:2": nameServer("a:9", "a:9"), "a:9": responding(wire.Success, nil)}
	if got := n.check(t, "ns:1", "ns:2").Brokers[1]; got.Result != OK || got.Usable() {
		t.Errorf("%+v", got)
	}
}

func TestActingMasterKeepsItsOwnID(t *testing.T) {
	withID := func(id int64) []wire.BrokerData {
		return []wire.BrokerData{{Name: "a", Addrs: []wire.BrokerAddr{{ID: id, Addr: "a:9"}}}}
	}
	n := network{"ns:1": responding(wire.SystemError, map[wire.RequestCode][]byte{
		wire.GetRouteInfoByTopic:  (&wire.Route{Brokers: withID(0)}).AppendJSON(nil, wire.Legacy),
		wire.GetBrokerClusterInfo: (&wire.ClusterInfo{Brokers: withID(2)}).AppendJSON(nil),
	})}
	if got := n.check(t, "ns:1").Brokers[0]; got.ID != 0 || got.OwnID != 2 {
		t.Errorf("%+v", got)
	}
}

func TestProxy(t *testing.T) {
	var route wire.Route
	for _, name := range []string{"a", "b"} {
		route.Brokers = append(route.Brokers, wire.BrokerData{Name: name, Addrs: []wire.BrokerAddr{{Addr: "proxy:8080"}}})
	}
	proxy := responding(wire.RequestCodeNotSupported, map[wire.RequestCode][]byte{
		wire.GetRouteInfoByTopic: route.AppendJSON(nil, wire.Legacy),
	})
	for _, asked := range []string{"proxy:8080", "balancer:80"} {
		report := network{"proxy:8080": proxy, "balancer:80": proxy}.check(t, asked)
		if got := report.Brokers[1]; report.NameServers[0].Kind != Proxy || !got.Usable() || got.VIP != "" {
			t.Errorf("%s: %+v", asked, report)
		}
	}
	if got := (network{"balancer:80": proxy}).check(t, "balancer:80").Brokers[0]; got.Result != Refused {
		t.Errorf("a proxy whose own address is closed: %+v", got)
	}
	if got := (network{"ns:1": nameServer("ns:1")}).check(t, "ns:1").Brokers[0]; got.Result != NotBroker {
		t.Errorf("a name server with its own address in a route: %+v", got)
	}
}

func TestBrokersGetOnlyTheCheapRequest(t *testing.T) {
	broker := responding(wire.RequestCodeNotSupported, map[wire.RequestCode][]byte{brokerprobe.GetMaxOffset: nil})
	if got := (network{"ns:1": nameServer("a:9"), "a:9": broker}).check(t, "ns:1").Brokers[0]; got.Outcome != (Outcome{Result: OK}) {
		t.Errorf("%+v", got)
	}
}
