package server

import (
	"cmp"
	"time"

	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/legacy/legacynode"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/web"
)

// applyLegacy adds what programs and files of earlier releases need: see docs/deprecated.md. No other file of this
// package imports deprecated code.
func (n *node) applyLegacy() error {
	old, err := legacynode.New(legacynode.Parts{Settings: n.store, Registry: n.registry, Remoting: n.remoting, Log: n.log})
	if err != nil {
		return err
	}
	n.tuning.applyLegacy(n.store.Current)
	n.tuning.beforeSweep, n.tuning.guardDenials, n.tuning.otherList = old.BeforeSweep, old.Denials, old.AddressList
	if old.DNS != nil {
		n.tuning.refuseEmptyList = true
		n.startTask("the lookup of name servers", old.DNS.Run)
	}
	n.kvSaved.observer, n.settingsSaved.observer, n.registrySaved.observer = &old.KVSaves, &old.SettingsSaves, &old.RegistrySaves
	n.moreChecks = append(n.moreChecks, old.Checks()...)
	n.collectors = append(n.collectors, handlers.Collector(old.Collect))
	n.extendAPI = append(n.extendAPI, func(d *handlers.Deps) { d.Legacy = old.HTTP(n.awaitNameServers) })
	return nil
}

// applyLegacy replaces the values for which a deprecated setting is given.
func (t *tuning) applyLegacy(settings func() *config.Config) {
	old, builtIn := &settings().Legacy, *t

	t.headerTimeout = cmp.Or(old.HeaderTimeout, t.headerTimeout)
	t.idleTimeout = cmp.Or(old.HTTPIdleTimeout, t.idleTimeout)
	t.clientCAFile, t.certRolesFile = old.ClientCAFile, old.CertRolesFile
	t.feed = web.FeedOptions{RequireSubscribe: old.Forms, LegacyForms: old.Forms}
	t.listTimeout, t.refuseEmptyList = cmp.Or(old.BodyTimeout, t.listTimeout), old.Forms
	t.saveTimeout = cmp.Or(old.ShutdownTimeout, t.saveTimeout)
	t.stopTimeout = cmp.Or(old.ShutdownTimeout, t.stopTimeout)
	t.peers = peers.Options{Interval: old.PeersInterval, RoutesPerSecond: old.PeersRoutesPerSecond, WarmUp: &old.PeersWarmUp}
	t.warm.maxAge, t.warm.maxGrace = cmp.Or(old.WarmRestartMaxAge, t.warm.maxAge), old.WarmRestartLimit
	t.warm.decodeVersion1 = func(data []byte) (*registry.Image, time.Time, error) {
		return legacynode.DecodeSnapshot(data, old.Forms)
	}

	// These two can change while the server runs.
	t.warm.interval = func() time.Duration {
		return cmp.Or(settings().Legacy.WarmRestartInterval, builtIn.warm.interval())
	}
	t.dismissTimeout = func() time.Duration {
		if cfg := settings(); cfg.Given("shutdown.drain") {
			return cfg.Legacy.ShutdownDrain
		}
		return builtIn.dismissTimeout()
	}
}
