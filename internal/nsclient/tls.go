package nsclient

import (
	"context"
	"crypto/tls"
	"errors"
	"net"

	"fingerpost/internal/clientcert"
	"fingerpost/remoting/wire"
)

// fallback is how to connect again without a client certificate. With TLS 1.3, a client learns that its
// certificate was refused only when it reads the first response.
type fallback struct {
	offer  clientcert.Offer
	redial func(context.Context) (net.Conn, error)
}

// encrypt makes the client use TLS over its connection, which was made to addr.
func (c *Client) encrypt(config *tls.Config, dial dialFunc, addr string) {
	if config.GetClientCertificate != nil {
		if remote, ok := c.conn.RemoteAddr().(*net.TCPAddr); ok {
			addr = remote.String() // a name may lead elsewhere, and callers rely on RemoteAddr
		}
		anonymous := clientcert.Without(config)
		c.fallback = &fallback{redial: func(ctx context.Context) (net.Conn, error) {
			conn, err := dial(ctx, "tcp", addr)
			if err != nil {
				return nil, err
			}
			return tls.Client(conn, anonymous), nil
		}}
		config = c.fallback.offer.Watch(config)
	}
	c.use(tls.Client(c.conn, config))
}

// Establish makes sure that the server accepts the connection, which may take a request. It must be called
// before [Client.Pipeline], which cannot connect again without the client certificate.
func (c *Client) Establish(ctx context.Context) error {
	if c.fallback == nil {
		return nil
	}
	_, err := c.Node(ctx)
	return err
}

// exchangeOrFallBack is exchange. If the server refuses the client certificate, it tries once without.
func (c *Client) exchangeOrFallBack(ctx context.Context, code wire.RequestCode, ext wire.Fields, body []byte) (*wire.Command, error) {
	first := c.fallback
	c.fallback = nil
	resp, err := c.exchangeUntil(ctx, code, ext, body)
	if first == nil || !first.offer.Made() || !wasNotProcessed(err) {
		return resp, err
	}
	_ = c.conn.Close() // it has failed
	if conn, dialErr := first.redial(ctx); dialErr == nil {
		c.use(conn)
		if resp, secondErr := c.exchangeUntil(ctx, code, ext, body); secondErr == nil {
			return resp, nil
		}
	}
	return nil, err // it says what is wrong with the certificate
}

// wasNotProcessed reports whether a first request has failed with a TLS alert, or before it was sent.
func wasNotProcessed(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	_, unsent := errors.AsType[unsentError](err)
	return unsent || ok && op.Op == "remote error"
}
