package server

import (
	"errors"

	"fingerpost/config"
	"fingerpost/internal/console"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/console/mirror"
	"fingerpost/internal/nsclient"
)

// startConsole starts what asks brokers for their traffic, and mirrors other name servers if there
// are any in the options.
func (n *node) startConsole(cfg *config.Config) error {
	servers, err1 := n.clientTLS(cfg, cfg.PeersTLS)
	brokerTLS, err2 := n.clientTLS(cfg, cfg.Console.TLS)
	key, err3 := openKey("console.keyFile", cfg.Console.KeyFile, n.log)
	adminKey, err4 := openKey("console.adminKeyFile", cfg.Console.AdminKeyFile, n.log)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return err
	}
	maxFrame := cfg.Remoting.FrameMaxLength
	toBrokers := nsclient.Options{TLS: brokerTLS, MaxFrame: maxFrame}
	o := console.Options{
		Registry: n.registry, ExporterNames: cfg.Console.Metrics == "exporter",
		Server:          nsclient.Options{TLS: servers, MaxFrame: maxFrame},
		Broker:          brokers.Options{Options: toBrokers, CurrentKey: key, SignTo: prefixes(cfg.Console.SignTo)},
		CurrentAdminKey: adminKey,
		Log:             n.log.With("face", "console"),
		Servers: func() []string {
			if n.mirrors() {
				return n.opts.Mirror
			}
			return append([]string{RemotingAddr(n.store.Current())}, cfg.Peers...)
		},
	}
	if n.mirrors() {
		client := o.Server
		client.Timeout = mirrorTimeout
		n.mirror = mirror.New(mirror.Options{Registry: n.registry, Addrs: n.opts.Mirror, Client: client, Log: n.log.With("face", "mirror")})
		n.startTask("mirroring name servers", n.mirror.Run)
		o.Read, o.Changed = n.mirror.Wait, n.mirror.Refresh
	}
	n.console = console.New(o)
	n.startTask("asking brokers", n.console.Run)
	return nil
}

// mirrors reports whether the server shows the registry of other name servers, instead of serving
// brokers and clients.
func (n *node) mirrors() bool { return len(n.opts.Mirror) > 0 }
