package server

import (
	"net/netip"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/legacy"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// applyLegacyRemoting applies the deprecated limits and access rules of the remoting port.
func (n *node) applyLegacyRemoting(cfg *config.Config) error {
	old, limits, access := &cfg.Legacy, &n.remoting.Limits, &n.remoting.Access
	limits.Wire = wire.Limits{Header: old.HeaderMaxLength, Inflated: old.InflatedMaxLength, Topics: old.RemotingMaxTopics}
	limits.PerAddress = old.MaxConnectionsPerAddress
	limits.WriteTimeout, limits.HandshakeTimeout = old.WriteTimeout, old.HandshakeTimeout

	for _, warning := range legacy.AccessWarnings(cfg) {
		n.log.Warn(warning)
	}
	guard, err := legacy.NewAccessGuard(cfg, n.remoting.Log)
	if guard == nil {
		return err
	}
	access.Guard = guard
	access.Lists = map[remoting.Sender][]netip.Prefix{remoting.Brokers: prefixes(cfg.Access.Brokers)}
	access.Settings = append(access.Settings, prefixes(old.ConfigAddresses)...)
	return nil
}

// collectDenials exports what the address lists and the guard did not allow.
func (n *node) collectDenials(to chan<- prometheus.Metric) {
	stats := &n.remoting.Stats
	settings := stats.DeniedSettings.Load() // before the sum that contains it
	unlisted := map[string]uint64{
		"broker": stats.Denied[remoting.Brokers].Load(),
		"admin":  stats.Denied[remoting.Admins].Load() - settings,
		"config": settings,
	}
	guard, _ := n.remoting.Access.Guard.(*legacy.AccessGuard)
	guard.EachDenial(func(class, reason string, count uint64) {
		if reason == "unlisted" {
			count += unlisted[class]
		}
		sender := class
		if class == "config" {
			sender = remoting.Admins.String()
		}
		handlers.Counter(to, "access_denied_total", "Remoting requests that the access rules do not allow.", count,
			"sender", sender, "class", class, "reason", reason)
	})
}

func (n *node) collectRegistrationSizes(to chan<- prometheus.Metric) {
	count, sum, buckets := n.remoting.Stats.RegistrationSizes()
	desc := handlers.Describe("registration_body_bytes", "Sizes of registration bodies on the remoting port, as received.")
	to <- prometheus.MustNewConstHistogram(desc, count, sum, buckets)
}
