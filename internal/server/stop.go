package server

import (
	"context"
	"time"

	"fingerpost/config"
	"fingerpost/registry"
)

const (
	// saveTimeout is how long the last save of the registry may take.
	saveTimeout = 5 * time.Second
	// dismissTimeout is how long a stop waits for moments in which clients have no request in
	// progress.
	dismissTimeout = 5 * time.Second
	// stopTimeout is how long everything else may take to stop.
	stopTimeout = 10 * time.Second
)

// stop stops everything that start started. A graceful stop first lets brokers and clients
// connect to other name servers.
func (n *node) stop(graceful bool) error {
	cfg := n.store.Current()
	if n.drainer != nil {
		n.drainer.close()
	}
	if graceful {
		n.reportServer("stop", registry.OpStopping)
		n.drain(cfg)
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	err := n.stopping.stop(ctx)
	if graceful && err == nil {
		n.log.Info("stopped")
	}
	return err
}

// drain reports that the server is about to stop, and gives brokers and clients time to connect
// to other name servers.
func (n *node) drain(cfg *config.Config) {
	n.leaving.Store(true)
	if n.http != nil {
		n.http.handler.SetStopping()
	}
	if cfg.ShutdownGrace > 0 {
		n.log.Info("still serving before the stop", "for", cfg.ShutdownGrace)
		time.Sleep(cfg.ShutdownGrace)
	}
	if n.warm != nil { // before brokers disconnect, which removes their registrations
		ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
		defer cancel()
		n.warm.saveLast(ctx)
	}
	if cfg.ShutdownGracefully {
		n.log.Info("telling brokers and clients to connect to another name server", "for", cfg.ShutdownWait)
		n.remoting.StartLeaving()
		time.Sleep(cfg.ShutdownWait)
	}
	ctx, cancel := context.WithTimeout(context.Background(), dismissTimeout)
	defer cancel()
	n.remoting.Dismiss(ctx)
}
