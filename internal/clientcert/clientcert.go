// Package clientcert helps a TLS client that has a certificate but does not know whether a server wants it.
//
// In RocketMQ's TLS test mode, which is its default, a server asks for an optional client certificate and
// checks it against the JDK's authorities. It refuses any private certificate, but accepts a client without one.
package clientcert

import (
	"crypto/tls"
	"sync/atomic"
)

// Offer records whether a client has sent a certificate on one connection.
type Offer struct{ made atomic.Bool }

// Watch returns a copy of config that reports to o. Only a certificate from GetClientCertificate counts.
func (o *Offer) Watch(config *tls.Config) *tls.Config {
	watched := config.Clone()
	if get := config.GetClientCertificate; get != nil {
		watched.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			cert, err := get(request)
			o.made.Store(err == nil && len(cert.Certificate) > 0)
			return cert, err
		}
	}
	return watched
}

// Made reports whether the server has asked for a certificate and has been given one.
func (o *Offer) Made() bool { return o.made.Load() }

// Without returns a copy of config that sends no certificate. It verifies the server as config does.
func Without(config *tls.Config) *tls.Config {
	anonymous := config.Clone()
	anonymous.Certificates, anonymous.GetClientCertificate = nil, nil
	return anonymous
}
