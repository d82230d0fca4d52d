package nstest

import (
	"context"
	"crypto/tls"
	"go/version"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/internal/testing/testcert"
)

// Firewalled is an HTTP server in memory, for a synctest bubble, behind a firewall that can drop its
// connections silently.
type Firewalled struct {
	pipes  *Pipes
	server *http.Server
	drops  atomic.Int64
	test   context.Context // done when the test has ended
}

// ServeFirewalled serves HTTP or, for the scheme https, HTTP/2 with a self-signed certificate.
func ServeFirewalled(t testing.TB, scheme string, handler http.Handler) *Firewalled {
	t.Helper()
	f := &Firewalled{pipes: NewPipes(), test: t.Context(), server: &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: time.Minute,
		ErrorLog:          slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
	}}
	if scheme != "https" {
		go func() { _ = f.server.Serve(f.pipes) }() // it ends with Close
		return f
	}

	f.server.TLSConfig = &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{testcert.New(testcert.Options{}).TLS()},
	}
	go func() { _ = f.server.ServeTLS(f.pipes, "", "") }() // it ends with Close
	return f
}

// Connect makes a transport reach servers in memory, and accept their certificates.
func Connect(transport *http.Transport, server func(addr string) *Firewalled) {
	transport.Proxy, transport.ForceAttemptHTTP2 = nil, true
	transport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the server is in this process
	transport.DialContext = func(_ context.Context, _, addr string) (net.Conn, error) { return server(addr).dial() }
}

// DropConnections makes the firewall silently discard all further traffic of the open connections, including their closing.
// New connections work.
func (f *Firewalled) DropConnections() { f.drops.Add(1) }

// Close stops the server.
func (f *Firewalled) Close() {
	_ = f.server.Close() // pipes close without an error
	_ = f.pipes.Close()
}

func (f *Firewalled) dial() (net.Conn, error) {
	inner, err := f.pipes.Dial()
	if err != nil {
		return nil, err
	}

	client, outer := net.Pipe()
	drops := f.drops.Load()
	isDropped := func() bool { return f.drops.Load() != drops }
	if version.Compare(runtime.Version(), "go1.28") >= 0 {
		// Such a client cannot close a dropped HTTP/2 connection. It waits for a ping or TCP to give up, but the bubble ends first.
		context.AfterFunc(f.test, func() {
			if isDropped() {
				_ = outer.Close() // pipes close without an error
			}
		})
	}
	go forward(inner, outer, isDropped)
	go forward(outer, inner, isDropped)
	return client, nil
}

// forward copies one direction of a connection. Like a socket, it buffers, so that both ends can write at once.
func forward(to, from net.Conn, isDropped func() bool) {
	packets := make(chan []byte, 256)
	go func() {
		defer close(packets)
		buffer := make([]byte, 4096)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			packets <- append([]byte(nil), buffer[:n]...)
		}
	}()

	for packet := range packets {
		if !isDropped() {
			_, _ = to.Write(packet) // the other direction notices a closed end
		}
	}
	if !isDropped() {
		_ = to.Close()
	}
}
