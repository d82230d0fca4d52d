package reach

import (
	"context"
	"net"
	"strconv"
	"strings"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// getBrokerRuntimeInfo reads a broker's statistics. Name servers do not support it.
const getBrokerRuntimeInfo wire.RequestCode = 28

// vipOffset is how far a broker's VIP port is below its main port.
const vipOffset = 2

// endpoint splits the address as RocketMQ does: the port follows the last colon, so an IPv6 address
// may lack brackets.
func (b Broker) endpoint() (host string, port int, ok bool) {
	colon := strings.LastIndexByte(b.Addr, ':')
	if colon < 0 {
		return "", 0, false
	}
	host = strings.Trim(b.Addr[:colon], "[]")
	number, err := strconv.ParseUint(b.Addr[colon+1:], 10, 16)
	return host, int(number), err == nil && number > 0 && host != ""
}

// DialAddr returns the address in standard form, or "" if it is invalid.
func (b Broker) DialAddr() string { return b.addrBelow(0) }

// VIPAddr returns the address of the VIP port, or "" if there can be none.
func (b Broker) VIPAddr() string { return b.addrBelow(vipOffset) }

func (b Broker) addrBelow(offset int) string {
	host, port, ok := b.endpoint()
	if !ok || port <= offset {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(port-offset))
}

func (b *Broker) probe(ctx context.Context, o nsclient.Options) {
	if b.DialAddr() == "" {
		b.Result = BadAddress
		return
	}
	b.Outcome = askBroker(ctx, b.DialAddr(), o)
	if b.Result == OK && b.VIPAddr() != "" {
		b.VIP = askBroker(ctx, b.VIPAddr(), o).Result
	}
}

// askBroker sends a request, because a port forwarder accepts connections even if nothing is
// behind it.
func askBroker(ctx context.Context, addr string, o nsclient.Options) Outcome {
	client, err := nsclient.Dial(ctx, addr, o)
	if err != nil {
		return failure(dialResult(err), err)
	}
	defer client.Close()
	_, err = client.Call(ctx, getBrokerRuntimeInfo, nil, nil)
	switch {
	case err == nil:
		return Outcome{Result: OK}
	case !nsclient.Refused(err):
		return failure(requestResult(err, NotBroker), err)
	case nsclient.Is(err, wire.RequestCodeNotSupported):
		return failure(NotBroker, err)
	}
	// A broker with ACL rejects the unsigned request, but so may a name server.
	if kindOf(ctx, client) != "" {
		return failure(NotBroker, err)
	}
	return Outcome{Result: OK, Detail: err.Error()}
}
