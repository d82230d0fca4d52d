package httpconn

import (
	"crypto/tls"
	"encoding/binary"
	"net"
)

const (
	clientPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	headersFrame  = 0x1
)

// AnnounceStreams wraps an HTTP/2 connection of a [Pool], so that a caller without a credential is charged for each
// stream. The connection's handler must be wrapped in [CountStreams].
//
// Middleware alone is not enough: the HTTP/2 server itself responds to invalid or oversized headers, and such a stream
// holds memory until the client reads the response.
func AnnounceStreams(secured *tls.Conn) net.Conn {
	return &http2Conn{Conn: secured, place: secured.NetConn().(*conn), frames: newFrameScanner()}
}

// http2Conn tells the pool about each stream that the client opens.
type http2Conn struct {
	*tls.Conn
	place  *conn
	frames frameScanner
}

// Read fails once the connection has lost its place, although TLS may have buffered more requests.
func (c *http2Conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.place.known.Load() {
		return n, err
	}
	for range c.frames.newStreams(b[:n]) {
		c.place.pool.announceStream(c.place)
	}
	if dismissed := c.place.ctx.Err(); dismissed != nil {
		return 0, dismissed
	}
	return n, err
}

// frameScanner finds the frame headers (RFC 9113, section 4.1) in the bytes from a client.
type frameScanner struct {
	skip   int // bytes before the next header
	header [9]byte
	filled int // bytes of the header that have arrived
}

func newFrameScanner() frameScanner { return frameScanner{skip: len(clientPreface)} }

// newStreams returns how many streams the next bytes open.
func (s *frameScanner) newStreams(b []byte) (opened int) {
	for len(b) > s.skip {
		b, s.skip = b[s.skip:], 0
		n := copy(s.header[s.filled:], b)
		b = b[n:]
		s.filled += n
		if s.filled < len(s.header) {
			break
		}
		length := binary.BigEndian.Uint32(s.header[:4]) >> 8
		frameType := s.header[3]
		// Trailers count too. Stream IDs cannot tell them apart, because the server ignores the ID of a malformed frame.
		if frameType == headersFrame {
			opened++
		}
		s.skip, s.filled = int(length), 0
	}
	s.skip -= len(b)
	return opened
}
