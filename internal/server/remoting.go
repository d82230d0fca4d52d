package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// createRemotingServer creates the server of the remoting port.
func (n *node) createRemotingServer() error {
	cfg := n.store.Current()
	r := cfg.Remoting
	connections, _ := connectionLimits(cfg, maxFiles())
	if r.MaxConnections > 0 {
		connections = min(connections, r.MaxConnections)
	}
	n.remoting = &remoting.Server{
		Registry: n.registry,
		Settings: n.store,
		Log:      n.log.With("face", "remoting"),
		Limits: remoting.Limits{
			Frame: r.FrameMaxLength, Connections: connections, OverloadDelay: n.tuning.overloadDelay,
			Memory: requestMemory(),
		},
		RequireTLS: cfg.TLS.Mode == "enforcing",
		Idle:       func() time.Duration { return n.store.Current().IdleTimeout },

		TrustedProxies: parsePrefixes(r.TrustedProxies),
		AdvertiseTo:    parsePrefixes(cfg.Advertise.Clients),
		Access:         accessLists(&cfg.Access),
	}
	if r.SerializeType == "ROCKETMQ" {
		n.remoting.HeaderType = wire.BinaryHeader
	}
	if cfg.TLS.CertPath == "" || cfg.TLS.Mode == "disabled" {
		return nil
	}
	base := &tls.Config{ClientAuth: clientAuth[cfg.TLS.NeedClientAuth][cfg.TLS.AuthClient]}
	cfg.TLS.Restrict(base)
	c, err := newCertificate(faceRemoting, n.log, base, cfg.TLS.CertPath, cfg.TLS.KeyPath, cfg.TLS.TrustCertPath)
	if err != nil {
		return fmt.Errorf("TLS on the remoting port: %w", err)
	}
	n.certificates = append(n.certificates, c)
	n.remoting.TLS = c.tlsConfig.Get
	return nil
}

// serveRemoting serves the main remoting port and, if configured, the advertise.listen port.
func (n *node) serveRemoting() error {
	mainGate := newGate(n.network, n.remotingPort)
	n.drainer = &drainer{
		remoting: n.remoting, gates: gates{mainGate}, settings: n.store.Current, outOfService: &n.outOfService, log: n.log,
	}
	if n.advertisedPort != nil {
		advertiseGate := newGate(n.network, n.advertisedPort)
		n.drainer.gates = append(n.drainer.gates, advertiseGate)
		// The service "remoting" stops first, and closes both ports.
		stoppedWithMain := func(context.Context) error { return nil }
		n.startService("advertise.listen", func() error { return n.remoting.ServeAdvertised(advertiseGate) }, stoppedWithMain)
	}
	n.startService("remoting", func() error { return n.remoting.Serve(mainGate) }, n.remoting.Shutdown)
	return nil
}

// clientAuthPolicies holds the client certificate policy, indexed by tls.server.need.client.auth and then by
// tls.server.authClient. If tls.server.authClient is false, any certificate is accepted, as in the Java NameServer.
var clientAuth = map[string]map[bool]tls.ClientAuthType{
	"none":     {false: tls.NoClientCert, true: tls.NoClientCert},
	"optional": {false: tls.RequestClientCert, true: tls.VerifyClientCertIfGiven},
	"require":  {false: tls.RequireAnyClientCert, true: tls.RequireAndVerifyClientCert},
}
