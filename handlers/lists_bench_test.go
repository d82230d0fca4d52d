package handlers

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

// BenchmarkListHandlers measures reads without sockets, with 5,000 topics on each of 16 brokers.
func BenchmarkListHandlers(b *testing.B) {
	e := newEnv(b, func(d *Deps) { d.Log = slog.New(slog.DiscardHandler) })
	topics := make([]string, 5000)
	for i := range topics {
		topics[i] = fmt.Sprintf("T%04d", i)
	}
	for i := range 16 {
		e.broker(fmt.Sprintf("broker-%d", i), 0, fmt.Sprintf("10.0.1.%d:10911", i), topics...)
	}
	for _, path := range []string{"topics", "topics?after=T4700", "topics/T4999", "brokers", "routes?match=T*"} {
		b.Run(path, func(b *testing.B) {
			r := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "http://127.0.0.1:8876/api/v1/"+path, nil)
			w := &nowhere{header: http.Header{}}
			b.ReportAllocs()
			for b.Loop() {
				clear(w.header)
				e.h.ServeHTTP(w, r)
			}
			if w.status != http.StatusOK {
				b.Fatalf("status %d", w.status)
			}
		})
	}
}
