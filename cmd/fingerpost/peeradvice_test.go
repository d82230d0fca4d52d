package main

import (
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"fingerpost/internal/testing/testcert"
)

// The overview recognizes the cause by an error's text, so this test provokes the real errors.
func TestStatusNamesACertificateThatCannotBeVerified(t *testing.T) {
	t.Parallel()
	ours := testcert.NewCA("ours")
	caFile := filepath.Join(t.TempDir(), "ca.pem")
	put(t, caFile, ours.PEM())
	verifying := []string{"--peers-tls=on", "--tls-server-trust-cert-path=" + caFile}

	for name, c := range map[string]struct {
		addr          string
		isCertificate bool
	}{
		"a wrong name":           {addr: startWithCertificate(t, ours.Issue("ns2.example", time.Hour)), isCertificate: true},
		"a foreign CA":           {addr: startWithCertificate(t, testcert.NewCA("theirs").Issue("127.0.0.1", time.Hour)), isCertificate: true},
		"an expired certificate": {addr: startWithCertificate(t, ours.Issue("127.0.0.1", -time.Hour)), isCertificate: true},
		"a closed connection":    {addr: serveWithoutResponse(t)},
	} {
		t.Run(name, func(t *testing.T) {
			node := start(t, t.TempDir(), append([]string{"--peers=" + c.addr}, verifying...)...)
			console := launch(t, t.TempDir(), nil, append([]string{"console", "-n", c.addr, "--http-listen=127.0.0.1:0"}, verifying...))

			for _, server := range []*program{node, console} {
				status := awaitStatusWith(t, server, "Name server "+c.addr)
				if strings.Contains(status, "cannot verify its certificate") != c.isCertificate {
					t.Errorf("want the certificate to be named: %t; got %s", c.isCertificate, status)
				}
				for _, aboutAnOutage := range []string{"Check that it is running", "Clients "} {
					if strings.Contains(status, aboutAnOutage) == c.isCertificate {
						t.Errorf("want %q: %t; got %s", aboutAnOutage, !c.isCertificate, status)
					}
				}
			}
		})
	}
}

func TestStatusNamesARefusalOfTheServersOwnCertificate(t *testing.T) {
	t.Parallel()
	ours := testcert.NewCA("ours")
	caFile := filepath.Join(t.TempDir(), "ca.pem")
	put(t, caFile, ours.PEM())
	trusting := "--tls-server-trust-cert-path=" + caFile
	valid := ours.Issue("127.0.0.1", time.Hour)
	peer := startWithCertificate(t, valid, trusting, "--tls-server-auth-client=true", "--tls-server-need-client-auth=require")

	onlyForServers := testcert.New(testcert.Options{Issuer: ours, Hosts: []string{"127.0.0.1"}, IsOnlyForServers: true})
	for name, c := range map[string]struct {
		flags     []string
		isRefused bool
	}{
		"no certificate":           {isRefused: true},
		"a foreign CA":             {flags: certificateFlags(t, testcert.NewCA("theirs").Issue("127.0.0.1", time.Hour)), isRefused: true},
		"an expired certificate":   {flags: certificateFlags(t, ours.Issue("127.0.0.1", -time.Hour)), isRefused: true},
		"no client authentication": {flags: certificateFlags(t, onlyForServers), isRefused: true},
		"a valid certificate":      {flags: certificateFlags(t, valid)},
	} {
		t.Run(name, func(t *testing.T) {
			flags := append([]string{"--peers-tls=on", trusting}, c.flags...)
			node := start(t, t.TempDir(), append([]string{"--peers=" + peer}, flags...)...)
			console := launch(t, t.TempDir(), nil, append([]string{"console", "-n", peer, "--http-listen=127.0.0.1:0"}, flags...))

			for _, server := range []*program{node, console} {
				if c.isRefused {
					checkRefusalIsNamed(t, server)
				} else {
					checkPeerIsReached(t, server)
				}
			}
		})
	}
}

func checkRefusalIsNamed(t *testing.T, server *program) {
	t.Helper()
	status := awaitStatusWith(t, server, "It has refused this server's certificate.")
	for _, wrong := range []string{"Check that it is running", "Clients ", "cannot verify"} {
		if strings.Contains(status, wrong) {
			t.Errorf("want no %q; got %s", wrong, status)
		}
	}
	if _, status, _ := runCommand(t, server.dir, []string{"LANG=zh_CN.UTF-8"}, "status", "-s", server.url(t)); !strings.Contains(status, "拒绝了") {
		t.Errorf("want the refusal in Chinese; got %s", status)
	}
}

func checkPeerIsReached(t *testing.T, server *program) {
	t.Helper()
	waitFor(t, func() bool {
		_, peers := get(t, server.url(t)+"/api/v1/peers", "")
		return strings.Contains(peers, `"state":"reachable"`)
	})
	if _, status, _ := runCommand(t, server.dir, nil, "status", "-s", server.url(t)); strings.Contains(status, "refused") {
		t.Errorf("want no refusal; got %s", status)
	}
}

// startWithCertificate starts a name server, and returns its remoting address.
func startWithCertificate(t *testing.T, certificate *testcert.Certificate, flags ...string) string {
	t.Helper()
	return start(t, t.TempDir(), append(certificateFlags(t, certificate), flags...)...).remoting(t)
}

func certificateFlags(t *testing.T, certificate *testcert.Certificate) []string {
	t.Helper()
	cert, key := store(t, t.TempDir(), certificate)
	return []string{"--tls-server-cert-path=" + cert, "--tls-server-key-path=" + key}
}

// serveWithoutResponse returns the address of a server that ends each connection during the TLS handshake.
func serveWithoutResponse(t *testing.T) string {
	t.Helper()
	listener := noError(net.Listen("tcp", "127.0.0.1:0"))(t)
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_ = conn.(*net.TCPConn).CloseWrite()
			_, _ = io.Copy(io.Discard, conn) // unread bytes would turn the EOF into a reset
			conn.Close()
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String()
}

// awaitStatusWith returns the output of the command status on one line, once it contains the text.
func awaitStatusWith(t *testing.T, server *program, text string) (status string) {
	t.Helper()
	waitFor(t, func() bool {
		_, stdout, _ := runCommand(t, server.dir, nil, "status", "-s", server.url(t))
		status = strings.Join(strings.Fields(stdout), " ")
		return strings.Contains(status, text)
	})
	return status
}
