package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

// An HTTP/2 connection that has been silent for pingAfter is closed unless it answers a ping within
// pingTimeout.
const (
	pingAfter   = 10 * time.Second
	pingTimeout = 5 * time.Second
)

var errNothingSent = errors.New("the server has sent nothing")

// withTimeout returns a client that gives up when the server has been silent for this long.
func (c *Client) withTimeout(timeout time.Duration) *Client {
	limited := *c
	limited.timeout = timeout
	return &limited
}

// roundTrip sends a request, and ends it if the server is silent for longer than the client or the
// request allow. The time that the caller takes between reads of the body does not count.
func (c *Client) roundTrip(req *http.Request, r request) (*http.Response, error) {
	req.Close = c.cancelProbe.Load() != nil
	if c.timeout == 0 && r.maxSilence == 0 {
		return c.http.Do(req)
	}

	ctx, cancel := context.WithCancel(req.Context())
	var isShared atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		conn, isTLS := info.Conn.(*tls.Conn)
		isShared.Store(isTLS && conn.ConnectionState().NegotiatedProtocol == "h2")
	}})

	// A firewall may have dropped the connection, and the idle ones with it. Cancelling closes a
	// connection of HTTP/1, but HTTP/2 would go on using it.
	abandon := func() {
		if isShared.Load() {
			c.leaveConnection()
		}
		c.http.CloseIdleConnections()
	}

	wait, _ := time.ParseDuration(r.query.Get("wait")) // 0 unless it is a long poll
	wait = max(wait+wait/20, 0)                        // the server adds up to 5%
	resp, err := within(cmp.Or(c.timeout, r.maxSilence)+wait, cancel, abandon, func() (*http.Response, error) {
		return c.http.Do(req.WithContext(ctx))
	})
	if err != nil {
		cancel()
		return nil, err
	}

	resp.Body = &timedBody{
		body:    resp.Body,
		limit:   cmp.Or(r.maxSilence, c.timeout),
		cancel:  cancel,
		abandon: abandon,
	}
	return resp, nil
}

// within runs a step of a request. If the step takes longer than limit, it cancels the request, and
// then abandons its connection.
func within[T any](limit time.Duration, cancel, abandon func(), step func() (T, error)) (T, error) {
	timer := time.AfterFunc(limit, cancel)
	result, err := step()
	if expired := !timer.Stop(); expired && err != nil {
		abandon()
		err = fmt.Errorf("%w for %s", errNothingSent, limit)
	}
	return result, err
}

// timedBody is the body of a response in which each read has a time limit.
type timedBody struct {
	body    io.ReadCloser
	limit   time.Duration
	cancel  context.CancelFunc
	abandon func()
}

func (b *timedBody) Read(p []byte) (int, error) {
	return within(b.limit, b.cancel, b.abandon, func() (int, error) { return b.body.Read(p) })
}

func (b *timedBody) Close() error {
	defer b.cancel()
	return b.body.Close()
}

// sleep returns after a time, or when ctx is done.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
