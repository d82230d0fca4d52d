//go:build go1.27 && !http2legacy

package server

import "net/http"

// http2BaseConfig returns the value for http2.ServeConnOpts.BaseConfig. From Go 1.27 on it must be
// nil, so that x/net/http2 uses the server that was passed to ConfigureServer. Otherwise each
// connection would be served by a copy of that server, and Shutdown would miss the connection.
func http2BaseConfig(*http.Server) *http.Server { return nil }
