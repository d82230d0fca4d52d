package handlers

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

// BenchmarkRouteHandler measures a route lookup without sockets. BenchmarkOverHTTP in cmd/fingerpost measures the whole server.
func BenchmarkRouteHandler(b *testing.B) {
	e := newEnv(b, func(d *Deps) { d.Log = slog.New(slog.NewJSONHandler(io.Discard, nil)) })
	e.broker("broker-a", 0, "10.0.0.1:10911", "OrderCreated")
	r := httptest.NewRequestWithContext(b.Context(), "GET", "http://127.0.0.1:8876/api/v1/topics/OrderCreated/route", nil)
	w := &discardWriter{header: http.Header{}}
	b.ReportAllocs()
	for b.Loop() {
		clear(w.header)
		e.h.ServeHTTP(w, r)
	}
	if w.status != http.StatusOK {
		b.Fatalf("status %d, want 200", w.status)
	}
}

// discardWriter is a response writer that discards everything.
type discardWriter struct {
	header http.Header
	status int
}

func (w *discardWriter) Header() http.Header         { return w.header }
func (w *discardWriter) WriteHeader(s int)           { w.status = s }
func (w *discardWriter) Write(b []byte) (int, error) { return len(b), nil }

const memberPath = "/api/v1/brokers/bridge-1/members/0"
