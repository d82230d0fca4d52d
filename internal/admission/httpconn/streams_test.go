package httpconn

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
)

func openStreams(p *Pool, addr string, n int) *visit {
	v := connect(p, addr)
	for range n {
		p.announceStream(v.conn)
		p.beginStream(v.conn)
	}
	return v
}

func TestStreamsTakePlaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{MaxConns: 100, MaxAnonymousConns: 10}
		all := []*visit{
			openStreams(p, "10.0.0.1", 1),
			openStreams(p, "10.0.0.2", 8*streamsPerPlace),
			openStreams(p, "10.0.0.1", streamsPerPlace+1),
		}
		if got := closed(all); got != "1" {
			t.Errorf("closed %q, want the connection with most streams", got)
		}
		MarkTrusted(Context(t.Context(), all[2].conn))
		if p.extraPlaces != 0 || len(p.extraPlacesOf) != 0 {
			t.Errorf("%d places are still taken: %v", p.extraPlaces, p.extraPlacesOf)
		}
	})
}

func TestStreamsOfOneAddress(t *testing.T) {
	p := &Pool{MaxConns: 1000}
	openStreams(p, "10.0.0.1", maxExtraStreams+streamsPerPlace)
	for addr, want := range map[string]int{"10.0.0.1": streamsPerPlace, "10.0.0.2": 200} {
		if got := openStreams(p, addr, 200).streams; got != want {
			t.Errorf("%s got %d streams, want %d", addr, got, want)
		}
	}
}

func TestStreamCountsUntilItIsSent(t *testing.T) {
	v := connect(&Pool{MaxConns: 10}, "10.0.0.1")
	r := httptest.NewRequestWithContext(Context(t.Context(), v.conn), http.MethodGet, "/", nil)
	r.ProtoMajor = 2
	v.pool.announceStream(v.conn)
	w, during := httptest.NewRecorder(), 0
	CountStreams(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { during = v.streams })).ServeHTTP(w, r)
	if during != 1 || v.streams != 0 || !w.Flushed {
		t.Errorf("%d streams during the request, %d after it; flushed: %t", during, v.streams, w.Flushed)
	}
}
