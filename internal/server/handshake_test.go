package server

import (
	"crypto/tls"
	"log/slog"
	"strings"
	"testing"

	"fingerpost/config"
)

func TestProtocolsAndCiphersApply(t *testing.T) {
	const allOf13 = "TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256"
	cert, key, trusting := selfSigned(t, "server")
	clients := []struct {
		name    string
		version uint16
		suites  []uint16
	}{
		{name: "CBC", version: tls.VersionTLS12, suites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA}},
		{name: "GCM", version: tls.VersionTLS12, suites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256}},
		{name: "1.3", version: tls.VersionTLS13},
	}
	for setting, want := range map[string]string{
		"tls.protocols=":        "CBC GCM 1.3",
		"tls.protocols=TLSv1.3": "1.3",
		"tls.protocols=TLSv1.2": "CBC GCM",
		"tls.ciphers=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256":       "GCM",
		"tls.ciphers=ECDHE-ECDSA-AES128-SHA,TLS_AES_128_GCM_SHA256": "CBC",
		"tls.ciphers=ECDHE-ECDSA-AES128-GCM-SHA256," + allOf13:      "GCM 1.3",
		"tls.ciphers=" + allOf13:                                    "1.3",
	} {
		n := startGuarded(t, setting, "tls.server.certPath="+cert, "tls.server.keyPath="+key)
		var served []string
		for _, client := range clients {
			conf := trusting.Clone()
			conf.MinVersion, conf.MaxVersion, conf.CipherSuites = client.version, client.version, client.suites
			if conn, err := tls.Dial("tcp", n.remoting, conf); err == nil {
				served = append(served, client.name)
				conn.Close()
			}
		}
		if got := strings.Join(served, " "); got != want {
			t.Errorf("%s: served %q, want %q", setting, got, want)
		}
	}
}

func TestCiphersMustFitTheKey(t *testing.T) {
	cert, key, _ := selfSigned(t, "server")
	var base tls.Config
	config.TLS{Ciphers: "ECDHE-RSA-AES128-GCM-SHA256"}.Restrict(&base)
	_, err := newCertificate(protocolRemoting, slog.New(slog.DiscardHandler), &base, cert, key, "")
	if err == nil || !strings.Contains(err.Error(), "TLS_ECDHE_ECDSA_") {
		t.Errorf("got %v, want an error that suggests an ECDSA cipher suite", err)
	}
}
