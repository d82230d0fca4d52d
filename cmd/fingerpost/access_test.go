package main

import (
	"net"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// An address list refuses requests from other addresses, unless the setting only logs them.
func TestRemotingProtection(t *testing.T) {
	t.Parallel()
	here, elsewhere := "127.0.0.0/8", "192.0.2.0/24"
	for _, c := range []struct {
		name   string
		args   []string
		broker int32 // the response code for request 901
		admin  int32 // the response code for requests 206 and 319
	}{
		{"nothing set", nil, 0, 0},
		{"brokers from elsewhere", []string{"--remoting-access-broker-addresses=" + elsewhere}, 16, 16},
		{"admins from elsewhere", []string{"--remoting-access-broker-addresses=" + here, "--remoting-access-admin-addresses=" + elsewhere}, 0, 16},
		{"only logged", []string{"--remoting-protection=log", "--remoting-access-broker-addresses=" + elsewhere}, 0, 0},
		{"off", []string{"--remoting-protection=off", "--remoting-access-broker-addresses=" + elsewhere}, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := start(t, t.TempDir(), append(c.args, "--http-listen=")...)
			conn := client(t, p)
			for code, want := range map[wire.RequestCode]int32{
				wire.GetBrokerClusterInfo: 0, wire.GetBrokerMemberGroup: c.broker, wire.GetAllTopicListFromNamesrv: c.admin, wire.GetNamesrvConfig: c.admin,
			} {
				resp, err := conn.Call(code, nil, nil)
				if err != nil {
					t.Fatal(err)
				}
				if resp.Code != want {
					t.Errorf("%v: code %d %q, want %d", code, resp.Code, resp.Remark, want)
				}
			}
		})
	}
}

// Behind a load balancer, the lists apply to the address in the PROXY header.
func TestListsBehindABalancer(t *testing.T) {
	t.Parallel()
	p := start(t, t.TempDir(), "--http-listen=", "--remoting-trusted-proxies=127.0.0.1", "--remoting-access-admin-addresses=203.0.113.0/24")
	for header, want := range map[string]int32{
		"": 16,
		"PROXY TCP4 203.0.113.7 10.0.0.1 1 2\r\n": 0,
		"PROXY TCP4 192.0.2.7 10.0.0.1 1 2\r\n":   16,
	} {
		conn, err := net.Dial("tcp", p.remoting(t))
		if err != nil {
			t.Fatal(err)
		}
		c := nstest.NewClient(conn, wire.JSONHeader)
		if err := c.Write([]byte(header)); err != nil {
			t.Fatal(err)
		}
		resp, err := c.Call(wire.GetAllTopicListFromNamesrv, nil, nil)
		if err != nil || resp.Code != want {
			t.Errorf("%q: %v, %v; want code %d", header, resp, err, want)
		}
		c.Close()
	}
}
