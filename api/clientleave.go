package api

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

// leaveConnection keeps new requests off the HTTP/2 connection to the server. It does not close it, because the
// server may only be slow, and other requests may still get their responses.
func (c *Client) leaveConnection() {
	if closeGetsOwnConnection {
		c.bypassConnection()
	} else {
		c.retireConnection()
	}
}

// retireConnection sends a request that asks to close its connection. Go retires a connection as soon as it carries
// such a request, so the request needs no response.
func (c *Client) retireConnection() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: cancel})

	_ = c.probe(ctx, true)
}

// bypassConnection sends a probe over the shared connection. Until the server responds, or a ping or TCP ends the
// connection, [Client.roundTrip] gives each request a connection of its own.
func (c *Client) bypassConnection() {
	if transport, ok := c.http.Transport.(*http.Transport); ok && transport.MaxConnsPerHost == 1 {
		return // no other connection can open, and a watch would keep this one to itself
	}

	ctx, cancel := context.WithCancel(context.Background())
	if !c.cancelProbe.CompareAndSwap(nil, &cancel) {
		cancel()
		return
	}

	var isReused atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) { isReused.Store(info.Reused) },
	})

	go func() {
		defer c.cancelProbe.Store(nil)
		defer cancel()
		for {
			// A timeout of Options.HTTP ends the probe, but leaves the connection in the pool.
			if err := c.probe(ctx, false); !isTimeout(err) || !isReused.Swap(false) {
				return
			}
		}
	}()
}

// probe sends a request that costs the server nothing and needs no credential.
func (c *Client) probe(ctx context.Context, closesConnection bool) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodHead, c.base+"/livez", nil)
	if err != nil {
		return err
	}
	req.Close = closesConnection

	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// isTimeout reports whether an error of [http.Client.Do] is a timeout. That error's own Timeout method misses a wrapped cause.
func isTimeout(err error) bool {
	cause, ok := errors.AsType[net.Error](errors.Unwrap(err))
	return ok && cause.Timeout()
}
