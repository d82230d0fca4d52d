package api

import (
	"net/http"
	"time"
)

// TransportOf returns the transport of a client that was made without Options.HTTP.
func TransportOf(c *Client) *http.Transport { return c.http.Transport.(*http.Transport) }

// WithTimeout returns a client that shares the connections of c, as the clients of Nodes do.
func WithTimeout(c *Client, timeout time.Duration) *Client { return c.withTimeout(timeout) }
