package httpconn

import (
	"context"
	"crypto"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/admission/share"
	"fingerpost/internal/testing/testcert"
	"fingerpost/internal/testing/testenv"
)

// peer is the connection of a client, which can always send and receive.
type peer struct {
	net.Conn
	addr   string
	closed bool
}

func (p *peer) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(p.addr), 1))
}
func (p *peer) Read(b []byte) (int, error)       { return len(b), nil }
func (p *peer) Write(b []byte) (int, error)      { return len(b), nil }
func (p *peer) SetWriteDeadline(time.Time) error { return nil }

func (p *peer) Close() error {
	p.closed = true
	return nil
}

// visit is a connection in the pool with its client.
type visit struct {
	*conn
	*peer
}

func connect(p *Pool, addr string) *visit {
	c := &peer{addr: addr}
	return &visit{conn: p.add(c), peer: c}
}

// closed lists the visits that were closed.
func closed(all []*visit) string {
	synctest.Wait()
	var out []string
	for i, v := range all {
		if v.closed {
			out = append(out, fmt.Sprint(i))
		}
	}
	return strings.Join(out, " ")
}

func TestWhoIsSilentLongestIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{MaxConns: 8}
		var all []*visit
		come := func(n int, addr string) {
			for range n {
				all = append(all, connect(p, addr))
				time.Sleep(time.Second)
			}
		}
		come(3, "192.0.2.1") // 0 to 2
		come(5, "192.0.2.2") // 3 to 7
		_, _ = all[0].conn.Read(make([]byte, 10))
		come(1, "192.0.2.3")
		if got := closed(all); got != "3" {
			t.Errorf("closed %s, want one of the address with the most connections", got)
		}
		come(2, "192.0.2.4")
		if got := closed(all); got != "1 3 4" {
			t.Errorf("closed %s, want those that were silent longest", got)
		}
		// Those with a credential keep their connection.
		ctx := Context(context.Background(), all[5].conn)
		MarkTrusted(ctx)
		MarkTrusted(ctx)
		come(9, "192.0.2.5")
		if trusted, anonymous, n := p.Counts(); all[5].closed || trusted != 1 || anonymous != 7 || n != 12 {
			t.Errorf("closed %s; %d trusted, %d anonymous, %d closed", closed(all), trusted, anonymous, n)
		}
		for _, v := range all {
			_ = v.conn.Close()
			_ = v.conn.Close()
			MarkTrusted(Context(context.Background(), v.conn))
		}
		if trusted, anonymous, _ := p.Counts(); trusted != 0 || anonymous != 0 {
			t.Errorf("%d trusted and %d anonymous are left", trusted, anonymous)
		}
	})
}

// A burst of new connections waits instead of closing those that are being served.
func TestBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{MaxConns: 10}
		began := time.Now()
		for range 100 {
			v := connect(p, "192.0.2.1")
			time.AfterFunc(gracePeriod/2, func() {
				_ = v.conn.Close()
			})
		}
		if _, _, n := p.Counts(); n > 0 {
			t.Errorf("%d were closed while they were served", n)
		}
		if d := time.Since(began); d > 10*gracePeriod {
			t.Errorf("it took %v", d)
		}
	})
}

// Two addresses that connect again and again do not delay the next connection.
func TestFloodOfTwoAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Pool{MaxConns: 1000}
		for i := range 2000 {
			connect(p, fmt.Sprint("192.0.2.", i%2))
			time.Sleep(gracePeriod / 500)
		}
		began := time.Now()
		for range 100 {
			connect(p, "192.0.2.9")
		}
		if d := time.Since(began); d > gracePeriod {
			t.Errorf("100 connections waited %v", d)
		}
	})
}

// What anonymous connections have sent without an answer is bounded; whoever sent most is closed.
func TestLongRequests(t *testing.T) { synctest.Test(t, testLongRequests) }

func testLongRequests(t *testing.T) {
	p := &Pool{MaxConns: 1000}
	long, answered, short, trusted := connect(p, "192.0.2.1"), connect(p, "192.0.2.1"), connect(p, "192.0.2.1"), connect(p, "192.0.2.1")
	MarkTrusted(Context(context.Background(), trusted.conn))
	send := func(v *visit, n int) { _, _ = v.conn.Read(make([]byte, n)) }
	send(trusted, 100*minExcessLimit)
	send(answered, minExcessLimit)
	_, _ = answered.conn.Write([]byte("ok"))
	send(short, usualRequestBytes)
	send(short, minExcessLimit/4)
	send(long, minExcessLimit/2)
	if got := closed([]*visit{long, answered, short, trusted}); got != "" {
		t.Errorf("closed %s before the limit", got)
	}
	send(answered, usualRequestBytes*2+minExcessLimit/4+1)
	if got := closed([]*visit{long, answered, short, trusted}); got != "0" {
		t.Errorf("closed %s, want the longest", got)
	}
}

// Each write has a deadline, whatever was set before.
func TestWritesHaveADeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, client := net.Pipe()
		defer client.Close()
		p := &Pool{MaxConns: 2}
		c := p.add(server)
		defer c.Close()
		go func() { _, _ = client.Read(make([]byte, 5)) }()
		if _, err := c.Write(make([]byte, 5)); err != nil {
			t.Fatal(err)
		}
		for _, change := range []func(){func() { time.Sleep(WriteTimeout / 2) }, func() { _ = c.SetWriteDeadline(time.Time{}) }, func() { _ = c.SetDeadline(time.Time{}) }} {
			change()
			began := time.Now()
			if _, err := c.Write(make([]byte, 5)); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("got %v", err)
			}
			if d := time.Since(began); d < WriteTimeout || d > WriteTimeout+time.Second {
				t.Errorf("after %v", d)
			}
		}
		began := time.Now()
		_ = c.SetWriteDeadline(time.Unix(1, 0))
		if _, err := c.Write(make([]byte, 5)); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) > 0 {
			t.Errorf("after the end: %v after %v", err, time.Since(began))
		}
	})
}

func TestProxiesAreTrusted(t *testing.T) {
	p := &Pool{MaxConns: 2, Proxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}
	for range 2 {
		connect(p, "10.1.2.3")
	}
	if trusted, anonymous, _ := p.Counts(); trusted != 1 || anonymous != 1 {
		t.Errorf("%d trusted, %d anonymous", trusted, anonymous)
	}
}

type broken struct{ net.Listener }

func (broken) Accept() (net.Conn, error) { return nil, errors.New("no more files") }

func TestErrorsOfAccept(t *testing.T) {
	if c, err := new(Pool).Listen(broken{}).Accept(); c != nil || err == nil {
		t.Errorf("got %v, %v", c, err)
	}
}

// Callers without a credential on the same machine get a large response about as fast as without the pool.
func TestLargeResponse(t *testing.T) {
	testenv.RequireLinux(t, "depends on how Linux sizes socket buffers")
	var pool Pool
	pool.MaxConns = 10
	fastest := func(wrap func(net.Listener) net.Listener) (best time.Duration) {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		ln = wrap(ln)
		defer ln.Close()
		for range 5 {
			began := time.Now()
			c, err := net.Dial("tcp", ln.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				if c, err := ln.Accept(); err == nil {
					_, _ = c.Write(make([]byte, 10<<20))
					_ = c.Close()
				}
			}()
			n, err := io.Copy(io.Discard, c)
			c.Close()
			if took := time.Since(began); best == 0 || took < best {
				best = took
			}
			if err != nil || n != 10<<20 {
				t.Fatalf("%d bytes, %v", n, err)
			}
		}
		return best
	}
	plain, ours := fastest(func(ln net.Listener) net.Listener { return ln }), fastest(pool.Listen)
	if ours > 20*plain { // with half the buffer it is a hundred times slower
		t.Errorf("it took %s, without the pool %s", ours, plain)
	}
}

// The system keeps little of what a client does not read.
func TestLittleIsSentAhead(t *testing.T) {
	testenv.RequireLinux(t, "depends on how Linux sizes socket buffers")
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	client, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	_ = client.(*net.TCPConn).SetReadBuffer(4 << 10)
	c, err := (&Pool{MaxConns: 2}).Listen(ln).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	direct := c.(*conn).Conn
	_ = direct.SetWriteDeadline(time.Now().Add(100 * time.Millisecond))
	if n, err := direct.Write(make([]byte, 8<<20)); err == nil || n > 1<<20 {
		t.Errorf("%d bytes were sent, %v", n, err)
	}
}

func poolWithOneSlot(maxConns int) *Pool {
	p := &Pool{MaxConns: maxConns}
	p.init()
	p.handshakeSlots = share.NewQueue(1)
	return p
}

func TestOnlyAnonymousMemoryIsLimited(t *testing.T) {
	var logged strings.Builder
	p := &Pool{MaxConns: 30, MaxAnonymousMemory: 5 * (connMemory + maxBufferedBytes), Log: slog.New(slog.NewTextHandler(&logged, nil))}
	for i := range 20 {
		c := connect(p, "192.0.2.1").conn
		if i < 10 {
			MarkTrusted(Context(t.Context(), c))
		}
		_, _ = c.Write(make([]byte, 2*maxBufferedBytes))
	}
	if trusted, anonymous, evicted := p.Counts(); trusted != 10 || anonymous != 5 || evicted != 5 {
		t.Errorf("%d trusted, %d anonymous, %d evicted, want 10, 5, 5", trusted, anonymous, evicted)
	}
	if n := strings.Count(logged.String(), "WARN"); n != 5 {
		t.Errorf("%d warnings, want 5", n)
	}
}

// A ClientHello with a post-quantum key and a session ticket is a little longer than a usual request.
func TestLongHellosWaitTogether(t *testing.T) {
	p := &Pool{MaxConns: 2000}
	for range p.MaxConns {
		_, _ = connect(p, "192.0.2.1").conn.Read(make([]byte, 3000))
	}
	if _, _, evicted := p.Counts(); evicted > 0 {
		t.Errorf("%d were evicted, want none", evicted)
	}
}

func TestLongPollsWaitUpToTheLimit(t *testing.T) {
	const pollBytes = 6500
	p := &Pool{MaxConns: 2000, MaxLongRequestBytes: 1000 * (pollBytes - usualRequestBytes)}
	for range 1010 {
		_, _ = connect(p, "192.0.2.1").conn.Read(make([]byte, pollBytes))
	}
	if _, waiting, _ := p.Counts(); waiting != 1000 {
		t.Errorf("%d are waiting, want 1000", waiting)
	}
}

// Two addresses whose connections are all active do not keep the next one out.
func TestActiveConnectionsKeepNobodyOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, began := &Pool{MaxConns: 100}, time.Now()
		var all []*visit
		for i := range 100 {
			all = append(all, connect(p, fmt.Sprint("192.0.2.", i%2)))
		}
		go func() {
			for time.Since(began) < time.Minute {
				for _, v := range all { // a header, byte by byte
					_, _ = v.conn.Read(make([]byte, 1))
				}
				time.Sleep(gracePeriod / 2)
			}
		}()
		time.Sleep(gracePeriod)
		for range 10 {
			connect(p, "192.0.2.9")
		}
		if d := time.Since(began); d > 2*gracePeriod {
			t.Errorf("10 connections waited until %v", d)
		}
		time.Sleep(time.Minute)
	})
}

// Only a few TLS handshakes run at a time. Each holds its slot until the server responds or the connection is closed.
func TestHandshakesNeedSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := poolWithOneSlot(100)
		ended := make(chan int, 100)
		var all []*visit
		for i := range 100 {
			v := connect(p, "192.0.2.1")
			all = append(all, v)
			go func() {
				if AcquireHandshakeSlot(v.conn) == nil {
					ended <- i
				}
			}()
			synctest.Wait()
		}
		next := func(want int) {
			t.Helper()
			synctest.Wait()
			if len(ended) != 1 {
				t.Fatalf("%d are computed, want 1", len(ended))
			}
			if got := <-ended; got != want {
				t.Errorf("%d has a slot, want %d", got, want)
			}
		}
		next(0)
		_, _ = all[0].conn.Write(make([]byte, 100))
		next(1)
		_, _ = all[0].conn.Read(nil) // no longer waits
		_ = all[1].conn.Close()
		next(2)
		time.Sleep(maxHandshakeWait)
		synctest.Wait()
		_ = all[2].conn.Close()
		synctest.Wait()
		if len(ended) > 0 {
			t.Error("a client got a slot after the time limit")
		}
	})
}

// signer is a private key that calls a function before each signature.
type signer struct {
	crypto.Signer
	before func()
}

func (s signer) Sign(r io.Reader, digest []byte, o crypto.SignerOpts) ([]byte, error) {
	s.before()
	return s.Signer.Sign(r, digest, o)
}

// encryption returns configurations for a server and its clients.
func encryption(sign func()) (server, client *tls.Config) {
	cert := testcert.New(testcert.Options{Hosts: []string{"test"}})
	pair := cert.TLS()
	pair.PrivateKey = signer{Signer: pair.PrivateKey.(crypto.Signer), before: sign}
	server = &tls.Config{
		Certificates:       []tls.Certificate{pair},
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) { return nil, AcquireHandshakeSlot(hello.Conn) },
	}
	return server, &tls.Config{RootCAs: cert.Pool(), ServerName: "test"}
}

// A client whose first hello does not suffice needs a slot for the second one.
func TestSecondHelloNeedsASlot(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	var c *conn
	signed := false
	server, client := encryption(func() { signed = c.hasHandshakeSlot.Load() })
	server.CurvePreferences, client.CurvePreferences = []tls.CurveID{tls.CurveP256}, []tls.CurveID{tls.X25519, tls.CurveP256}
	go func() {
		if c, err := tls.Dial("tcp", ln.Addr().String(), client); err == nil {
			c.Close()
		}
	}()
	nc, err := (&Pool{MaxConns: 2}).Listen(ln).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	c = nc.(*conn)
	if err := tls.Server(c, server).Handshake(); err != nil || !signed {
		t.Errorf("%v, signed with a slot: %v", err, signed)
	}
	if c.hasHandshakeSlot.Load() {
		t.Error("it keeps its slot")
	}
}

// arrivals is a listener for connections in memory.
type arrivals chan net.Conn

func (a arrivals) Accept() (net.Conn, error) {
	if c, ok := <-a; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (a arrivals) Close() error   { return nil }
func (a arrivals) Addr() net.Addr { return &net.TCPAddr{} }

// When twice as many clients start TLS as the server can serve, it serves half of them, instead of
// computing for those that have waited too long.
func TestTooManyHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const cost, n = 100 * time.Millisecond, 600
		server, client := encryption(func() { time.Sleep(cost) })
		conns := make(arrivals)
		srv := &http.Server{ReadHeaderTimeout: maxHandshakeWait + time.Second, TLSConfig: server, ErrorLog: log.New(io.Discard, "", 0)}
		ln := poolWithOneSlot(n).Listen(conns)
		go func() { _ = srv.ServeTLS(ln, "", "") }()
		var served atomic.Int64
		for range n {
			far, near := net.Pipe()
			conns <- far
			go func() {
				c := tls.Client(near, client)
				if c.Handshake() == nil {
					if _, err := c.Write([]byte("GET / HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n")); err == nil {
						if n, _ := c.Read(make([]byte, 100)); n > 0 {
							served.Add(1)
						}
					}
				}
				near.Close()
			}()
			time.Sleep(cost / 2)
		}
		time.Sleep(time.Minute)
		if got := served.Load(); got < n/2 {
			t.Errorf("%d of %d were served", got, n)
		}
		close(conns)
		_ = srv.Close()
	})
}
