package brokers

import (
	"context"
	"encoding/binary"
	"errors"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/remoting/wire"
)

// empty answers every request with an empty object.
func empty(*wire.Command) *wire.Command {
	resp := wire.Response(wire.Success, 0)
	resp.Body = []byte("{}")
	return resp
}

// TestPace sends many requests at once. They go one at a time, and not more than 50 a second.
func TestPace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var now atomic.Int32
		f := &fake{answer: func(req *wire.Command) *wire.Command {
			if n := now.Add(1); n != 1 {
				t.Errorf("%d requests at a time", n)
			}
			defer now.Add(-1)
			time.Sleep(time.Millisecond)
			return empty(req)
		}}
		b := f.client(t, Options{})
		begin := time.Now()
		var all sync.WaitGroup
		for range 101 {
			all.Go(func() {
				if _, err := b.Positions(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if took := time.Since(begin); took < 2*time.Second || took > 2*time.Second+10*time.Millisecond {
			t.Errorf("101 requests took %v", took)
		}
		if len(f.conns) != 1 {
			t.Errorf("%d connections", len(f.conns))
		}
	})
}

// TestReconnects has trouble with the second request. The third one succeeds.
func TestReconnects(t *testing.T) {
	t.Parallel()
	code := func(c wire.ResponseCode) func(*fake) *wire.Command {
		return func(*fake) *wire.Command { return wire.Response(c, 0) }
	}
	for name, c := range map[string]struct {
		second func(*fake) *wire.Command
		conns  int
	}{
		"no answer":     {func(*fake) *wire.Command { return nil }, 2},
		"disconnected":  {func(f *fake) *wire.Command { f.conns[0].Close(); return nil }, 2},
		"a farewell":    {code(wire.GoAway), 2},
		"a refusal":     {code(wire.SystemBusy), 1},
		"a body of air": {code(wire.Success), 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int32
				f := &fake{}
				f.answer = func(req *wire.Command) *wire.Command {
					if requests.Add(1) == 2 {
						return c.second(f)
					}
					return empty(req)
				}
				b := f.client(t, Options{})
				for i := range 3 {
					if _, err := b.Positions(t.Context()); (err != nil) != (i == 1) {
						t.Errorf("request %d: %v", i+1, err)
					}
				}
				if n := len(f.conns); n != c.conns {
					t.Errorf("%d connections, want %d", n, c.conns)
				}
			})
		})
	}
}

// TestPause checks that a connection that the broker may have closed is not used.
func TestPause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &fake{answer: empty}
		b := f.client(t, Options{})
		for range 2 {
			if _, err := b.Positions(t.Context()); err != nil {
				t.Error(err)
			}
			time.Sleep(2 * time.Minute)
		}
		if len(f.conns) != 2 {
			t.Errorf("%d connections", len(f.conns))
		}
	})
}

// TestBounds has brokers whose answers are too large or never end.
func TestBounds(t *testing.T) {
	t.Parallel()
	frame := binary.BigEndian.AppendUint32(nil, 100<<20)
	for name, c := range map[string]struct {
		size  int // of each write
		pause time.Duration
		most  time.Duration // until the request fails
		check func(error) bool
	}{
		"100 MB":    {1 << 20, 0, 0, func(err error) bool { e, ok := errors.AsType[*wire.FrameError](err); return ok && e.OverLimit }},
		"a trickle": {1, time.Second, 3 * time.Second, func(err error) bool { return errors.Is(err, context.DeadlineExceeded) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var sent atomic.Int64
				f := &fake{}
				f.answer = func(*wire.Command) *wire.Command {
					out := append(frame[:4:4], make([]byte, c.size-1)...)
					for len(out) > 0 {
						n, err := f.conns[0].Write(out[:min(c.size, len(out))])
						if sent.Add(int64(n)); err != nil {
							break
						}
						time.Sleep(c.pause)
					}
					return nil
				}
				begin := time.Now()
				var o Options
				o.Timeout = 3 * time.Second
				_, err := f.client(t, o).Positions(t.Context())
				if took := time.Since(begin); !c.check(err) || took != c.most {
					t.Errorf("%v after %v", err, took)
				}
				synctest.Wait()
				if sent := sent.Load(); sent > 1<<16 {
					t.Errorf("read %d bytes", sent)
				}
			})
		})
	}
}

// TestPaddedAnswers checks that large answers do not stay in memory for the little that is kept of them.
func TestPaddedAnswers(t *testing.T) {
	padding := strings.Repeat("y", 4<<20)
	f := &fake{answer: func(req *wire.Command) *wire.Command {
		body := `{"connectionSet":[{"clientId":"c","language":"` + padding + `"}],"subscriptionTable":{"t":{}},"x":"` + padding + `"}`
		if wire.RequestCode(req.Code) == getRuntime {
			body = `{"table":{"a":"b","` + padding + `":"` + padding + `"}}`
		}
		return &wire.Command{Version: wire.V5_5_0, Body: []byte(body)}
	}}
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	b := f.client(t, Options{})
	before := heap()
	var answers []any
	for range 5 {
		conns, err1 := b.Connections(t.Context(), "g")
		rt, err2 := b.Runtime(t.Context())
		if err1 != nil || err2 != nil || conns.Clients[0].ID != "c" || rt.Table["a"] != "b" {
			t.Fatalf("%+v %+v, %v, %v", conns, rt, err1, err2)
		}
		answers = append(answers, conns, rt)
	}
	if grown := int64(heap() - before); grown > 20<<20 {
		t.Errorf("%d bytes are kept", grown)
	}
	runtime.KeepAlive(answers)
}

// TestClose closes a broker while one request is in progress and another waits for its turn.
func TestClose(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := (&fake{answer: func(*wire.Command) *wire.Command { return nil }}).client(t, Options{})
		failed := make(chan error, 2)
		for range 2 {
			go func() { _, err := b.Positions(t.Context()); failed <- err }()
		}
		synctest.Wait()
		begin := time.Now()
		b.Close()
		for range 2 {
			if err := <-failed; !errors.Is(err, errClosed) || time.Since(begin) > 0 {
				t.Errorf("%v after %v", err, time.Since(begin))
			}
		}
		if _, err := b.Positions(t.Context()); !errors.Is(err, errClosed) {
			t.Errorf("a request after Close: %v", err)
		}
	})
}
