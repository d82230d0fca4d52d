package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"fingerpost/config"
	"fingerpost/internal/input/reload"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
)

const (
	// mirrorInterval is how often a mirror is compared with the name servers, which reads all their
	// routes.
	mirrorInterval = 5 * time.Minute
	// mirrorRecheck is how long a name server must differ from a mirror, which reads topics every
	// 30 s.
	mirrorRecheck = 45 * time.Second
	// mirrorTimeout is how long one name server may delay what the others answer.
	mirrorTimeout = 3 * time.Second
)

// watchPeers starts comparing this server with its peers.
func (n *node) watchPeers(cfg *config.Config) error {
	o := peers.Options{
		Registry: n.registry, Addrs: cfg.Peers,
		Interval: cfg.Legacy.PeersInterval, RoutesPerSecond: cfg.Legacy.PeersRoutesPerSecond, WarmUp: &cfg.Legacy.PeersWarmUp,
		Mirror: n.mirrors(),
	}
	if n.mirrors() {
		o.Addrs, o.Interval, o.Recheck = n.opts.Mirror, cmp.Or(o.Interval, mirrorInterval), mirrorRecheck
	}
	if len(o.Addrs) == 0 {
		return nil
	}
	secure, err := n.clientTLS(cfg, cfg.PeersTLS)
	if err != nil {
		return fmt.Errorf("TLS to peers: %w", err)
	}
	o.Client = nsclient.Options{TLS: secure, MaxFrame: cfg.Remoting.FrameMaxLength}
	n.peers = peers.New(o)
	n.remoting.Peers = n.peers
	n.startTask("the comparison with peers", n.peers.Run)
	n.startTask("the comparison of write permissions", n.peers.WatchWipes)
	return nil
}

// followMirror passes the state of the mirrored name servers on to the overview and to the comparison
// with peers.
func (n *node) followMirror() {
	n.overview.SetMirror(n.mirror)
	for i, addr := range n.opts.Mirror {
		n.startTask("following "+addr, func(ctx context.Context) { n.compareOnChange(ctx, i) })
	}
}

// compareOnChange compares a mirrored name server as soon as it stops answering or is back, until ctx
// ends.
func (n *node) compareOnChange(ctx context.Context, index int) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	last := peers.Unknown
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		server := n.mirror.NameServers()[index]
		if last != peers.Unknown && server.State != last {
			_ = n.peers.Check(ctx, server.Address) // fails only when ctx ends
		}
		last = server.State
	}
}

// clientTLS returns a function that returns the current TLS configuration for connections to peers or
// brokers, or nil for plain connections. The certificate of the remoting port, if there is one, serves as
// the client certificate. mode is the value of peers.tls or console.tls.
func (n *node) clientTLS(cfg *config.Config, mode string) (func() *tls.Config, error) {
	if mode == "off" {
		return nil, nil
	}
	trust := cfg.TLS.TrustCertPath
	files, err := reload.New("the authorities of other servers", n.log, func() (conf *tls.Config, err error) {
		conf = &tls.Config{
			MinVersion:         tls.VersionTLS12,
			InsecureSkipVerify: mode == "unverified", //nolint:gosec // as the setting says
		}
		if trust != "" && mode == "on" {
			conf.RootCAs, err = certPool(trust)
		}
		conf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			if n.remoting.TLS != nil {
				return &n.remoting.TLS().Certificates[0], nil
			}
			return new(tls.Certificate), nil // none
		}
		return conf, err
	}, trust)
	return files.Get, err
}
