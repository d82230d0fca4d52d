package nsclient

import (
	"context"
	"errors"
)

// Probe sends an encoded request that is safe to repeat, and waits for a response with any code and id: a denial
// shows too that the server is alive. An attempt without the client certificate has a timeout of its own.
// After an error the connection is closed.
func (c *Client) Probe(ctx context.Context, request []byte) error {
	isRejection := func(err error) bool { return !errors.Is(err, context.DeadlineExceeded) }
	err := c.tryOrFallBack(ctx, isRejection, func() error {
		ctx, cancel := context.WithTimeout(ctx, c.timeout)
		defer cancel()
		return c.until(ctx, func() error {
			if _, err := c.conn.Write(request); err != nil {
				return err
			}
			_, err := c.readResponse()
			return err
		})
	})
	if err != nil {
		c.Abort()
	}
	if errors.Is(err, errStrayResponse) {
		return errors.New("a request came instead of a response")
	}
	return err
}
