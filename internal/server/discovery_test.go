package server

import (
	"context"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/testing/nstest"
)

// listNetwork is a network in memory with one name server, at 10.0.0.1. Its peers never respond.
type listNetwork struct{ remoting, list *nstest.Pipes }

func (l listNetwork) listen(_ context.Context, _, addr string) (net.Listener, error) {
	if addr == "10.0.0.1:8080" {
		return l.list, nil
	}
	return l.remoting, nil
}

func (l listNetwork) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	switch addr {
	case "10.0.0.1:8080":
		return l.list.Dial()
	case "10.0.0.1:9876", "ns1:9876", "alias:9876", "localhost:9876":
		time.Sleep(100 * time.Millisecond) // so that the first request for the list comes earlier
		return l.remoting.Dial()
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (listNetwork) lookUp(_ context.Context, _, host string) ([]netip.Addr, error) {
	first, second := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2")
	switch host {
	case "all":
		return []netip.Addr{first, second}, nil
	case "ns2":
		return []netip.Addr{second}, nil
	}
	return []netip.Addr{first}, nil
}

func (l listNetwork) fetchList(t *testing.T) string {
	t.Helper()
	client := http.Client{
		Transport: &http.Transport{DialContext: l.dial, DisableKeepAlives: true},
		Timeout:   3 * time.Second, // as in Java clients
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://10.0.0.1:8080/rocketmq/nsaddr", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	list, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(list)
}

func TestAddressListNamesThisServerOnce(t *testing.T) {
	for name, c := range map[string]struct {
		settings map[string]string
		want     string
	}{
		"a name in peers": {
			settings: map[string]string{"peers": "ns2:9876;ns1:9876"},
			want:     "ns2:9876;ns1:9876",
		},
		"only others in peers": {
			settings: map[string]string{"peers": "ns2:9876"},
			want:     "10.0.0.1:9876;ns2:9876",
		},
		"the setting wins": {
			settings: map[string]string{"peers": "ns1:9876;ns2:9876", "http.nsaddr.self": "public:9876"},
			want:     "public:9876;ns2:9876",
		},
		"the setting and an expanded name": {
			settings: map[string]string{"peers": "all:9876", "http.nsaddr.self": "ns1:9876", "bindAddress": "0.0.0.0"},
			want:     "ns1:9876;10.0.0.2:9876",
		},
		"a name and an expanded name": {
			settings: map[string]string{"peers": "ns1:9876;all:9876"},
			want:     "ns1:9876;10.0.0.2:9876",
		},
		"loopback and two names": {
			settings: map[string]string{"peers": "localhost:9876;ns1:9876;alias:9876", "bindAddress": "0.0.0.0"},
			want:     "ns1:9876",
		},
		"a repeated entry": {
			settings: map[string]string{"peers": "ns2:9876;ns2:9876"},
			want:     "10.0.0.1:9876;ns2:9876",
		},
		"a given list stays as it is": {
			settings: map[string]string{"peers": "ns1:9876", "http.nsaddr.addresses": "ns1:9876;10.0.0.1:9876"},
			want:     "ns1:9876;10.0.0.1:9876",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				flags := map[string]string{"bindAddress": "10.0.0.1", "http.listen": "", "http.nsaddr.listen": "10.0.0.1:8080"}
				maps.Copy(flags, c.settings)
				dir, network := t.TempDir(), listNetwork{remoting: nstest.NewPipes(), list: nstest.NewPipes()}
				s, err := StartSimulated(SimulatedOptions{
					Settings:        config.Source{Home: dir, State: dir, Flags: flags},
					Network:         Network{Listen: network.listen, Dial: network.dial},
					ResolveName:     network.lookUp,
					Log:             slog.New(slog.DiscardHandler),
					WrapTaskContext: func(ctx context.Context) context.Context { return ctx },
				})
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = s.Kill() }()
				for _, when := range []string{"at the start", "a minute later"} {
					if got := network.fetchList(t); got != c.want {
						t.Errorf("%s: %q, want %q", when, got, c.want)
					}
					time.Sleep(time.Minute)
				}
			})
		})
	}
}

func TestNodeOutOfServiceLeavesTheAddressListUnlessItIsAlone(t *testing.T) {
	open := func(path string, whole func([]byte) error) config.File {
		return &propertiesFile{File: kvfile.New(path, nil, whole), saveStatus: new(saveStatus)}
	}
	for name, c := range map[string]struct {
		settings map[string]string
		want     string
	}{
		"with a peer":           {settings: map[string]string{"peers": "10.0.0.1:9876;10.0.0.2:9876"}, want: "10.0.0.2:9876"},
		"in a given list":       {settings: map[string]string{"http.nsaddr.addresses": "10.0.0.1:9876;ns2:9876"}, want: "ns2:9876"},
		"without peers":         {want: "10.0.0.1:9876"},
		"its own only peer":     {settings: map[string]string{"peers": "10.0.0.1:9876"}, want: "10.0.0.1:9876"},
		"alone in a given list": {settings: map[string]string{"http.nsaddr.addresses": "10.0.0.1:9876"}, want: "10.0.0.1:9876"},
	} {
		flags := map[string]string{"bindAddress": "10.0.0.1"}
		maps.Copy(flags, c.settings)
		dir := t.TempDir()
		store, _, err := config.Load(config.Source{Home: dir, State: dir, Flags: flags, Open: open})
		if err != nil {
			t.Fatal(err)
		}
		n := &node{tuning: defaultTuning(), configStore: store}
		n.outOfService.Store(true)
		if got := n.addressList(); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
