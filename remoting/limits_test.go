package remoting_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func withLimits(set func(*remoting.Limits)) option {
	return with(func(s *remoting.Server) { set(&s.Limits) })
}

// registerHead is the header of a registration that is refused for lack of a name.
const registerHead = `{"code":103,"extFields":{},"flag":0,"language":"JAVA","opaque":424242,"serializeTypeCurrentRPC":"JSON","version":513}`

// largeFrame returns a registration of n bytes with a meaningless body.
func largeFrame(n int) []byte {
	b := rawFrame(0, []byte(registerHead), nil)
	return rawFrame(0, []byte(registerHead), make([]byte, n-len(b)))
}

// partialFrame begins a request of n bytes and sends only its first bytes, as many as the argument have allows.
func partialFrame(n, have int) []byte { return largeFrame(n)[:have] }

const (
	smallFrame = 1 << 20
	most       = 900 << 10
)

// withMemory sets the limits to frames of 1 MiB, and memory for four of them.
func withMemory() option {
	return withLimits(func(l *remoting.Limits) { l.Frame, l.Memory = smallFrame, 4*smallFrame })
}

// taps opens n connections from different addresses.
func (b *fixture) taps(t *testing.T, n int) []*recordingClient {
	t.Helper()
	out := make([]*recordingClient, n)
	for i := range out {
		out[i] = b.tapsFrom(t, 1, fmt.Sprint("10.0.0.", i))[0]
	}
	return out
}

// tapsFrom opens n connections from one address.
func (b *fixture) tapsFrom(t *testing.T, n int, ip string) []*recordingClient {
	t.Helper()
	out := make([]*recordingClient, n)
	for i := range out {
		out[i] = newRecordingClient(b.ln.(*pipeListener).dial(&net.TCPAddr{IP: net.ParseIP(ip), Port: 1}))
		t.Cleanup(out[i].close)
	}
	return out
}

func wantAnswers(t *testing.T, what string, p *recordingClient, b []byte, n int) {
	t.Helper()
	if got, over := p.send(t, b); len(got) != n || over {
		t.Errorf("%s: %s, ended %v; want %d answers", what, formatResponses(got), over, n)
	}
}

// readSizeSpy records the buffer size of the last read of a server.
type readSizeSpy struct {
	net.Conn
	mu   sync.Mutex
	room int
}

// Read records the buffer size.
func (s *readSizeSpy) Read(b []byte) (int, error) {
	s.mu.Lock()
	s.room = len(b)
	s.mu.Unlock()
	return s.Conn.Read(b)
}

// The memory of a large request is released after it, even if more requests follow at once.
func TestLargeMemoryGoesWithItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		client, server := net.Pipe()
		s := &readSizeSpy{Conn: server}
		b.ln.(*pipeListener).conns <- s
		p := newRecordingClient(client)
		defer p.close()
		wantAnswers(t, "a larger one", p, largeFrame(3<<20), 1)
		wantAnswers(t, "a large one and a byte", p, append(largeFrame(1<<20), 0), 1)
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.room > 16<<10 {
			t.Errorf("after a large request there is room for %d bytes, want at most 16 KiB", s.room)
		}
	})
}

// Texts from clients are shortened in the log.
func TestLogLinesAreShort(t *testing.T) {
	b := startPipes(t)
	c := b.client(wire.JSONHeader)
	succeed(t, c, wire.RegisterTopicInNamesrv, fields("topic", strings.Repeat("long", 100)), []byte(`{"queueDatas":[{"brokerName":"none"}]}`))
	b.log.wants(t, "topic not registered", "topic", "…")
	if name := b.log.find("topic not registered")[0].attrs["topic"]; len(name) > 300 {
		t.Errorf("a line names a topic in %d bytes, want at most 300", len(name))
	}
}

// flakyListener is a listener that fails a few times before each connection.
type flakyListener struct {
	*pipeListener
	failures int
}

// Accept fails like a process without free file descriptors.
func (f *flakyListener) Accept() (net.Conn, error) {
	if f.failures > 0 {
		f.failures--
		return nil, errors.New("too many open files")
	}
	return f.pipeListener.Accept()
}

func TestAcceptErrorsPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ln := &flakyListener{newPipeListener(), 5}
		b := start(t, ln)
		began := time.Now()
		c := nstest.NewClient(ln.dial(nil), wire.JSONHeader)
		defer c.Close()
		succeed(t, c, wire.GetAllTopicListFromNamesrv, nil, nil)
		if took := time.Since(began); took != (5+10+20+40+80)*time.Millisecond {
			t.Errorf("the pauses took %v, want 155ms", took)
		}
		if n := len(b.log.find("accepting a connection failed")); n != 5 {
			t.Errorf("%d lines for 5 failures, want 5", n)
		}
	})
}

// Serve returns an error if its listener is closed by others.
func TestClosedListenerIsAnError(t *testing.T) {
	b := startPipes(t)
	b.ln.Close()
	if err := <-b.done; !errors.Is(err, net.ErrClosed) {
		t.Errorf("Serve returned %v, want net.ErrClosed", err)
	}
	b.done <- nil
}

// The server allocates for received bytes, not for the announced length of a frame.
func TestClaimsCostNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		client, server := net.Pipe()
		s := &readSizeSpy{Conn: server}
		b.ln.(*pipeListener).conns <- s
		p := newRecordingClient(client)
		defer p.close()
		frame, sent := largeFrame(wire.DefaultMaxFrame), 0
		for _, n := range []int{8, 4, 1000, 15 << 10, 1 << 10, 30 << 10} {
			p.send(t, frame[sent:sent+n])
			sent += n
			s.mu.Lock()
			// Twice the received bytes, or a pooled buffer of at most four times that.
			if room := s.room + sent; room > max(16<<10, 8*sent) {
				t.Errorf("%d bytes have come and there is room for %d, want at most %d", sent, room, max(16<<10, 8*sent))
			}
			s.mu.Unlock()
		}
	})
}

// A connection that was closed before it is accepted is no error.
func TestPeersThatLeaveAtOnce(t *testing.T) {
	b := startTCP(t)
	for range 50 {
		c := b.conn()
		c.(*net.TCPConn).SetLinger(0)
		c.Close()
	}
	c := b.client(wire.JSONHeader)
	succeed(t, c, wire.GetAllTopicListFromNamesrv, nil, nil)
	if err := c.Conn().(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Conn().Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("after our end: %v, want EOF", err)
	}
}
