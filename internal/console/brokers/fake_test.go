package brokers

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"os"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// exchange is a request to a real broker and its answer, a line of testdata/recorded.jsonl.
type exchange struct {
	From, What string
	Request    int32
	Fields     map[string]string
	Code       int32
	Version    wire.Version
	Remark     string
	Body       string
}

func recorded(tb testing.TB) []exchange {
	tb.Helper()
	text, err := os.ReadFile("testdata/recorded.jsonl")
	if err != nil {
		tb.Fatal(err)
	}
	var all []exchange
	for line := range strings.Lines(string(text)) {
		var e exchange
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			tb.Fatal(err)
		}
		all = append(all, e)
	}
	return all
}

func (e *exchange) answer() *wire.Command {
	return &wire.Command{Code: e.Code, Version: e.Version, Remark: e.Remark, HasRemark: e.Remark != "", Body: []byte(e.Body)}
}

// fake is a broker at 10.0.0.1:10911.
type fake struct {
	// answer returns the answer to a request, nil for none.
	answer func(req *wire.Command) *wire.Command

	mu      sync.Mutex
	asked   []*wire.Command // without their bodies
	conns   []net.Conn
	serving sync.WaitGroup
}

// like answers as the recorded broker did.
func like(t *testing.T, from string) *fake {
	all := recorded(t)
	return &fake{answer: func(req *wire.Command) *wire.Command {
		for _, e := range all {
			same := e.From == from && e.Request == req.Code
			for _, name := range []string{"topic", "group", "consumerGroup"} {
				same = same && req.Ext.Text(name).Value == e.Fields[name]
			}
			if same {
				return e.answer()
			}
		}
		t.Errorf("nothing recorded of %s for request %d with %v", from, req.Code, req.Ext)
		return wire.Response(wire.SystemError, 0)
	}}
}

type remoteConn struct{ net.Conn }

func (remoteConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 10911} }

func (f *fake) dial(context.Context, string, string) (net.Conn, error) {
	here, there := net.Pipe()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.conns = append(f.conns, there)
	f.serving.Go(func() { f.serve(there) })
	return remoteConn{here}, nil
}

func (f *fake) serve(conn net.Conn) {
	defer conn.Close()
	r := bufio.NewReader(conn)
	for {
		frame, err := wire.ReadFrame(r, 0)
		req := &wire.Command{}
		if err != nil || req.Decode(frame) != nil {
			return
		}
		f.mu.Lock()
		f.asked = append(f.asked, req)
		f.mu.Unlock()
		resp := f.answer(req)
		if resp == nil {
			continue
		}
		resp.Flag, resp.Opaque = wire.FlagResponse, req.Opaque
		out, err := resp.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			return
		}
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

// client returns a client of the broker, which is closed when the test ends.
func (f *fake) client(t *testing.T, o Options) *Broker {
	o.Dial = f.dial
	b := New("broker:10911", o)
	t.Cleanup(func() { b.Close(); f.serving.Wait() })
	return b
}
