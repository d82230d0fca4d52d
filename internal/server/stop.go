package server

import (
	"cmp"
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
	timeout := cmp.Or(cfg.Legacy.ShutdownTimeout, stopTimeout)
	n.notifyStopping(leaveTime(cfg) + timeout + time.Duration(len(n.stopping))*stopMargin)
	if n.drainer != nil {
		n.drainer.close()
	}
	if graceful {
		n.reportServer("stop", registry.OpStopping)
		n.leave(cfg)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	err := n.stopping.stop(ctx)
	if graceful && err == nil {
		n.log.Info("stopped")
	}
	return err
}

// leave reports that the server is about to stop, and gives brokers and clients time to connect
// to other name servers.
func (n *node) leave(cfg *config.Config) {
	n.leaving.Store(true)
	if n.http != nil {
		n.http.handler.SetStopping()
	}
	if cfg.ShutdownGrace > 0 {
		n.log.Info("still serving before the stop", "for", cfg.ShutdownGrace)
		time.Sleep(cfg.ShutdownGrace)
	}
	if n.warm != nil { // before brokers disconnect, which removes their registrations
		ctx, cancel := context.WithTimeout(context.Background(), saveTime(cfg))
		defer cancel()
		n.warm.saveLast(ctx)
	}
	if cfg.ShutdownGracefully {
		n.log.Info("telling brokers and clients to connect to another name server", "for", cfg.ShutdownWait)
		n.remoting.StartLeaving()
		time.Sleep(cfg.ShutdownWait)
	}
	ctx, cancel := context.WithTimeout(context.Background(), dismissTime(cfg))
	defer cancel()
	n.remoting.Dismiss(ctx)
}

// leaveTime returns how long leave takes at most.
func leaveTime(cfg *config.Config) time.Duration {
	total := cfg.ShutdownGrace + saveTime(cfg) + dismissTime(cfg)
	if cfg.ShutdownGracefully {
		total += cfg.ShutdownWait
	}
	return total
}

func saveTime(cfg *config.Config) time.Duration {
	return cmp.Or(cfg.Legacy.ShutdownTimeout, saveTimeout)
}

func dismissTime(cfg *config.Config) time.Duration {
	if cfg.Given("shutdown.drain") {
		return cfg.Legacy.ShutdownDrain
	}
	return dismissTimeout
}
