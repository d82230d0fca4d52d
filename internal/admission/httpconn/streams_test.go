package httpconn

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
)

func openStreams(p *Pool, addr string, n int) *visit {
	v := connect(p, addr)
	v.updateStreams(func(s *streamCounts) { *s = streamCounts{unhandled: n, limit: 256} })
	return v
}

func TestStreamsAreCharged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{MaxConns: 100, MaxAnonymousMemory: 140 * streamMemory}
		all := []*visit{
			openStreams(p, "10.0.0.1", 1),
			openStreams(p, "10.0.0.2", 128),
			openStreams(p, "10.0.0.1", 17),
		}
		if got := closed(all); got != "1" {
			t.Errorf("closed %q, want the connection with most streams", got)
		}
		MarkTrusted(Context(t.Context(), all[2].conn))
		if p.charged != all[0].charged {
			t.Errorf("%+v is charged, want only the anonymous connection's %+v", p.charged, all[0].charged)
		}
	})
}

func TestEndedStreamsDoNotAddUp(t *testing.T) {
	v := openStreams(&Pool{MaxConns: 10}, "10.0.0.1", 10_000)
	if got := v.streams.count(); got != v.streams.limit {
		t.Errorf("%d streams on a busy connection, want %d", got, v.streams.limit)
	}
	ForgetEndedStreams(&http2Conn{pooled: v.conn}, http.StateIdle)
	if got := v.pool.charged.memory; got != connMemory {
		t.Errorf("%d bytes for an idle connection, want %d", got, connMemory)
	}
}

func TestStreamCountsUntilItIsSent(t *testing.T) {
	v := openStreams(&Pool{MaxConns: 10}, "10.0.0.1", 1)
	r := httptest.NewRequestWithContext(Context(t.Context(), v.conn), http.MethodGet, "/", nil)
	r.ProtoMajor = 2
	w, during := httptest.NewRecorder(), 0
	CountStreams(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { during = v.streams.count() })).ServeHTTP(w, r)
	if during != 1 || v.streams.count() != 0 || !w.Flushed {
		t.Errorf("%d streams during the request, %d after it; flushed: %t", during, v.streams.count(), w.Flushed)
	}
}
