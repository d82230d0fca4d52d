package server

import (
	"context"
	"time"

	"fingerpost/config"
)

// stop stops everything that was started. A graceful stop first lets brokers and clients
// connect to other name servers.
func (n *node) stop(graceful bool) error {
	cfg := n.store.Current()
	timeout := n.tuning.stopTimeout
	n.notifyStopping(n.leaveTime(cfg) + timeout + time.Duration(len(n.stopping))*stopMargin)
	if n.drainer != nil {
		n.drainer.close()
	}
	if graceful {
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
	if n.reportStop != nil {
		n.reportStop()
	}
	n.leaving.Store(true)
	if n.http != nil {
		n.http.handler.SetStopping()
	}
	if cfg.ShutdownGrace > 0 {
		n.log.Info("still serving before the stop", "for", cfg.ShutdownGrace)
		time.Sleep(cfg.ShutdownGrace)
	}
	if n.warm != nil { // before brokers disconnect, which removes their registrations
		ctx, cancel := context.WithTimeout(context.Background(), n.tuning.saveTimeout)
		defer cancel()
		n.warm.saveLast(ctx)
	}
	if cfg.ShutdownGracefully {
		n.log.Info("telling brokers and clients to connect to another name server", "for", cfg.ShutdownWait)
		n.remoting.StartLeaving()
		time.Sleep(cfg.ShutdownWait)
	}
	ctx, cancel := context.WithTimeout(context.Background(), n.tuning.dismissTimeout())
	defer cancel()
	n.remoting.Dismiss(ctx)
}

// leaveTime returns how long leave takes at most.
func (n *node) leaveTime(cfg *config.Config) time.Duration {
	total := cfg.ShutdownGrace + n.tuning.saveTimeout + n.tuning.dismissTimeout()
	if cfg.ShutdownGracefully {
		total += cfg.ShutdownWait
	}
	return total
}
