package api

import "net/http"

// TransportOf returns the transport of a client that was made without Options.HTTP.
func TransportOf(c *Client) *http.Transport { return c.http.Transport.(*http.Transport) }
