//go:build go1.27 && !http2legacy

package server

import "net/http"

// http2BaseConfig returns nil, so that x/net uses the configured server. It would otherwise serve each connection
// with a copy, which a shutdown does not reach.
func http2BaseConfig(*http.Server) *http.Server { return nil }
