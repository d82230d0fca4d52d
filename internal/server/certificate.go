package server

import (
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/input/reload"
	"fingerpost/internal/input/textfile"
)

// certificate is the TLS certificate of a port. It is reloaded when its files change.
type certificate struct {
	portName  string // identifies the port in metrics: "remoting" or "rest"
	certFile  string
	tlsConfig *reload.Files[*tls.Config]
}

// tlsVersions are the values of http.tls.minVersion.
var tlsVersions = map[string]uint16{"1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}

// newCertificate loads a certificate and its key. clientCAFile, if set, holds the CAs that sign client certificates. All
// other TLS settings are copied from base.
func newCertificate(
	portName string, log *slog.Logger, base *tls.Config, certFile, keyFile, clientCAFile string,
) (*certificate, error) {
	loadTLSConfig := func() (*tls.Config, error) {
		conf := base.Clone()
		conf.MinVersion = max(conf.MinVersion, tls.VersionTLS12)
		pair, err := readKeyPair(certFile, keyFile)
		if err != nil {
			return nil, fmt.Errorf("certificate %s with key %s: %w", certFile, keyFile, err)
		}
		if err := checkCipherSuites(conf, pair); err != nil {
			return nil, fmt.Errorf("certificate %s: %w", certFile, err)
		}
		conf.Certificates = []tls.Certificate{pair}
		if clientCAFile != "" {
			conf.ClientCAs, err = readCertPool(clientCAFile)
		}
		return conf, err
	}
	reloadingConfig, err := reload.New("the certificate of "+portName, log, loadTLSConfig, certFile, keyFile, clientCAFile)
	return &certificate{portName, certFile, reloadingConfig}, err
}

// checkCipherSuites returns an error if no configured cipher suite works with the key. In TLS 1.2, each cipher suite
// requires either an RSA or an ECDSA key.
func checkCipherSuites(conf *tls.Config, pair tls.Certificate) error {
	if conf.CipherSuites == nil || conf.MaxVersion != tls.VersionTLS12 {
		return nil
	}
	keyType := "ECDSA"
	if _, isRSA := pair.PrivateKey.(*rsa.PrivateKey); isRSA {
		keyType = "RSA"
	}
	matchesKey := func(id uint16) bool { return strings.Contains(tls.CipherSuiteName(id), "_"+keyType+"_") }
	if !slices.ContainsFunc(conf.CipherSuites, matchesKey) {
		return fmt.Errorf("tls.ciphers has no cipher suite for its key: add one such as TLS_ECDHE_%s_WITH_AES_128_GCM_SHA256", keyType)
	}
	return nil
}

// encryptedKeyPattern matches an encrypted key in PKCS #8 or in OpenSSL's traditional format.
var encryptedKeyPattern = regexp.MustCompile(`BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED`)

func readKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := textfile.ReadPEM(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := textfile.ReadPEM(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil && encryptedKeyPattern.Match(key) {
		return tls.Certificate{}, errors.New("the key is encrypted, but " + textfile.EncryptedKeyAdvice)
	}
	return pair, err
}

// readCertPool reads a PEM file of trusted CAs.
func readCertPool(file string) (*x509.CertPool, error) {
	pem, err := textfile.ReadPEM(file)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s contains no PEM certificate", file)
	}
	return pool, nil
}

// notAfter returns when the certificate in use expires.
func (c *certificate) notAfter() time.Time { return c.tlsConfig.Get().Certificates[0].Leaf.NotAfter }

// expiryWarningPeriod is how long before a certificate's expiry the health check starts to fail.
const expiryWarningPeriod = 7 * 24 * time.Hour

// checkHealth returns an error if the certificate has expired, is about to, or could not be
// reloaded.
func (c *certificate) checkHealth() error {
	timeLeft := time.Until(c.notAfter())
	switch {
	case timeLeft <= 0:
		return fmt.Errorf("the certificate %s has expired", c.certFile)
	case timeLeft < expiryWarningPeriod:
		return fmt.Errorf("the certificate %s expires at %s", c.certFile, c.notAfter().UTC().Format(time.RFC3339))
	case c.tlsConfig.Err() != nil:
		return fmt.Errorf("the certificate %s has changed but the new one could not be loaded; see the log", c.certFile)
	}
	return nil
}
