package remoting_test

import (
	"net"
	"sync"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting"
)

// Statistics can be read before the server starts and while it is starting.
func TestStatsBeforeServe(t *testing.T) {
	srv := &remoting.Server{Registry: registry.New(registry.Options{}), Settings: &settings{}}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for _, ask := range []func() int{
		srv.Open,
		func() int { return len(srv.Connections()) },
	} {
		wg.Go(func() {
			if n := ask(); n != 0 {
				t.Errorf("got %d connections, want 0", n)
			}
		})
	}
	wg.Go(func() {
		if err := srv.Serve(ln); err != nil {
			t.Error(err)
		}
	})
	if err := srv.Shutdown(t.Context()); err != nil {
		t.Error(err)
	}
	ln.Close() // if Serve came too late for it
	wg.Wait()
}
