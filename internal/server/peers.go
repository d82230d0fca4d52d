package server

import (
	"crypto/tls"
	"fmt"

	"fingerpost/config"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/internal/readgate"
)

// watchPeers starts comparing the registry with the name servers in o.Addrs, if there are any. It also creates
// the read gate, which depends on them.
func (n *node) watchPeers(o peers.Options) error {
	if len(o.Addrs) == 0 {
		n.gate = readgate.New(n.registry, nil)
		return nil
	}

	cfg := n.configStore.Current()
	tlsConfig, err := n.clientTLS(cfg, cfg.PeersTLS)
	if err != nil {
		return fmt.Errorf("TLS to peers: %w", err)
	}

	o.Registry = n.registry
	o.BrokerTimeout = cfg.BrokerTimeout
	o.Client = nsclient.Options{
		Dial:     n.network.Dial,
		Names:    n.network.Resolver,
		TLS:      tlsConfig,
		MaxFrame: cfg.Remoting.FrameMaxLength,
	}
	n.peers = peers.New(o)
	n.gate = readgate.New(n.registry, n.peers)
	n.remoting.Peers = n.peers
	n.startTask("the comparison with peers", n.peers.Run)
	n.startTask("the comparison of write permissions", n.peers.WatchWipes)
	return nil
}

// Values of the settings peers.tls and console.tls.
const (
	clientTLSOff        = "off"
	clientTLSOn         = "on"
	clientTLSUnverified = "unverified"
)

// clientTLS sets up TLS for outgoing connections, to other name servers or to brokers. mode is one
// of the constants above. The result is a function because the CA file is reloaded when it changes.
// It is nil if mode is "off".
func (n *node) clientTLS(cfg *config.Config, mode string) (func() *tls.Config, error) {
	if mode == clientTLSOff {
		return nil, nil
	}

	usesCAFile := mode == clientTLSOn && cfg.TLS.TrustCertPath != ""
	if usesCAFile && n.serverCAs == nil {
		bundle, err := newCABundle("the authorities of other servers", n.log, cfg.TLS.TrustCertPath)
		if err != nil {
			return nil, err
		}
		n.serverCAs = bundle
	}

	return func() *tls.Config {
		conf := &tls.Config{
			MinVersion:           tls.VersionTLS12,
			InsecureSkipVerify:   mode == clientTLSUnverified, //nolint:gosec // as the setting says
			GetClientCertificate: n.clientCertificate,
		}
		if usesCAFile {
			conf.RootCAs = n.serverCAs.Get().pool
		}
		return conf
	}, nil
}

// clientCertificate offers the remoting port's certificate, if there is one.
func (n *node) clientCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	if n.remoting.TLS == nil {
		return new(tls.Certificate), nil // send no certificate
	}
	return &n.remoting.TLS().Certificates[0], nil
}
