package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"fingerpost/internal/admission/httpconn"
)

// unreadRequests returns the bytes of a client that sends requests and accepts no response body.
func unreadRequests(n int, headers []byte) []byte {
	sent := bytes.NewBufferString(http2.ClientPreface)
	framer := http2.NewFramer(sent, nil)
	_ = framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 0})
	for i := range uint32(n) {
		_ = framer.WriteHeaders(http2.HeadersFrameParam{StreamID: 1 + 2*i, BlockFragment: headers, EndStream: true, EndHeaders: true})
	}
	return sent.Bytes()
}

func startHTTP2Server(t *testing.T, pool *httpconn.Pool) *httptest.Server {
	t.Helper()
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Listener = pool.Listen(server.Listener)
	server.Config.ConnContext = httpconn.Context
	server.EnableHTTP2 = true
	if err := limitHTTP2Streams(server.Config); err != nil {
		t.Fatal(err)
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

func TestShutdownEndsIdleHTTP2Connections(t *testing.T) {
	server := startHTTP2Server(t, &httpconn.Pool{MaxConns: 100, MaxAnonymousMemory: 1 << 20})
	response, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := server.Config.Shutdown(ctx); err != nil || response.ProtoMajor != 2 {
		t.Errorf("shutdown after a response in %s: %v, want HTTP/2 and no error", response.Proto, err)
	}
}

func TestStreamsThatReachNoHandlerAreCharged(t *testing.T) {
	pool := &httpconn.Pool{MaxConns: 100, MaxAnonymousMemory: 1 << 20}
	server := startHTTP2Server(t, pool)
	dialer := tls.Dialer{Config: server.Client().Transport.(*http.Transport).TLSClientConfig}
	dialer.Config.NextProtos = []string{http2.NextProtoTLS}
	client, err := dialer.DialContext(t.Context(), "tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	const invalidTE = "\x82\x87\x84\x00\x02te\x01x" // GET / with "TE: x"
	_ = client.SetDeadline(time.Now().Add(30 * time.Second))
	_, _ = client.Write(unreadRequests(100, []byte(invalidTE)))
	_, err = io.Copy(io.Discard, client)
	if _, _, evicted := pool.Counts(); evicted != 1 {
		t.Errorf("read error %v; the pool closed %d connections, want 1", err, evicted)
	}
}

// The HTTP/2 server responds to "OPTIONS *" without the handler.
func TestEndedStreamsAreNotCharged(t *testing.T) {
	pool := &httpconn.Pool{MaxConns: 100, MaxAnonymousMemory: 4 << 20}
	server := startHTTP2Server(t, pool)
	for range 300 {
		ping, _ := http.NewRequest(http.MethodOptions, server.URL, nil)
		ping.URL.Opaque = "*"
		response, err := server.Client().Do(ping)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
	}
	if _, _, evicted := pool.Counts(); evicted != 0 {
		t.Errorf("the pool closed %d connections, want none", evicted)
	}
}
