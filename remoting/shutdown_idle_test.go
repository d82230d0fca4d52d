package remoting

import (
	"context"
	"testing"

	"fingerpost/registry"
)

// On a starved machine the deadline can pass before the server is asked to stop.
func TestShutdownWithoutConnectionsInterruptsNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	srv := &Server{Registry: registry.New(registry.Options{})}
	if err := srv.Shutdown(ctx); err != nil {
		t.Error(err)
	}
}
