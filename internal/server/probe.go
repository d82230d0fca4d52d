package server

import (
	"context"
	"fmt"

	"fingerpost/config"
	"fingerpost/internal/brokerprobe"
)

// maxProbedBrokers bounds what a stranger who registers very many brokers makes the probes cost.
const maxProbedBrokers = 4096

// probedBrokerLimit returns how many brokers a process with that many file descriptors probes at most.
func probedBrokerLimit(cfg *config.Config, fileLimit int) int {
	if cfg.BrokerProbeTimeout == 0 {
		return 0
	}
	return min(maxProbedBrokers, fileLimit/4/brokerprobe.ConnectionsPerBroker)
}

// probeBrokers starts the probes if brokerProbe.timeout is set.
func (n *node) probeBrokers() error {
	cfg := n.store.Current()
	if cfg.BrokerProbeTimeout == 0 {
		return nil
	}
	// A probe contains no secret, and nothing in its response is used.
	tlsConfig, err := n.clientTLS(cfg, "unverified")
	if err != nil {
		return fmt.Errorf("TLS to brokers: %w", err)
	}
	o := brokerprobe.Options{
		Registry:   n.registry,
		Timeout:    cfg.BrokerProbeTimeout,
		Allowed:    parsePrefixes(cfg.Access.Brokers), // whether or not remotingProtection enforces the list
		MaxBrokers: probedBrokerLimit(cfg, maxFiles()),
		TLS:        tlsConfig,
		Dial:       n.network.Dial,
	}
	n.startTask("the probes of brokers", func(ctx context.Context) { brokerprobe.Run(ctx, o) })
	return nil
}
