package server

import (
	"context"
	"crypto/tls"
	"net/http"

	"golang.org/x/net/http2"

	"fingerpost/internal/admission/httpconn"
)

// limitHTTP2Streams makes a server, which already has its handler, count HTTP/2 streams in its pool of connections.
//
//nolint:staticcheck // deprecated in favor of net/http, which in Go 1.26 cannot serve a wrapped TLS connection
func limitHTTP2Streams(server *http.Server) error {
	h2 := &http2.Server{}
	if err := http2.ConfigureServer(server, h2); err != nil {
		return err
	}
	server.Handler = httpconn.CountStreams(server.Handler)
	server.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){
		http2.NextProtoTLS: func(_ *http.Server, secured *tls.Conn, handler http.Handler) {
			// This is how net/http passes the connection's context to x/net.
			ctx := handler.(interface{ BaseContext() context.Context }).BaseContext()
			h2.ServeConn(httpconn.AnnounceStreams(secured), &http2.ServeConnOpts{Context: ctx, BaseConfig: server, Handler: handler})
		},
	}
	return nil
}
