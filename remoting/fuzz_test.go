package remoting_test

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// FuzzConnection sends arbitrary bytes in pieces of any size to a server that reads PROXY
// headers and supports TLS. The server must not panic, its output must be valid responses,
// routes must be consistent, the next connection must be served, and an idle connection must
// end and release its resources.
func FuzzConnection(f *testing.F) {
	nstest.Slow(f, "starts a server for each of hundreds of seeds")
	for _, c := range badCases() {
		f.Add(c.request.frame(theOpaque), uint16(0))
	}
	for i, c := range rawCases() {
		f.Add(c.bytes, uint16(i%40))
	}
	for _, p := range proxyHeaders {
		f.Add(append([]byte(p.header), rawFrame(0, []byte(goodHead), nil)...), uint16(7))
	}
	f.Add(partialFrame(most, 70<<10), uint16(9000))
	certificate()
	f.Fuzz(func(t *testing.T, in []byte, step uint16) {
		synctest.Test(t, func(t *testing.T) {
			b := startPipes(t, withMemory(), withBalancer(), withTLS())
			defer b.prepare(t, badCase{name: "the state"})()
			p := newRecordingClient(b.ln.(*pipeListener).dial(&net.TCPAddr{IP: net.IPv4(10, 0, 0, 1)}))
			defer p.close()
			go func() {
				for len(in) > 0 {
					n := len(in)
					if step > 0 {
						n = min(n, int(step))
					}
					if _, err := p.conn.Write(in[:n]); err != nil {
						return
					}
					in = in[n:]
				}
			}()
			synctest.Wait()
			checkAnswers(t, p.received())
			checkRoutes(t, b.reg.Snapshot())
			other := newRecordingClient(b.conn())
			defer other.close()
			wantAnswers(t, "another one", other, rawFrame(0, []byte(goodHead), nil), 1)
			time.Sleep(4 * time.Minute)
			synctest.Wait()
			if !p.ended() {
				t.Error("a silent connection is still there after four minutes")
			}
			last := newRecordingClient(b.conn())
			defer last.close()
			wantAnswers(t, "a large request", last, largeFrame(smallFrame), 1)
		})
	})
}

// checkAnswers checks that the output is a sequence of responses, unless it is TLS.
func checkAnswers(t *testing.T, b []byte) {
	t.Helper()
	if len(b) > 0 && (b[0] == 0x15 || b[0] == 0x16) {
		return
	}
	for len(b) > 0 {
		frame, size, ok, err := wire.SplitFrame(b, 1<<30)
		if !ok || err != nil {
			t.Fatalf("want a valid frame as the response, got %v, %q", err, b[:min(len(b), 200)])
		}
		var c wire.Command
		if err := c.Decode(frame); err != nil || !c.IsResponse() || c.Version != wire.V5_5_0 {
			t.Fatalf("want a response, got %v, %v", err, c)
		}
		b = b[size:]
	}
}
