package httpconn

import (
	"net/http"

	"fingerpost/internal/admission/share"
)

// streamsPerPlace is how many requests an HTTP/2 connection without a credential may have in progress for each place
// that it takes. Many streams on few connections therefore get no more memory than few streams on many.
const streamsPerPlace = 16

// maxExtraStreams is how many requests without a credential one address may have beyond the first place of each
// connection. It leaves room for all long polls that the address may have.
const maxExtraStreams = 2048

// CountStreams is middleware that admits HTTP/2 requests without a credential, and tells the pool when they end.
func CountStreams(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, ok := r.Context().Value(key{}).(*conn)
		if r.ProtoMajor < 2 || !ok || c.known.Load() {
			next.ServeHTTP(w, r)
			return
		}
		if !c.pool.beginStream(c) {
			panic(http.ErrAbortHandler) // resets the stream, whereas a response would wait for the client
		}
		defer c.pool.endStream(c)
		next.ServeHTTP(w, r)
		// Otherwise net/http would wait for a client that reads nothing when the stream is no longer counted.
		w.(http.Flusher).Flush()
	})
}

// extraPlaces returns how many places the connection takes besides its own.
func (c *conn) extraPlaces() int { return max(c.streams-1, 0) / streamsPerPlace }

// announceStream counts a stream from its first frame. A stream that never reaches the handler counts until its
// connection ends. If the others take too many places, one of them is closed.
func (p *Pool) announceStream(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, open := p.others[c]; !open {
		return
	}
	p.setStreams(c, c.streams+1)
	if p.freeForOthers() < 0 {
		weakest := p.weakest(func(*conn) int { return 1 })
		p.dismiss(weakest)
		go func() { _ = weakest.Conn.Close() }()
	}
}

// beginStream admits an announced stream to the handler, unless its address has too many.
func (p *Pool) beginStream(c *conn) (admitted bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, open := p.others[c]; !open {
		return c.known.Load()
	}
	if p.extraPlacesOf[share.AddressKey(c.addr)] > maxExtraStreams/streamsPerPlace {
		p.setStreams(c, c.streams-1)
		return false
	}
	return true
}

func (p *Pool) endStream(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, open := p.others[c]; open {
		p.setStreams(c, c.streams-1)
	}
}

// setStreams sets the number of a connection's requests, and updates the pool's sums.
func (p *Pool) setStreams(c *conn, streams int) {
	before := c.extraPlaces()
	c.streams = streams
	added := c.extraPlaces() - before
	if added == 0 {
		return
	}
	addr := share.AddressKey(c.addr)
	p.extraPlaces += added
	p.extraPlacesOf[addr] += added
	if p.extraPlacesOf[addr] == 0 {
		delete(p.extraPlacesOf, addr)
	}
}
