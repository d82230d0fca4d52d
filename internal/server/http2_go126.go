//go:build !go1.27 || http2legacy

package server

import "net/http"

// http2BaseConfig returns the value for http2.ServeConnOpts.BaseConfig, from which x/net/http2
// reads the limits of a connection.
func http2BaseConfig(configured *http.Server) *http.Server { return configured }
