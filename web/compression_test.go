package web

import (
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/coder/websocket"
)

const chrome = "Mozilla/5.0 AppleWebKit/537.36 Chrome/140.0.0.0 Safari/537.36"

func (e *env) offerCompression(query, userAgent string) (c *client, isAccepted bool) {
	options := &websocket.DialOptions{CompressionMode: websocket.CompressionContextTakeover, HTTPHeader: http.Header{"User-Agent": {userAgent}}}
	c, resp, err := e.tryDialURL("ws://feed.test/ws"+query, options)
	if err != nil {
		e.t.Fatal(err)
	}
	e.t.Cleanup(func() { _ = c.CloseNow() })
	return c, resp.Header.Get("Sec-WebSocket-Extensions") != ""
}

func TestOnlyDashboardsAreCompressed(t *testing.T) {
	e := newEnv(t, FeedOptions{})
	t.Cleanup(e.close)
	for _, c := range []struct {
		query, userAgent string
		want             bool
	}{
		{query: "?dashboard", userAgent: chrome, want: true},
		{query: "?dashboard", userAgent: "Mozilla/5.0 Gecko/20100101 Firefox/153.0", want: true},
		{query: "?dashboard", userAgent: "Mozilla/5.0 AppleWebKit/605.1.15 Version/18.0 Safari/605.1.15"},
		{query: "?dashboard", userAgent: "Mozilla/5.0 AppleWebKit/605.1.15 CriOS/140.0 Safari/604.1"},
		{query: "?topic=T", userAgent: chrome},
		{userAgent: "Python/3.13 websockets/15.0"},
	} {
		if _, got := e.offerCompression(c.query, c.userAgent); got != c.want {
			t.Errorf("%q of %s: compressed is %t", c.query, c.userAgent, got)
		}
	}
}

func TestCompressedSocketsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		t.Cleanup(e.close)
		first, _ := e.offerCompression("?dashboard", chrome)
		for open := 1; open <= maxCompressedSockets; open++ {
			if _, got := e.offerCompression("?dashboard", chrome); got != (open < maxCompressedSockets) {
				t.Errorf("beside %d sockets, compressed is %t", open, got)
			}
		}
		_ = first.CloseNow()
		synctest.Wait()
		if _, isAccepted := e.offerCompression("?dashboard", chrome); !isAccepted {
			t.Error("a closed socket still counts")
		}
	})
}
