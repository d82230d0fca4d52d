package server

import (
	"bytes"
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

func TestStreamsThatReachNoHandlerTakePlaces(t *testing.T) {
	pool := &httpconn.Pool{Places: 100, Others: 4}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Listener = pool.Listen(server.Listener)
	server.Config.ConnContext = httpconn.Context
	server.EnableHTTP2 = true
	if err := limitHTTP2Streams(server.Config); err != nil {
		t.Fatal(err)
	}
	server.StartTLS()
	defer server.Close()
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
	if _, _, dismissed := pool.Counts(); dismissed != 1 {
		t.Errorf("the connection has kept its place: %v", err)
	}
}
