package remoting

import "fingerpost/remoting/wire"

// Paths serves frames on either path of a connection without a socket. A response is valid until
// the next call.
type Paths struct{ c *conn }

// NewPaths returns the paths of a client's connection after its first request.
func NewPaths(s *Server, advertised, overloaded bool) Paths {
	s.init()
	c := &conn{srv: s, out: &buffer{}, hasLanguageAndVersion: true, shouldRefuseClients: overloaded}
	if advertised {
		c.port = advertisePort
	}
	return Paths{c: c}
}

// Fast returns the response of the fast path, and whether it took the request.
func (p Paths) Fast(f wire.Frame) ([]byte, bool) {
	p.c.out.data = p.c.out.data[:0]
	ok := p.c.tryFastLookup(f)
	return p.c.out.data, ok
}

// General returns the response of the general path.
func (p Paths) General(f wire.Frame) ([]byte, error) {
	p.c.out.data = p.c.out.data[:0]
	err := p.c.serveRequest(f)
	return p.c.out.data, err
}
