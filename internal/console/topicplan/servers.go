package topicplan

import (
	"errors"
	"slices"

	"fingerpost/remoting/wire"
)

// checkServers sets p.Servers, and returns the name servers that are not known to belong to another
// environment. Even a forced change leaves the name servers of another environment alone, because
// their brokers were never asked.
func (p *Plan) checkServers(all []*Server) (own []*Server) {
	// Brokers register with all name servers, so any one of them can show a wipe or an order configuration.
	unread := Risk
	if slices.ContainsFunc(all, func(s *Server) bool { return s.Err == nil }) {
		unread = Warning
	}

	for _, s := range all {
		if s.Err != nil {
			p.report(unread, "route-unknown", "",
				"Name server {addr} cannot be read, so its route of the topic is not checked.", "addr", s.Addr)
		}
		if p.checkAddresses(s) {
			p.Servers, own = append(p.Servers, s), append(own, s)
			continue
		}
		err := errors.New(p.Language.Text("left alone, because it has the broker at another address"))
		p.Servers = append(p.Servers, &Server{Addr: s.Addr, Err: err})
	}
	return own
}

// checkAddresses reports whether a name server agrees with the addresses of the steps' brokers. It adds a finding for
// each broker that the name server lists only at other addresses.
func (p *Plan) checkAddresses(server *Server) bool {
	same := true
	for _, s := range p.Steps {
		i := slices.IndexFunc(server.Brokers, func(b wire.BrokerData) bool { return b.Name == s.Broker.Name })
		if s.Err != nil || i < 0 {
			continue
		}

		members := server.Brokers[i].Addrs
		isPlanned := func(m wire.BrokerAddr) bool { return m.Addr == s.Broker.Addr }
		if len(members) > 0 && !slices.ContainsFunc(members, isPlanned) {
			same = false
			p.report(Risk, "address-differs", s.Broker.Name,
				"Name server {server} has this broker at {other}, not at {addr}. If that name server was just restarted or drained, retry when the master has registered there. Otherwise it may belong to another environment, which needs its own console. A forced change leaves that name server alone.",
				"server", server.Addr, "other", members[0].Addr, "addr", s.Broker.Addr)
		}
	}
	return same
}
