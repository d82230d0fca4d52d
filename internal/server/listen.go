package server

import (
	"context"
	"fmt"
	"net"

	"fingerpost/internal/nsclient"
)

// Network is where a node listens, and where it connects to peers and brokers.
type Network struct {
	Listen func(ctx context.Context, network, addr string) (net.Listener, error)
	Dial   func(ctx context.Context, network, addr string) (net.Conn, error)
	// Names expands the DNS names in lists of name servers. If it is nil, each name is one node.
	Names *nsclient.Names
}

func systemNetwork() Network {
	return Network{Listen: new(net.ListenConfig).Listen, Dial: new(net.Dialer).DialContext, Names: nsclient.NewNames(nil)}
}

// listen opens a TCP port. An error names the setting of the address.
func (n *node) listen(addr, setting string) (net.Listener, error) {
	ln, err := n.network.Listen(n.ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("%w: set %s", err, setting)
	}
	return ln, nil
}

// boundAddr returns the address of a setting with the listener's real port.
func boundAddr(configuredAddr string, ln net.Listener) string {
	host, _, _ := net.SplitHostPort(configuredAddr)
	_, port, _ := net.SplitHostPort(ln.Addr().String())
	return net.JoinHostPort(host, port)
}
