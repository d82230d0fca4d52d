// Package testcert creates TLS certificates for tests. It panics on errors, which only a wrong test can cause.
package testcert

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"time"
)

// Options describes a certificate for servers and clients. All fields are optional.
type Options struct {
	Name   string        // the subject's common name
	Hosts  []string      // DNS names and IP addresses
	IsCA   bool          // whether it may issue certificates
	Issuer *Certificate  // nil for a self-signed certificate
	Key    crypto.Signer // nil for a new key

	// DNSNames precede those of Hosts, and stay DNS names even if they are IP addresses.
	DNSNames []string

	// IsOnlyForServers leaves out client authentication.
	IsOnlyForServers bool

	// The defaults cover both real time and that of a synctest bubble, which starts in 2000.
	NotBefore, NotAfter time.Time
}

// Certificate is a certificate with its private key.
type Certificate struct {
	leaf *x509.Certificate
	key  crypto.Signer
}

// New creates a certificate with a random serial number.
func New(o Options) *Certificate {
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: o.Name},
		NotBefore:             cmp.Or(o.NotBefore, time.Unix(0, 0)),
		NotAfter:              cmp.Or(o.NotAfter, time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)),
		DNSNames:              o.DNSNames,
		IsCA:                  o.IsCA,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageDigitalSignature,
	}

	switch {
	case o.IsCA:
		template.KeyUsage |= x509.KeyUsageCertSign
	case o.IsOnlyForServers:
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	default:
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	}
	for _, host := range o.Hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}

	key := o.Key
	if key == nil {
		key = must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	}
	issuer := cmp.Or(o.Issuer, &Certificate{leaf: template, key: key})
	der := must(x509.CreateCertificate(rand.Reader, template, issuer.leaf, key.Public(), issuer.key))
	return &Certificate{leaf: must(x509.ParseCertificate(der)), key: key}
}

// NewCA creates a self-signed certificate authority.
func NewCA(name string) *Certificate { return New(Options{Name: name, IsCA: true}) }

// Issue signs a certificate for a host. It became valid two hours ago, so expiresIn may be negative.
func (c *Certificate) Issue(host string, expiresIn time.Duration) *Certificate {
	now := time.Now()
	return New(Options{
		Name:      host,
		Hosts:     []string{host},
		Issuer:    c,
		NotBefore: now.Add(-2 * time.Hour),
		NotAfter:  now.Add(expiresIn),
	})
}

// TLS returns the certificate and its key for a [tls.Config].
func (c *Certificate) TLS() tls.Certificate {
	return tls.Certificate{Certificate: [][]byte{c.leaf.Raw}, PrivateKey: c.key, Leaf: c.leaf}
}

// Pool returns a pool that trusts only this certificate.
func (c *Certificate) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(c.leaf)
	return pool
}

// PEM returns the content of a certificate file.
func (c *Certificate) PEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.leaf.Raw}))
}

// KeyPEM returns the content of a key file, in PKCS #8.
func (c *Certificate) KeyPEM() string {
	der := must(x509.MarshalPKCS8PrivateKey(c.key))
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic("testcert: " + err.Error())
	}
	return value
}
