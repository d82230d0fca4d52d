package remoting_test

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

const (
	innerHost = "172.18.0.5"
	innerAddr = innerHost + ":10911"
	outerAddr = "outer:10911"
)

func withAdvertiseRules(text string) option {
	return withRules(func(r *registry.Rules) { r.AdvertiseAddresses = text })
}

func withAdvertiseTo(networks ...string) option {
	return with(func(s *remoting.Server) {
		for _, n := range networks {
			s.AdvertiseTo = append(s.AdvertiseTo, netip.MustParsePrefix(n))
		}
	})
}

// secondPort returns a fixture whose clients connect to a second port of the same server.
func (b *fixture) secondPort() *fixture {
	second := *b
	second.ln, second.done = newPipeListener(), make(chan error, 1)
	go func() { second.done <- b.srv.ServeAdvertised(second.ln) }()
	b.tb.Cleanup(second.stop)
	return &second
}

// checkClientSeesAddr checks the address in the route of topic U, as the first and as a later request, and in
// the cluster info.
func checkClientSeesAddr(t *testing.T, c *nstest.Client, want string) {
	t.Helper()
	for _, code := range []wire.RequestCode{wire.GetRouteInfoByTopic, wire.GetRouteInfoByTopic, wire.GetBrokerClusterInfo} {
		checkBodyHasAddr(t, succeed(t, c, code, fields("topic", "U"), nil), want)
	}
}

func checkBodyHasAddr(t *testing.T, resp *wire.Command, want string) {
	t.Helper()
	if !strings.Contains(string(resp.Body), `"`+want+`"`) {
		t.Errorf("%s lacks %s", resp.Body, want)
	}
}

func TestAdvertisedRoutesDifferOnlyInAddresses(t *testing.T) {
	b := startPipes(t, withAdvertiseRules("*=outer"), withRules(func(r *registry.Rules) { r.OrderMessageEnable = true }))
	second, admin := b.secondPort(), b.client(wire.JSONHeader)
	for i, zone := range []string{"east", "west"} {
		r := newBroker(zone, fmt.Sprintf("%s:%d", innerHost, 10911+i))
		r.zone, r.filters, r.topics = zone, []string{innerHost + ":7"}, topics("plain", "ordered", "static")
		r.mappings = map[string]wire.TopicMapping{"static": {Topic: "static", Broker: zone, TotalQueues: 8}}
		r.register(t, admin)
	}
	succeed(t, admin, wire.PutKVConfig, fields("namespace", registry.OrderNamespace, "key", "ordered", "value", "east:4"), nil)
	for _, header := range []wire.HeaderType{wire.JSONHeader, wire.BinaryHeader} {
		inside, outside := b.client(header), second.client(header)
		for _, version := range []wire.Version{wire.V4_9_4 - 1, wire.V5_5_0} {
			inside.Version, outside.Version = version, version
			for _, ext := range []wire.Fields{
				fields("topic", "plain"),
				fields("topic", "ordered"),
				fields("topic", "static"),
				fields("topic", "plain", wire.FieldZoneMode, "true", wire.FieldZoneName, "west"),
			} {
				got := string(succeed(t, outside, wire.GetRouteInfoByTopic, ext, nil).Body)
				registered := string(succeed(t, inside, wire.GetRouteInfoByTopic, ext, nil).Body)
				if got == registered || got != strings.ReplaceAll(registered, innerHost, "outer") {
					t.Errorf("%v: want routes that differ only in the host:\nadvertised %s\nregistered %s", ext, got, registered)
				}
			}
		}
	}
}

func TestAdvertisedAddressesFollowChanges(t *testing.T) {
	b := startPipes(t, withRules(func(r *registry.Rules) { r.SupportActingMaster = true }))
	inside, outside := b.client(wire.JSONHeader), b.secondPort().client(wire.JSONHeader)
	master := newBroker("b1", innerAddr)
	master.acting = wire.Bool{Value: true, Present: true}
	master.register(t, inside)
	for rules, want := range map[string]string{"*=outer": outerAddr, "b1/0=other:1": "other:1", "b2/0=x": innerAddr, "": innerAddr} {
		withAdvertiseRules(rules)(b)
		checkClientSeesAddr(t, outside, want)
		checkClientSeesAddr(t, inside, innerAddr)
	}

	withAdvertiseRules("*=id{brokerId}")(b)
	slave := master
	slave.id, slave.addr = 2, "slave:1"
	slave.register(t, inside)
	checkClientSeesAddr(t, outside, "id0:10911")
	succeed(t, inside, wire.UnregisterBroker, master.ext(), nil)
	route := succeed(t, outside, wire.GetRouteInfoByTopic, fields("topic", "U", wire.FieldAcceptStrictJSON, "true"), nil)
	if !strings.Contains(string(route.Body), `{"0":"id2:1"}`) {
		t.Errorf("with an acting master: %s, want id2:1 as the master", route.Body)
	}
}

func TestSecondPortServesOnlyClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAllowlists(true))
		b.withState(t)
		before, c := b.dump(), b.secondPort().dialFrom(stranger)
		for _, k := range codeCases {
			resp := call(t, c, k.code, k.ext, []byte(k.body))
			refused := resp.Code == int32(wire.NoPermission) && strings.Contains(resp.Remark, "advertise.listen")
			if served := k.code == wire.GetRouteInfoByTopic || k.code == wire.GetBrokerClusterInfo; served == refused {
				t.Errorf("%v: %s, want served: %t", k.code, formatResponse(resp), served)
			}
		}
		if after := b.dump(); after != before || len(b.conf.causes) > 0 {
			t.Errorf("refused requests left a trace: %s", diffDumps(before, after))
		}
		if rank := b.srv.Ranks()[stranger]; rank != remoting.RankOthers {
			t.Errorf("the connection has the rank %v, want RankOthers", rank)
		}
	})
}

func TestSecondPortKeepsNoBodies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		c := b.secondPort().dialFrom(listed)
		frame, _ := wire.Request(wire.RegisterBroker, newBroker("b1", innerAddr).ext(), make([]byte, 2<<20)).AppendTo(nil, wire.JSONHeader)
		for _, part := range [][]byte{frame[:1<<20], frame[1<<20:]} {
			if err := c.Write(part); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if used := b.srv.MemoryUsed(); used > 256<<10 {
				t.Errorf("it holds %d bytes, want at most 256 KiB", used)
			}
		}
		if resp, err := c.Receive(); err != nil || resp.Code != int32(wire.NoPermission) {
			t.Errorf("got %v, %v, want NO_PERMISSION", resp, err)
		}
	})
}

func TestSecondPortRequiresTLS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAdvertiseRules("*=outer"), withTLS(), requireTLS())
		second := b.secondPort()
		newBroker("b1", innerAddr).register(t, newTLSClient(t, b.conn()))
		checkClientSeesAddr(t, newTLSClient(t, second.conn()), outerAddr)
		if resp, err := second.client(wire.JSONHeader).Call(wire.GetBrokerClusterInfo, nil, nil); err == nil {
			t.Errorf("a plain request got %s, want the connection closed", formatResponse(resp))
		}
	})
}

func TestSecondPortSharesTheConnectionLimit(t *testing.T) {
	b := startPipes(t, withAdvertiseRules("*=outer"), with(func(s *remoting.Server) { s.Limits.Connections = 2 }))
	second, registered := b.secondPort(), b.dialFrom(listed)
	newBroker("b1", innerAddr).register(t, registered)
	for range 3 {
		checkClientSeesAddr(t, second.dialFrom(stranger), outerAddr)
	}
	checkClientSeesAddr(t, registered, innerAddr)
	if n := b.srv.Open(); n != 2 {
		t.Errorf("%d connections are open, want 2", n)
	}
}

func TestAdvertiseToNetworks(t *testing.T) {
	behindBalancer := with(func(s *remoting.Server) { s.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("172.18.0.1/32")} })
	b := startPipes(t, withAdvertiseRules("*=outer"), withAdvertiseTo("172.18.0.0/16", "172.18.0.6/32"), behindBalancer)
	newBroker("b1", innerAddr).register(t, b.dialFrom(innerHost))
	newBroker("b2", "172.18.0.6:1").register(t, b.dialFrom("172.18.0.6"))
	for from, want := range map[string]string{
		"172.18.0.9": outerAddr,
		stranger:     innerAddr,
		innerHost:    innerAddr, // another connection of a broker
		"172.18.0.6": outerAddr, // a broker's host whose exact address is listed
	} {
		proxied := b.ln.(*pipeListener).dial(&net.TCPAddr{IP: net.IPv4(172, 18, 0, 1)})
		fmt.Fprintf(proxied, "PROXY TCP4 %s 10.0.0.2 40000 9876\r\n", from)
		for _, c := range []*nstest.Client{b.dialFrom(from), nstest.NewClient(proxied, wire.JSONHeader)} {
			checkClientSeesAddr(t, c, want)
			checkBodyHasAddr(t, succeed(t, c, wire.GetSystemTopicListFromNS, nil, nil), want)
		}
	}
}

func TestBrokersInAnAdvertisedNetworkGetRegisteredAddresses(t *testing.T) {
	const syncTopic = "rmq_sys_SYNC_BROKER_MEMBER_b1"
	b := startPipes(t, withAdvertiseRules("*=outer"), withAdvertiseTo("0.0.0.0/0"))
	master := newBroker("b1", innerAddr)
	master.topics, master.ha = topics("U", syncTopic), innerHost+":10912"
	master.register(t, b.dialFrom(innerHost))

	c := b.dialFrom(stranger)
	for range 2 {
		checkBodyHasAddr(t, succeed(t, c, wire.GetRouteInfoByTopic, fields("topic", syncTopic), nil), innerAddr)
	}
	checkBodyHasAddr(t, succeed(t, b.dialFrom(stranger), wire.GetBrokerMemberGroup, master.identity(), nil), innerAddr)
	resp := broker{cluster: "c", name: "b1", id: 1, addr: "slave:1"}.register(t, c)
	if resp.Ext.Text(wire.FieldMasterAddr).Value != innerAddr || resp.Ext.Text(wire.FieldHAServerAddr).Value != master.ha {
		t.Errorf("the slave got %s, want the master's registered addresses", formatResponse(resp))
	}
	checkClientSeesAddr(t, c, innerAddr)
}

func TestDigestsEndAdvertisingOnTheMainPortOnly(t *testing.T) {
	b := startPipes(t, withAdvertiseRules("*=outer"), withAdvertiseTo("192.0.2.0/24"))
	newBroker("b1", innerAddr).register(t, b.dialFrom(innerHost))
	for _, c := range []struct {
		client           *nstest.Client
		advertised, want string
	}{
		{client: b.dialFrom(listed), want: innerAddr},
		{client: b.dialFrom(stranger), advertised: "true", want: innerAddr},
		{client: b.secondPort().dialFrom(stranger), advertised: "true", want: outerAddr},
	} {
		resp := succeed(t, c.client, wire.GetBrokerClusterInfo, fields(wire.FieldDigests, "true"), nil)
		if resp.Ext.Text(wire.FieldAdvertised).Value != c.advertised {
			t.Errorf("got %s, want %s=%q", formatResponse(resp), wire.FieldAdvertised, c.advertised)
		}
		checkBodyHasAddr(t, resp, c.want)
		checkClientSeesAddr(t, c.client, c.want)
	}
}
