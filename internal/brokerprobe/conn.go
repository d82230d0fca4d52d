package brokerprobe

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"fingerpost/internal/clientcert"
	"fingerpost/internal/input/addrlist"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	// GetMaxOffset is the request that serves as a probe. Brokers serve it from memory and do not log it.
	// Name servers do not support it.
	GetMaxOffset wire.RequestCode = 30
	// queryConsumerOffset is the request that confirms silence. It is as cheap, but does not wait for the
	// broker's admin threads, which a tool may keep busy.
	queryConsumerOffset wire.RequestCode = 14
	// maxResponse bounds a response in bytes. Those of brokers fit into readBuffer.
	maxResponse = 16 << 10
	readBuffer  = 512
	// maxDetail bounds the text of an error, which may quote what the other side sent.
	maxDetail = 200
)

// Fields returns the header of a probe.
func Fields() wire.Fields {
	return wire.Fields{{Name: wire.FieldTopic, Value: "TBW102"}, {Name: "queueId", Value: "0"}}
}

// The encoded probes. A connection has one at a time, so all have the same id.
var (
	request      = encode(GetMaxOffset, Fields())
	confirmation = encode(queryConsumerOffset, append(Fields(), wire.Field{Name: "consumerGroup", Value: "TOOLS_CONSUMER"}))
)

func encode(code wire.RequestCode, fields wire.Fields) []byte {
	req := wire.Request(code, fields, nil)
	req.Language = wire.Go
	out, _ := req.AppendTo(nil, wire.JSONHeader) // fails only for large commands
	return out
}

// failure is why a probe had no response.
type failure struct {
	reason string // one of registry.ProbeReasons
	detail string
	// timedOut is whether nothing came back at all, not even a refusal.
	timedOut bool
}

func newFailure(reason string, err error) *failure {
	netErr, isNetErr := errors.AsType[net.Error](err)
	timedOut := isNetErr && netErr.Timeout()
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Addr != nil {
		err = e.Err // without the addresses of the connection
	}
	detail := err.Error()
	return &failure{reason: reason, detail: strings.ToValidUTF8(detail[:min(len(detail), maxDetail)], ""), timedOut: timedOut}
}

// conn is a connection to a broker.
type conn struct {
	base    net.Conn
	w       io.Writer // base, or TLS over it
	r       *bufio.Reader
	release func() bool // undoes the closing of base when the target stops
}

// connect returns a new connection over which the broker has responded. If the broker rejects the
// probe, it is sent again with TLS, or without if TLS worked before.
func (t *target) connect(probe []byte) (*conn, *failure) {
	usesTLS := t.usesTLS.Load()
	c, failed := t.open(probe, usesTLS)
	if failed == nil || failed.reason != registry.ProbeRejected {
		return c, failed
	}
	c, second := t.open(probe, !usesTLS)
	if second != nil {
		// The error of TLS says more, such as that a certificate is required.
		if !usesTLS {
			failed.detail = second.detail
		}
		return nil, failed
	}
	t.usesTLS.Store(!usesTLS)
	return c, nil
}

// open connects and sends the first probe. If the broker rejects a client certificate, it tries once without.
func (t *target) open(probe []byte, withTLS bool) (*conn, *failure) {
	if !withTLS {
		return t.openWith(probe, nil)
	}
	var offer clientcert.Offer
	config := t.prober.TLS()
	c, failed := t.openWith(probe, offer.Watch(config))
	if failed == nil || failed.reason != registry.ProbeRejected || !offer.Made() {
		return c, failed
	}
	c, second := t.openWith(probe, clientcert.Without(config))
	if second != nil && second.reason == registry.ProbeRejected {
		return nil, failed // it says what is wrong with the certificate
	}
	return c, second
}

// openWith is one attempt of open. config is nil for plain TCP.
func (t *target) openWith(probe []byte, config *tls.Config) (*conn, *failure) {
	base, failed := t.prober.dialBroker(t.ctx, t.member)
	if failed != nil {
		return nil, failed
	}
	stream := base
	if config != nil {
		stream = tls.Client(base, config)
	}
	c := &conn{base: base, w: stream, r: bufio.NewReaderSize(stream, readBuffer)}
	c.release = context.AfterFunc(t.ctx, func() { _ = base.Close() })
	if failed := c.probe(probe, t.prober.Timeout); failed != nil {
		return nil, failed
	}
	return c, nil
}

// close closes the connection, which may be nil.
func (c *conn) close() {
	if c != nil {
		c.release()
		_ = c.base.Close()
	}
}

// probe sends a probe and waits for the response. After a failure the connection is closed.
func (c *conn) probe(probe []byte, timeout time.Duration) *failure {
	err := c.base.SetDeadline(time.Now().Add(timeout))
	if err == nil {
		_, err = c.w.Write(probe)
	}
	if err == nil {
		err = readResponse(c.r)
	}
	if err == nil {
		return nil
	}
	c.close()
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return &failure{reason: registry.ProbeNoResponse, timedOut: true}
	case errors.Is(err, io.EOF):
		return &failure{reason: registry.ProbeRejected, detail: "connection closed"}
	default:
		return newFailure(registry.ProbeRejected, err)
	}
}

// readResponse reads a response with any code: a denial shows too that the broker is alive.
func readResponse(r io.Reader) error {
	frame, err := wire.ReadFrame(r, maxResponse)
	if err != nil {
		return err
	}
	var resp wire.Command
	if err := resp.Decode(frame); err != nil {
		return err
	}
	if !resp.IsResponse() {
		return errors.New("a request came instead of a response")
	}
	return nil
}

// dialBroker connects to the registered address of a member. Anybody may register any address, so a name
// is resolved here, and only an IP address that has been checked is dialled.
func (p *prober) dialBroker(ctx context.Context, l *registry.Live) (net.Conn, *failure) {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	host, port, err := addrlist.Parse(l.Addr)
	if err != nil {
		return nil, newFailure(registry.ProbeNoConnection, err)
	}
	ips, err := p.lookUp(ctx, host)
	if err != nil {
		return nil, newFailure(registry.ProbeNoConnection, err)
	}
	failed := &failure{reason: registry.ProbeNotAllowed, detail: "registered from " + l.From.String()}
	for _, ip := range ips {
		if !p.mayConnect(ip, l.From) {
			continue
		}
		c, err := p.Dial(ctx, "tcp", netip.AddrPortFrom(ip.Unmap(), port).String())
		if err == nil {
			return c, nil
		}
		failed = newFailure(registry.ProbeNoConnection, err)
	}
	return nil, failed
}

func (p *prober) lookUp(ctx context.Context, host string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip}, nil
	}
	return p.resolve(ctx, "ip", host)
}

// mayConnect reports whether a broker that registered from one address may be probed at another.
func (p *prober) mayConnect(ip, from netip.Addr) bool {
	ip = ip.Unmap().WithZone("")
	if ip.IsUnspecified() { // it stands for this machine
		return false
	}
	return ip == from.Unmap().WithZone("") || slices.ContainsFunc(p.Allowed, func(n netip.Prefix) bool { return n.Contains(ip) })
}
