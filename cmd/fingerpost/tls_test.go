package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testcert"
	"fingerpost/remoting/wire"
)

// store writes a certificate and its key into a directory.
func store(t *testing.T, dir string, c *testcert.Certificate) (cert, key string) {
	t.Helper()
	cert, key = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	put(t, cert, c.PEM())
	put(t, key, c.KeyPEM())
	return cert, key
}

// tlsPeer is a way to connect.
type tlsPeer struct {
	name string
	conf *tls.Config // nil for plain
	// anyone is whether it can connect if any TLS client can, known whether it can
	// connect if the server verifies client certificates.
	anyone, known bool
}

// Every mode of the server, with and without client certificates, is tested with every kind of
// client.
func TestTLSMatrix(t *testing.T) {
	t.Parallel()
	ours, others := testcert.NewCA("ours"), testcert.NewCA("others")
	trust := ours.Pool()
	with := func(cert *testcert.Certificate) *tls.Config {
		c := cert.TLS()
		// The callback sends the certificate even if the server does not accept its authority.
		return &tls.Config{RootCAs: trust, ServerName: "names.test", GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &c, nil }}
	}
	upTo := func(v uint16) *tls.Config {
		return &tls.Config{RootCAs: trust, ServerName: "names.test", MinVersion: tls.VersionTLS10, MaxVersion: v, Certificates: []tls.Certificate{ours.Issue("old", time.Hour).TLS()}}
	}
	peers := []tlsPeer{
		{name: "plain"},
		{"TLS", &tls.Config{RootCAs: trust, ServerName: "names.test"}, true, false},
		{"a known client", with(ours.Issue("client", time.Hour)), true, true},
		{"a client with an expired certificate", with(ours.Issue("client", -time.Hour)), true, false},
		{"a client of another authority", with(others.Issue("client", time.Hour)), true, false},
		{"a client that expects another name", &tls.Config{RootCAs: trust, ServerName: "other.test"}, false, false},
		{"a client that trusts another authority", &tls.Config{RootCAs: others.Pool(), ServerName: "names.test"}, false, false},
		{"TLS 1.0", upTo(tls.VersionTLS10), false, false},
		{"TLS 1.1", upTo(tls.VersionTLS11), false, false},
		{"TLS 1.2", upTo(tls.VersionTLS12), true, true},
	}
	dir := t.TempDir()
	cert, key := store(t, dir, ours.Issue("names.test", time.Hour))
	ca := filepath.Join(dir, "ca.pem")
	put(t, ca, ours.PEM())
	for _, mode := range []string{"disabled", "permissive", "enforcing"} {
		for _, mutual := range []bool{false, true} {
			t.Run(fmt.Sprint(mode, ", clients known ", mutual), func(t *testing.T) {
				args := []string{"--http-listen=", "--tls-server-mode=" + mode, "--tls-server-cert-path=" + cert, "--tls-server-key-path=" + key}
				if mutual {
					args = append(args, "--tls-server-trust-cert-path="+ca, "--tls-server-auth-client=true", "--tls-server-need-client-auth=require")
				}
				addr := start(t, t.TempDir(), args...).remoting(t)
				for _, p := range peers {
					want := p.anyone && mode != "disabled"
					switch {
					case p.conf == nil:
						want = mode != "enforcing"
					case mutual:
						want = p.known && mode != "disabled"
					}
					if err := lookUp(addr, p.conf); (err == nil) != want {
						t.Errorf("%s: %v, want it served %v", p.name, err, want)
					}
				}
			})
		}
	}
	t.Run("HTTP", func(t *testing.T) {
		p := start(t, t.TempDir(), "--http-tls-cert-file="+cert, "--http-tls-key-file="+key, "--http-allowed-hosts=names.test")
		url := overTLS(t, p) + "/api/v1/topics"
		for _, peer := range peers {
			if peer.conf == nil {
				continue
			}
			if status, err := fetchOver(t, url, peer.conf); (err == nil) != peer.anyone || err == nil && status != http.StatusOK {
				t.Errorf("%s: %d, %v; want it served %v", peer.name, status, err, peer.anyone)
			}
		}
	})
}

func overTLS(t *testing.T, p *program) string {
	t.Helper()
	return strings.Replace(p.url(t), "http:", "https:", 1)
}

// lookUp requests a route over a new connection.
func lookUp(addr string, conf *tls.Config) error {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	if conf != nil {
		conn = tls.Client(conn, conf)
	}
	client := nstest.NewClient(conn, wire.JSONHeader)
	client.Timeout = waitLimit
	resp, err := client.Call(wire.GetRouteInfoByTopic, wire.Fields{{Name: "topic", Value: "T"}}, nil)
	if err == nil && resp.Code != int32(wire.TopicNotExist) {
		err = fmt.Errorf("code %d %s", resp.Code, resp.Remark)
	}
	return err
}

func fetchOver(t *testing.T, url string, conf *tls.Config) (status int, err error) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: conf}}
	resp, err := c.Do(req)
	if err != nil {
		return 0, err
	}
	resp.Body.Close()
	return resp.StatusCode, nil
}

// Certificates are replaced under load: no connection fails, old connections continue, new ones
// get the new certificate, and a certificate without its key is not used.
func TestCertificateSwappedUnderLoad(t *testing.T) {
	t.Parallel()
	ca, dir := testcert.NewCA("ours"), t.TempDir()
	first := ca.Issue("names.test", 30*24*time.Hour)
	cert, key := store(t, dir, first)
	p := start(t, t.TempDir(), "--tls-server-mode=enforcing", "--tls-server-cert-path="+cert, "--tls-server-key-path="+key,
		"--http-tls-cert-file="+cert, "--http-tls-key-file="+key)
	conf := &tls.Config{RootCAs: ca.Pool(), ServerName: "names.test"}
	addr, url := p.remoting(t), overTLS(t, p)
	old, err := tls.Dial("tcp", addr, conf)
	if err != nil {
		t.Fatal(err)
	}
	kept := nstest.NewClient(old, wire.JSONHeader)
	defer kept.Close()
	stop := make(chan struct{})
	var asked atomic.Int64
	var load sync.WaitGroup
	for range 4 {
		load.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				if err := lookUp(addr, conf); err != nil {
					t.Errorf("remoting while it changes: %v", err)
				}
				asked.Add(1)
			}
		})
	}
	end := sync.OnceFunc(func() {
		close(stop)
		load.Wait()
	})
	defer end()
	serial := func() string {
		c, err := tls.Dial("tcp", addr, conf)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		return c.ConnectionState().PeerCertificates[0].SerialNumber.String()
	}
	await := func(what string, is func() bool) {
		t.Helper()
		for late := time.Now().Add(60 * time.Second); !is(); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(late) {
				t.Fatal(what)
			}
		}
	}
	// A certificate without its key is not used, and the health check reports it.
	put(t, cert, ca.Issue("names.test", time.Hour).PEM())
	health := func() string {
		_, body := get(t, url+"/healthz?verbose", "")
		return body
	}
	await("the health check does not report the certificate without its key", func() bool { return strings.Contains(health(), "has changed but the new one could not be loaded") })
	if serial() != first.TLS().Leaf.SerialNumber.String() {
		t.Error("a certificate without its key is in use")
	}
	for range 2 {
		next := ca.Issue("names.test", 30*24*time.Hour)
		store(t, dir, next)
		await("a new certificate is not used", func() bool { return serial() == next.TLS().Leaf.SerialNumber.String() })
	}
	await("the health check still fails", func() bool { return strings.Contains(health(), "[+] certificates ok") })
	if _, err := nstest.Must(kept.Call(wire.GetBrokerClusterInfo, nil, nil)); err != nil {
		t.Errorf("the connection from before: %v", err)
	}
	end()
	if asked.Load() == 0 {
		t.Error("nobody asked")
	}
}

// dialTLS connects to a server without verifying its certificate.
func dialTLS(t *testing.T, addr string) net.Conn {
	t.Helper()
	c, err := tls.Dial("tcp", addr, &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	return c
}
