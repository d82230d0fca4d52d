package remoting

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/admission/share"
	"fingerpost/remoting/wire"
)

// makePlace closes the connection that is needed least, and reports whether there is one. Those of
// live brokers always stay. s.mu must be held.
func (s *Server) makePlace() bool {
	s.Stats.Rejected.Add(1)
	c, ok := share.Weakest(s.replaceable)
	if ok {
		s.forget(c)
		c.replaced.Store(true)
		c.base.Close()
		if c.cancel != nil {
			c.cancel()
		}
	}
	return ok
}

// replaceable yields the connections that can be closed for others, in random order. Those from the
// listed addresses of brokers have a higher rank. Without a list, anybody may claim to be one.
func (s *Server) replaceable(yield func(*conn, share.Use) bool) {
	for c := range s.conns {
		rank := 0
		if c.port == mainPort && s.Access.namesBroker(c.addr) {
			rank = 1
		}
		if c.rank(Clients) != RankLive && !yield(c, share.Use{Addr: c.addr, Rank: rank, Active: c.lastUsed.Load()}) {
			return
		}
	}
}

// Open returns the number of connections.
func (s *Server) Open() int {
	s.init()
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns)
}

// Connections returns the open connections, oldest first.
func (s *Server) Connections() []api.Connection {
	s.init()
	s.mu.Lock()
	cs := slices.SortedFunc(maps.Keys(s.conns), func(a, b *conn) int { return cmp.Compare(a.id, b.id) })
	s.mu.Unlock()
	out := make([]api.Connection, len(cs))
	for i, c := range cs {
		out[i] = c.describe()
	}
	return out
}

func (c *conn) describe() api.Connection {
	d := api.Connection{
		ID: fmt.Sprint("c", c.id), RemoteAddress: *c.remoteAddr.Load(), TLS: c.encrypted.Load(), Kind: c.kind(), FirstSeenAt: api.TimeOf(c.since),
		LastSeenAt: api.TimeOf(time.UnixMilli(c.lastUsed.Load())), Requests: c.requests.Load(), Brokers: []string{},
	}
	if d.Requests == 0 {
		return d
	}
	if c.isBroker() {
		for _, m := range c.srv.Registry.Held(c) {
			d.Brokers = append(d.Brokers, fmt.Sprintf("%s/%d", m.Name, m.ID))
		}
	}
	d.Language = wire.Language(c.language.Load()).String()
	d.Version = wire.Version(c.version.Load()).String()
	code := c.lastCode.Load()
	d.LastCode, d.LastName = int(code), requests[rowOf(code)].name
	return d
}

// maxLogged is the maximum length in bytes of a peer's text in the log.
const maxLogged = 256

// warn logs an error of the peer. The log limits repeated lines.
func (c *conn) warn(msg string, args ...any) {
	for i, a := range args {
		if err, ok := a.(error); ok {
			a = err.Error()
		}
		if s, ok := a.(string); ok && len(s) > maxLogged { // names may have a megabyte
			args[i] = strings.ToValidUTF8(s[:maxLogged], "") + "…"
		}
	}
	c.srv.Log.Warn(msg, append([]any{"peer", c.peer}, args...)...) //nolint:sloglint // always called with a constant
}
