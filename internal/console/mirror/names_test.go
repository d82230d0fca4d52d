package mirror_test

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/console/mirror"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/registry"
)

func TestMirrorFollowsTheAddressesOfAName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		servers := map[string]*nameServer{"10.1.0.1:1": serve(t), "10.1.0.2:1": serve(t), "10.1.0.3:1": serve(t)}
		movedAt := time.Now().Add(time.Minute)
		lookUp := func(context.Context, string, string) ([]netip.Addr, error) {
			other := "10.1.0.1"
			if time.Now().After(movedAt) {
				other = "10.1.0.3"
			}
			return []netip.Addr{netip.MustParseAddr("10.1.0.2"), netip.MustParseAddr(other)}, nil
		}
		dial := func(_ context.Context, _, addr string) (net.Conn, error) { return servers[addr].ln.Dial() }
		m := mirror.New(mirror.Options{
			Registry: registry.New(registry.Options{}), Addrs: []string{"ns:1"}, Log: slog.New(slog.DiscardHandler),
			Client: nsclient.Options{Dial: dial, Names: nsclient.NewNames(lookUp)},
		})
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		wg.Go(func() { m.Run(ctx) })
		for _, want := range [][]string{{"10.1.0.1:1", "10.1.0.2:1"}, {"10.1.0.2:1", "10.1.0.3:1"}} {
			time.Sleep(46 * time.Second)
			var got []string
			for _, s := range m.NameServers() {
				if s.State == peers.Reachable {
					got = append(got, s.Address)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("reachable: %q, want %q", got, want)
			}
		}
	})
}
