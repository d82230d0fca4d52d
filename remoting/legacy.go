package remoting

import (
	"net/netip"

	"fingerpost/remoting/wire"
)

// Guard decides about requests by more than their address. Its methods may be called concurrently.
type Guard interface {
	// Screen reports whether some, and whether all, requests with this code are served at an address.
	Screen(code wire.RequestCode, addr netip.Addr) (some, all bool)
	// Check returns the remark with which a request is refused, or "". It logs and counts refusals itself.
	Check(req *wire.Command, addr netip.Addr, peer string) (refusal string)
}

// guardsLookups reports whether the lookups from an address must pass the guard or a list.
func (a *Access) guardsLookups(addr netip.Addr) bool {
	if a.Guard == nil {
		return !a.lists(Clients, addr)
	}
	_, all := a.Guard.Screen(wire.GetRouteInfoByTopic, addr)
	return !all
}

// passesGuard reports whether the guard allows the current request. If not, a is the response.
func (c *conn) passesGuard(r *request, a *answer) bool {
	if refusal := c.srv.Access.Guard.Check(&c.cmd, c.addr, c.peer); refusal != "" {
		a.refuse(wire.NoPermission, refusal)
		return false
	}
	if r.from == Brokers { // a signature gives it the rank that its address could not
		c.sender.Store(uint32(Brokers))
	}
	return true
}

// countAddress counts a connection for [Limits.PerAddress], unless its address has too many. s.mu must be held.
func (s *Server) countAddress(c *conn) bool {
	if s.Limits.PerAddress == 0 {
		return true
	}
	if s.perAddress[c.addr] >= s.Limits.PerAddress {
		return false
	}
	s.perAddress[c.addr]++
	c.counted = true
	return true
}

// uncountAddress undoes countAddress. s.mu must be held.
func (s *Server) uncountAddress(c *conn) {
	if !c.counted {
		return
	}
	c.counted = false
	if s.perAddress[c.addr]--; s.perAddress[c.addr] == 0 {
		delete(s.perAddress, c.addr)
	}
}

// setAddress gives a connection its peer's address and applies [Limits.PerAddress].
func (c *conn) setAddress(addr netip.Addr) error {
	s := c.srv
	s.mu.Lock()
	c.addr = addr
	ok := s.countAddress(c)
	s.mu.Unlock()
	if ok {
		return nil
	}
	s.Stats.Rejected.Add(1)
	c.warn("connection refused: its address has too many", "max", s.Limits.PerAddress, "limited_by", "remoting.maxConnectionsPerAddress")
	return errLogged
}
