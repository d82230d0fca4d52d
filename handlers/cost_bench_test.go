//go:build unix

package handlers

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"fingerpost/registry"
)

// These benchmarks have no sockets. They report CPU time, which depends less on the load of the machine than ns/op.

// BenchmarkReads measures repeated reads with 2,000 and 20,000 topics on each of eight brokers.
func BenchmarkReads(b *testing.B) {
	found := []string{
		"topics/order-events-00001/route", "topics/order-events-00001", "topics/order-events-00001/route/explain",
		"topics", "topics?after=order-events-01000", "topics?match=*-0000*", "topics?cluster=DefaultCluster", "topics?writable=false",
		"routes?topic=order-events-00001", "routes?match=order*", "topics?match=order-events-0000*",
		"cluster-info", "clusters", "clusters/DefaultCluster", "brokers", "brokers/broker-0", "brokers/broker-0/members/0",
		"kv", "kv/app", "kv/app/key", "events", "overview", "timeline", "peers", "connections", "config", "version", "whoami",
	}
	missing := []string{
		"topics/order-events-99999/route", "topics/order-evens-00001/route", "topics/Other", "brokers/broker-9", "clusters/Other", "kv/app/other",
	}
	for _, size := range []int{2000, 20_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			e := newEnv(b, withoutLog)
			for i := range 8 {
				e.broker(fmt.Sprint("broker-", i), 0, fmt.Sprint("127.0.0.1:", i+1), similarTopics(size)...)
			}
			e.reg.PutKV("app", "key", "value", registry.KVCondition{}, registry.Cause{})
			for _, path := range found {
				r := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "http://localhost"+v1+"/"+path, nil)
				b.Run("200/"+path, func(b *testing.B) { e.measure(b, r, http.StatusOK, "") })
				r.Header.Set("If-None-Match", "*")
				b.Run("304/"+path, func(b *testing.B) { e.measure(b, r, http.StatusNotModified, "") })
			}
			for _, path := range missing {
				r := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "http://localhost"+v1+"/"+path, nil)
				b.Run("404/"+path, func(b *testing.B) { e.measure(b, r, http.StatusNotFound, "") })
			}
		})
	}
}

// BenchmarkRegistrar measures the requests of a token with topic patterns, by the number of its topics.
func BenchmarkRegistrar(b *testing.B) {
	for _, size := range []int{1, 2000, 20_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			const queues = `":{"readQueueNums":4,"writeQueueNums":4}`
			body := `{"clusterName":"C","brokerAddr":"127.0.0.1:1","topicConfigTable":{"` +
				strings.Join(similarTopics(size), queues+`,"`) + queues + `}}`
			e, team := newEnv(b, withTokens("team registrar * order-*"), withoutLog), sendingToken(tokenOf("team"))
			e.direct(http.MethodPut, memberPath, strings.NewReader(body), team).wantStatus(b, http.StatusCreated)
			put := httptest.NewRequestWithContext(b.Context(), http.MethodPut, "http://localhost"+memberPath, nil)
			beat := httptest.NewRequestWithContext(b.Context(), http.MethodPost, "http://localhost"+memberPath+"/heartbeat", nil)
			put.Header.Set("Content-Type", "application/json")
			team(put)
			team(beat)
			b.Run("unchanged", func(b *testing.B) { e.measure(b, put, http.StatusOK, body) })
			b.Run("changed", func(b *testing.B) { e.measure(b, put, http.StatusOK, body, strings.Replace(body, ":4", ":8", 1)) })
			b.Run("heartbeat", func(b *testing.B) { e.measure(b, beat, http.StatusOK, "") })
		})
	}
}

// measure repeats a request with each of the bodies in turn.
func (e *env) measure(b *testing.B, r *http.Request, status int, bodies ...string) {
	w, reader := &discardWriter{header: http.Header{}}, new(strings.Reader)
	body := io.NopCloser(reader)
	serve := func(i int) {
		clear(w.header)
		reader.Reset(bodies[i%len(bodies)])
		r.Body, r.ContentLength = body, reader.Size()
		e.h.ServeHTTP(w, r)
		if w.status != status {
			b.Fatalf("status %d, want %d", w.status, status)
		}
	}
	serve(0) // fills caches
	runtime.GC()
	b.ReportAllocs()
	before := cpuNanos(b)
	for i := 1; b.Loop(); i++ {
		serve(i)
	}
	b.ReportMetric(float64(cpuNanos(b)-before)/float64(b.N), "cpu-ns/op")
}

func cpuNanos(b *testing.B) int64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return usage.Utime.Nano() + usage.Stime.Nano()
}
