package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// Values of tls.server.mode.
const (
	tlsDisabled  = "disabled"
	tlsEnforcing = "enforcing"
)

// createRemotingServer creates the server of the remoting port.
func (n *node) createRemotingServer() error {
	cfg := n.configStore.Current()
	remotingConfig := cfg.Remoting
	maxConns, _ := connectionLimits(cfg, maxFiles())
	if remotingConfig.MaxConnections > 0 {
		maxConns = min(maxConns, remotingConfig.MaxConnections)
	}

	n.remoting = &remoting.Server{
		Registry: n.registry,
		Settings: n.configStore,
		Log:      n.log.With("face", "remoting"),
		Limits: remoting.Limits{
			Frame:         remotingConfig.FrameMaxLength,
			Connections:   maxConns,
			OverloadDelay: n.tuning.overloadDelay,
			Memory:        requestMemoryLimit(),
		},
		RequireTLS: cfg.TLS.Mode == tlsEnforcing,
		Idle:       func() time.Duration { return n.configStore.Current().IdleTimeout },

		BrokerTimeout:  cfg.BrokerTimeout,
		TrustedProxies: parsePrefixes(remotingConfig.TrustedProxies),
		AdvertiseTo:    parsePrefixes(cfg.Advertise.Clients),
		Access:         accessLists(&cfg.Access),
	}

	if remotingConfig.SerializeType == "ROCKETMQ" {
		n.remoting.HeaderType = wire.BinaryHeader
	}

	baseTLSConfig := &tls.Config{ClientAuth: clientAuthPolicies[cfg.TLS.NeedClientAuth][cfg.TLS.AuthClient]}
	cfg.TLS.Restrict(baseTLSConfig)
	if cfg.UsesSelfSignedCertificate() {
		signer := newSelfSigner(n.remoting.Log)
		if EnforcesSelfSignedTLS(cfg) {
			signer.warnOnce()
		}
		baseTLSConfig.GetCertificate = signer.certificateFor
		n.remoting.FallbackTLS = baseTLSConfig
		// Most such nodes never see TLS, so maxConns reserves no memory for it.
		n.remoting.Limits.WeightedConnections = weightedConnectionLimit()
	}

	if cfg.TLS.CertPath == "" || cfg.TLS.Mode == tlsDisabled {
		return nil
	}

	cert, err := newCertificate(protocolRemoting, n.log, baseTLSConfig,
		cfg.TLS.CertPath, cfg.TLS.KeyPath, cfg.TLS.TrustCertPath)
	if err != nil {
		return fmt.Errorf("TLS on the remoting port: %w", err)
	}
	n.certificates = append(n.certificates, cert)
	n.remoting.TLS = cert.tlsConfig
	return nil
}

// serveRemoting serves the main remoting port, and the advertise.listen port if that is set. The
// second port is for clients that cannot reach brokers at their registered addresses, for example
// because of NAT. Its responses carry the substitute (advertised) addresses from the settings.
func (n *node) serveRemoting() error {
	mainListener := newPausableListener(n.network, n.remotingListener)
	n.drainer = &drainer{
		remoting:     n.remoting,
		listeners:    pausableListeners{mainListener},
		settings:     n.configStore.Current,
		outOfService: &n.outOfService,
		peers:        n.peers,
		log:          n.log,
		reportPortClosed: func(isClosed bool) {
			if n.http != nil {
				n.http.handler.SetRemotingClosed(isClosed)
			}
		},
	}

	if n.advertiseListener != nil {
		advertiseListener := newPausableListener(n.network, n.advertiseListener)
		n.drainer.listeners = append(n.drainer.listeners, advertiseListener)
		// This port needs no shutdown of its own: n.remoting.Shutdown, registered below, runs first and closes both ports.
		noopShutdown := func(context.Context) error { return nil }
		n.startService("advertise.listen", func() error {
			return n.remoting.ServeAdvertised(advertiseListener)
		}, noopShutdown)
	}

	n.startService("remoting", func() error { return n.remoting.Serve(mainListener) }, n.remoting.Shutdown)
	return nil
}

// clientAuthPolicies holds the client certificate policy, indexed by tls.server.need.client.auth and then by
// tls.server.authClient. If tls.server.authClient is false, any certificate is accepted, as in the Java NameServer.
var clientAuthPolicies = map[string]map[bool]tls.ClientAuthType{
	"none":     {false: tls.NoClientCert, true: tls.NoClientCert},
	"optional": {false: tls.RequestClientCert, true: tls.VerifyClientCertIfGiven},
	"require":  {false: tls.RequireAnyClientCert, true: tls.RequireAndVerifyClientCert},
}
