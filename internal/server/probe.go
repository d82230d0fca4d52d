package server

import (
	"context"
	"fmt"

	"fingerpost/config"
	"fingerpost/internal/brokerprobe"
)

// maxProbedBrokers bounds the cost of probing if an untrusted client registers very many brokers.
const maxProbedBrokers = 4096

// probedBrokerLimit returns the maximum number of brokers to probe, given the open-file limit of the process.
func probedBrokerLimit(cfg *config.Config, fileLimit int) int {
	if cfg.BrokerProbeTimeout == 0 {
		return 0
	}
	return min(maxProbedBrokers, fileLimit/4/brokerprobe.ConnectionsPerBroker)
}

// startBrokerProbes starts sending health checks (probes) to registered brokers if the setting
// brokerProbe.timeout is set.
func (n *node) startBrokerProbes() error {
	cfg := n.configStore.Current()
	if cfg.BrokerProbeTimeout == 0 {
		return nil
	}
	// The broker's certificate need not be verified: a probe contains no secret, and the response's content is ignored.
	tlsConfig, err := n.clientTLS(cfg, clientTLSUnverified)
	if err != nil {
		return fmt.Errorf("TLS to brokers: %w", err)
	}
	o := brokerprobe.Options{
		Registry: n.registry,
		Timeout:  cfg.BrokerProbeTimeout,
		// Brokers outside the allowlist can be in the registry, for example if remotingProtection is
		// "off" or "log". Do not probe them.
		Allowed:    parsePrefixes(cfg.Access.Brokers),
		MaxBrokers: probedBrokerLimit(cfg, maxFiles()),
		TLS:        tlsConfig,
		Dial:       n.network.Dial,
	}
	n.startTask("the probes of brokers", func(ctx context.Context) { brokerprobe.Run(ctx, o) })
	return nil
}
