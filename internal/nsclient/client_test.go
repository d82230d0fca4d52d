package nsclient_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// text is the settings of a server.
type text string

func (t text) Text() []byte                                  { return []byte(t) }
func (text) Update([]byte, registry.Cause) ([]string, error) { return nil, nil }

// serve runs a name server until the test ends.
func serve(t *testing.T, settings string) (*registry.Registry, string) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	reg := registry.New(registry.Options{})
	srv := &remoting.Server{Registry: reg, Settings: text(settings), Log: slog.New(slog.DiscardHandler)}
	done := make(chan error, 1)
	go func() { done <- srv.Serve(ln) }()
	t.Cleanup(func() {
		if err := srv.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return reg, ln.Addr().String()
}

func dial(t *testing.T, addr string, o nsclient.Options) *nsclient.Client {
	t.Helper()
	if o.Timeout == 0 {
		o.Timeout = 30 * time.Second // as long as any machine may need
	}
	c, err := nsclient.Dial(t.Context(), addr, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestAsk(t *testing.T) {
	t.Parallel()
	reg, addr := serve(t, "kvConfigPath=C:\\new\nodd=1=2\ntwo=first\nsecond\n")
	b := nstest.StartBroker(t, addr, nstest.BrokerConfig{Cluster: "c", Name: "broker-a", Addr: "10.0.0.1:10911"})
	b.Topic("T", 4)
	b.Topic("U", 8)
	if _, err := nstest.Must(b.Register()); err != nil {
		t.Fatal(err)
	}
	if _, _, err := reg.PutKV("ns", "key", "value", registry.KVCondition{}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	c, ctx := dial(t, addr, nsclient.Options{}), t.Context()
	group := wire.BrokerData{Name: "broker-a", Cluster: "c", Addrs: []wire.BrokerAddr{{ID: 0, Addr: "10.0.0.1:10911"}}}
	check := func(what string, got any, err error, want any) {
		t.Helper()
		if err != nil {
			t.Errorf("%s: %v", what, err)
		} else if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s: %s", what, d)
		}
	}
	node, err := c.BrokerList(ctx)
	check("106", node, err, &nsclient.BrokerList{
		ClusterInfo: &wire.ClusterInfo{
			Brokers: []wire.BrokerData{group}, Clusters: []wire.Cluster{{Name: "c", Brokers: []string{"broker-a"}}},
		},
		Version: wire.V5_5_0, Epoch: reg.Epoch(), TopicsDigest: reg.Snapshot().TopicsDigest(),
	})
	topics, err := c.Topics(ctx)
	check("206", topics, err, []string{"T", "U"})
	rt, err := c.Route(ctx, "T")
	check("105", rt, err, &wire.Route{
		Brokers: []wire.BrokerData{group},
		Queues:  []wire.QueueData{{Broker: "broker-a", ReadQueues: 4, WriteQueues: 4, Perm: 6}},
	})
	list, err := c.KVList(ctx, "ns")
	check("219", list, err, []wire.Field{{Name: "key", Value: "value"}})
}

// TestRefusals checks that the connection stays in use after a response with a failure status.
func TestRefusals(t *testing.T) {
	t.Parallel()
	_, addr := serve(t, "a=b\n")
	c := dial(t, addr, nsclient.Options{})
	_, err := c.Route(t.Context(), "nowhere")
	if e, ok := errors.AsType[*nsclient.Error](err); !ok || e.Code != wire.TopicNotExist || e.Request != wire.GetRouteInfoByTopic || e.Remark == "" {
		t.Errorf("route of an unknown topic: %v", err)
	}
	if _, err := c.KVList(t.Context(), "no"); !nsclient.Is(err, wire.QueryNotFound) || nsclient.Is(err, wire.SystemError) {
		t.Errorf("an unknown namespace: %v", err)
	}
	if _, err := c.Topics(t.Context()); err != nil {
		t.Errorf("after two refusals: %v", err)
	}
}

// fake connects to a server function of the test, which receives the request.
func fake(answer func(conn net.Conn, req *wire.Command)) nsclient.Options {
	return nsclient.Options{Dial: func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			defer theirs.Close()
			peer := nstest.NewClient(theirs, wire.JSONHeader)
			peer.Timeout = time.Hour
			for {
				req, err := peer.Receive()
				if err != nil {
					return
				}
				answer(theirs, req)
			}
		}()
		return ours, nil
	}}
}

// TestLongRemark reads a failure with a remark of half a megabyte.
func TestLongRemark(t *testing.T) {
	t.Parallel()
	c := dial(t, "any:1", fake(func(conn net.Conn, req *wire.Command) {
		resp := wire.Response(wire.SystemError, req.Opaque)
		resp.Remark, resp.HasRemark = "no: "+strings.Repeat("é", 1<<18), true
		frame, err := resp.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			t.Error(err)
		}
		_, _ = conn.Write(frame)
	}))
	_, err := c.BrokerList(t.Context())
	if !nsclient.Is(err, wire.SystemError) || len(err.Error()) > 2<<10 || !strings.Contains(err.Error(), "no: é") || !utf8.ValidString(err.Error()) {
		t.Errorf("%d bytes: %.99v", len(err.Error()), err)
	}
}

// TestBadAnswers checks that an invalid response ends the request and closes the connection.
func TestBadAnswers(t *testing.T) {
	t.Parallel()
	reply := func(conn net.Conn, cmd *wire.Command) {
		frame, err := cmd.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			panic(err)
		}
		_, _ = conn.Write(frame)
	}
	for name, c := range map[string]struct {
		answer func(net.Conn, *wire.Command)
		want   func(error) bool
	}{
		"the answer to another question": {
			answer: func(conn net.Conn, req *wire.Command) { reply(conn, wire.Response(wire.Success, req.Opaque+1)) },
		},
		"a request in place of an answer": {
			answer: func(conn net.Conn, req *wire.Command) { reply(conn, &wire.Command{Opaque: req.Opaque}) },
		},
		"another protocol": {
			answer: func(conn net.Conn, _ *wire.Command) { _, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n") },
			want:   func(err error) bool { _, ok := errors.AsType[*wire.FrameError](err); return ok },
		},
		"an answer over the limit": {
			answer: func(conn net.Conn, _ *wire.Command) { _, _ = io.WriteString(conn, "\x7f\xff\xff\xff\x00\x00\x00\x00") },
			want:   func(err error) bool { _, ok := errors.AsType[*wire.FrameError](err); return ok },
		},
		"the connection's end": {
			answer: func(conn net.Conn, _ *wire.Command) { _ = conn.Close() },
			want:   func(err error) bool { return errors.Is(err, io.EOF) },
		},
		"a body that is none": {
			answer: func(conn net.Conn, req *wire.Command) {
				resp := wire.Response(wire.Success, req.Opaque)
				resp.Body = []byte(`{"topicList":`)
				reply(conn, resp)
			},
			want: func(err error) bool { _, ok := errors.AsType[*wire.BodyError](err); return ok },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			client := dial(t, "peer:9876", fake(c.answer))
			_, err := client.Topics(t.Context())
			if err == nil || c.want != nil && !c.want(err) {
				t.Errorf("got %v", err)
			}
			if _, err := client.Topics(t.Context()); err == nil {
				t.Error("then there was an answer")
			}
		})
	}
}

// TestTimes checks the time limit with a server that never responds.
func TestTimes(t *testing.T) {
	t.Parallel()
	silent := fake(func(net.Conn, *wire.Command) {})
	t.Run("of an exchange", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			o := silent
			o.Timeout = time.Minute
			c := dial(t, "peer:9876", o)
			begin := time.Now()
			_, err := c.BrokerList(t.Context())
			if err == nil || !strings.HasSuffix(err.Error(), ": no response in time") {
				t.Errorf("the error is %v", err)
			}
			if took := time.Since(begin); !errors.Is(err, context.DeadlineExceeded) || took != time.Minute {
				t.Errorf("%v after %v", err, took)
			}
		})
	})
	t.Run("of the caller", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			c := dial(t, "peer:9876", silent)
			ctx, cancel := context.WithCancel(t.Context())
			waiting := make(chan error, 1)
			go func() { _, err := c.BrokerList(ctx); waiting <- err }()
			synctest.Wait()
			cancel()
			if err := <-waiting; !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		})
	})
	t.Run("of connecting", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			begin := time.Now()
			_, err := nsclient.Dial(t.Context(), "peer:9876", nsclient.Options{
				Dial: func(ctx context.Context, _, _ string) (net.Conn, error) { <-ctx.Done(); return nil, ctx.Err() },
			})
			if took := time.Since(begin); !errors.Is(err, context.DeadlineExceeded) || took != nsclient.DefaultTimeout {
				t.Errorf("%v after %v", err, took)
			}
		})
	})
}
