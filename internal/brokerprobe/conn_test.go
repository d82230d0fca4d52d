package brokerprobe

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// serveWith makes every connection lead to serve, which gets its number, counted from 1.
func (b *bed) serveWith(serve func(number int32, c net.Conn)) {
	var accepted atomic.Int32
	b.Dial = func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		number := accepted.Add(1)
		go func() {
			defer theirs.Close()
			serve(number, theirs)
		}()
		return ours, nil
	}
}

// offerCertificate gives the probes a client certificate, and returns the configuration of a broker that refuses it.
func (b *bed) offerCertificate() *tls.Config {
	config := serverTLS()
	config.ClientAuth, config.ClientCAs = tls.VerifyClientCertIfGiven, x509.NewCertPool()
	config.MaxVersion = tls.VersionTLS12 // with 1.3 both sides write at once, which a pipe cannot do
	own := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &config.Certificates[0], nil }
	b.TLS = func() *tls.Config { return &tls.Config{InsecureSkipVerify: true, GetClientCertificate: own} }
	return config
}

// connectToA registers the broker a, connects to it once, and returns the failure.
func (b *bed) connectToA(withTLS bool) *failure {
	b.registerA()
	a := &target{prober: newProber(b.Options), member: b.Registry.Snapshot().Member("a", 0), ctx: b.Context()}
	a.usesTLS.Store(withTLS)
	c, failed := a.connect(request)
	hangUp(c)
	return failed
}

func (b *bed) wantFailure(got *failure, want failure) {
	b.Helper()
	if got == nil || *got != want {
		b.Errorf("the failure is %+v, want %+v", got, want)
	}
}

func TestEveryProbeHasTheSameBytes(t *testing.T) {
	inBed(t, func(b *bed) {
		var same atomic.Int32
		b.serveWith(func(_ int32, c net.Conn) {
			got := make([]byte, len(request))
			for _, err := io.ReadFull(c, got); err == nil && bytes.Equal(got, request); _, err = io.ReadFull(c, got) {
				same.Add(1)
				_, _ = c.Write(response(wire.Success, nil))
			}
		})
		b.registerA()
		b.start()
		b.pass(2 * interval)
		if n := same.Load(); n != 3 {
			b.Errorf("%d equal probes, want 3", n)
		}
	})
}

func TestFailedDialIsNotRepeatedWithTLS(t *testing.T) {
	refused := errors.New("connection refused")
	for name, x := range map[string]struct {
		err      error
		detail   string
		timedOut bool
	}{
		"refused":    {err: &net.OpError{Op: "dial", Addr: &net.TCPAddr{Port: 1}, Err: refused}, detail: "connection refused"},
		"no address": {err: &net.OpError{Op: "dial", Err: refused}, detail: "dial: connection refused"},
		"timeout":    {err: context.DeadlineExceeded, detail: "context deadline exceeded", timedOut: true},
	} {
		t.Run(name, func(t *testing.T) {
			inBed(t, func(b *bed) {
				dials := 0
				b.Dial = func(context.Context, string, string) (net.Conn, error) {
					dials++
					return nil, x.err
				}
				b.wantFailure(b.connectToA(false), failure{reason: registry.ProbeNoConnection, detail: x.detail, timedOut: x.timedOut})
				if dials != 1 {
					b.Errorf("%d dials", dials)
				}
			})
		})
	}
}

func TestRejectionHasTheErrorOfTLS(t *testing.T) {
	for _, beginsWithTLS := range []bool{false, true} {
		inBed(t, func(b *bed) {
			respondWithoutTLS := func(_ int32, c net.Conn) {
				_, _ = c.Read(make([]byte, maxResponse))
				_, _ = c.Write(request)
			}
			client, server := net.Pipe()
			go respondWithoutTLS(0, server)
			notTLS := tls.Client(client, &tls.Config{ServerName: "a"}).Handshake()
			_ = client.Close()

			b.serveWith(respondWithoutTLS)
			want := failure{reason: registry.ProbeRejected, detail: notTLS.Error()}
			b.wantFailure(b.connectToA(beginsWithTLS), want)
		})
	}
}

func TestRejectionByClosing(t *testing.T) {
	inBed(t, func(b *bed) {
		b.serveWith(func(_ int32, c net.Conn) { _, _ = c.Read(make([]byte, maxResponse)) })
		b.wantFailure(b.connectToA(false), failure{reason: registry.ProbeRejected, detail: "connection closed"})
	})
}

func TestAttemptWithoutTheClientCertificate(t *testing.T) {
	const certificateExpired = tls.AlertError(45)
	silent := failure{reason: registry.ProbeNoResponse, timedOut: true}
	for name, x := range map[string]struct {
		trouble func(*fakeBroker)
		want    failure
		dials   int
		takes   time.Duration
	}{
		"is rejected too": {
			trouble: func(a *fakeBroker) { a.reply = request },
			want:    failure{reason: registry.ProbeRejected, detail: "remote error: " + certificateExpired.Error()}, dials: 3,
		},
		"gets no response": {trouble: (*fakeBroker).freeze, want: silent, dials: 2, takes: timeout},
		"does not follow silence": {
			trouble: func(a *fakeBroker) {
				a.tls.ClientAuth = tls.RequestClientCert
				a.freeze()
			},
			want: silent, dials: 1, takes: timeout,
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBed(t, func(b *bed) {
				a := b.brokerA()
				a.tls = b.offerCertificate()
				x.trouble(a)
				began := time.Now()
				b.wantFailure(b.connectToA(true), x.want)
				b.wantDials(x.dials)
				if took := time.Since(began); took != x.takes {
					b.Errorf("it took %v, want %v", took, x.takes)
				}
			})
		})
	}
}

func TestCertificateThatIsRefusedWithoutAnAlert(t *testing.T) {
	inBed(t, func(b *bed) {
		config := b.offerCertificate()
		config.ClientAuth = tls.RequestClientCert
		b.serveWith(func(_ int32, base net.Conn) {
			c := tls.Server(base, config)
			new(fakeBroker).receive(c)
			if state := c.ConnectionState(); len(state.PeerCertificates) == 0 && state.ServerName == "" {
				_, _ = c.Write(response(wire.Success, nil))
			}
		})
		if failed := b.connectToA(true); failed != nil {
			b.Errorf("the failure is %+v", failed)
		}
	})
}

func TestInvalidAddressIsNotLookedUp(t *testing.T) {
	inBed(t, func(b *bed) {
		_, failed := newProber(b.Options).dialBroker(b.Context(), &registry.Live{
			MemberInfo: registry.MemberInfo{Addr: "127.0.0.1:ssh"},
		})
		if failed == nil || failed.reason != registry.ProbeNoConnection || failed.detail == "no such host" {
			b.Errorf("the failure is %+v", failed)
		}
	})
}

func TestSystemNetworkIsTheDefault(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	_, port, _ := net.SplitHostPort(ln.Addr().String())
	r := registry.New(registry.Options{})
	register(t, r, "a", "localhost:"+port, "127.0.0.1")
	c, failed := newProber(Options{Timeout: time.Minute}).dialBroker(t.Context(), r.Snapshot().Member("a", 0))
	if failed != nil {
		t.Fatalf("the failure is %+v", failed)
	}
	c.Close()
}
