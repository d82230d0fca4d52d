package server

import (
	"context"
	"fmt"

	"fingerpost/config"
	"fingerpost/internal/brokerprobe"
)

// maxProbedBrokers bounds what a stranger who registers very many brokers makes the probes cost.
const maxProbedBrokers = 4096

// probedBrokers returns how many brokers a process with that many file descriptors probes at most.
func probedBrokers(cfg *config.Config, files int) int {
	if cfg.BrokerProbeTimeout == 0 {
		return 0
	}
	return min(maxProbedBrokers, files/4/brokerprobe.ConnectionsPerBroker)
}

// probeBrokers starts the probes if brokerProbe.timeout is set.
func (n *node) probeBrokers() error {
	cfg := n.store.Current()
	if cfg.BrokerProbeTimeout == 0 {
		return nil
	}
	// A probe contains no secret, and nothing in its response is used.
	secure, err := n.clientTLS(cfg, "unverified")
	if err != nil {
		return fmt.Errorf("TLS to brokers: %w", err)
	}
	o := brokerprobe.Options{
		Registry:   n.registry,
		Timeout:    cfg.BrokerProbeTimeout,
		Allowed:    prefixes(cfg.Access.Brokers), // whether or not remotingProtection enforces the list
		MaxBrokers: probedBrokers(cfg, maxFiles()),
		TLS:        secure,
		Dial:       n.network.Dial,
	}
	n.startTask("the probes of brokers", func(ctx context.Context) { brokerprobe.Run(ctx, o) })
	return nil
}
