package httpapi

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/testing/nstest"
)

// readsWholeBody reports whether a client that pauses after each 64 KiB gets all of a megabyte.
func readsWholeBody(t *testing.T, isHTTP2 bool, pause time.Duration) bool {
	const size, step = 1 << 20, 64 << 10
	protocols := new(http.Protocols)
	protocols.SetHTTP1(!isHTTP2)
	protocols.SetUnencryptedHTTP2(isHTTP2)
	server := &http.Server{Protocols: protocols, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := &Call{ResponseWriter: w, Request: r, srv: new(Server)}
		c.send(http.StatusOK, nil, make([]byte, size))
	})}
	pipes, pool := nstest.NewPipes(), &httpconn.Pool{MaxConns: 8}
	go server.Serve(pool.Listen(pipes))
	defer server.Close()

	client := http.Client{Transport: &http.Transport{
		Protocols: protocols, DisableCompression: true, HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: step},
		DialContext: func(context.Context, string, string) (net.Conn, error) { return pipes.Dial() },
	}}
	resp, err := client.Get("http://127.0.0.1/")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	for range size / step {
		time.Sleep(pause)
		if _, err := io.CopyN(io.Discard, resp.Body, step); err != nil {
			return false
		}
	}
	return true
}

func TestOnlyAStalledReaderIsCutOff(t *testing.T) {
	for name, isHTTP2 := range map[string]bool{"HTTP1": false, "HTTP2": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if !readsWholeBody(t, isHTTP2, 5*time.Second) {
					t.Error("a slow but steady reader was cut off")
				}
				if readsWholeBody(t, isHTTP2, 2*httpconn.WriteTimeout) {
					t.Error("a stalled reader was not cut off")
				}
			})
		})
	}
}
