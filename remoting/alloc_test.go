package remoting_test

import (
	"fmt"
	"io"
	"net"
	"slices"
	"testing"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/remoting/wire"
)

// exchange sends the same bytes repeatedly and reads the responses without allocating.
type exchange struct {
	conn net.Conn
	ask  []byte
	got  []byte
}

// newExchange sends one request to warm up, and checks the code of the response.
func newExchange(tb testing.TB, c net.Conn, want wire.ResponseCode, n int, cmd *wire.Command, h wire.HeaderType) *exchange {
	tb.Helper()
	tb.Cleanup(func() { c.Close() })
	frame, err := cmd.AppendTo(nil, h)
	if err != nil {
		tb.Fatal(err)
	}
	e := &exchange{conn: c}
	for range 3 { // the first request of a connection is decoded in full
		if _, err := c.Write(frame); err != nil {
			tb.Fatal(err)
		}
		var head [8]byte
		if _, err := io.ReadFull(c, head[:]); err != nil {
			tb.Fatal(err)
		}
		size := int(head[0])<<24 | int(head[1])<<16 | int(head[2])<<8 | int(head[3])
		answer := append(head[:], make([]byte, size-4)...)
		if _, err := io.ReadFull(c, answer[8:]); err != nil {
			tb.Fatal(err)
		}
		f, _, ok, err := wire.SplitFrame(answer, 1<<30)
		var resp wire.Command
		if !ok || err != nil || resp.Decode(f) != nil || resp.Code != int32(want) {
			tb.Fatalf("answer %s, want code %v", formatResponse(&resp), want)
		}
		e.got = answer
	}
	e.ask = nil
	for range n {
		e.ask = append(e.ask, frame...)
	}
	e.got = make([]byte, n*len(e.got))
	return e
}

func (e *exchange) run(tb testing.TB) {
	if _, err := e.conn.Write(e.ask); err != nil {
		tb.Fatal(err)
	}
	if _, err := io.ReadFull(e.conn, e.got); err != nil {
		tb.Fatal(err)
	}
}

// A lookup in its usual form does not allocate, whether the topic is known or not.
func TestRoutesAllocateNothing(t *testing.T) {
	if raceEnabled {
		t.Skip("the race detector allocates")
	}
	overPipesAndTCP(t, func(t *testing.T, start func(testing.TB, ...option) *fixture) {
		b := start(t)
		r := newBroker("b1", "a:1")
		r.topics = topics("%RETRY%a-group-whose-name-is-longer-than-thirty-two", "U")
		r.register(t, b.client(wire.JSONHeader))
		for _, v := range []wire.Version{317, wire.V5_5_0} {
			for topic, want := range map[string]wire.ResponseCode{
				r.topics[0].Name: wire.Success, "%RETRY%another-group-that-nobody-has-ever-heard-of": wire.TopicNotExist,
			} {
				cmd := &wire.Command{Code: int32(wire.GetRouteInfoByTopic), Version: v, Opaque: 123456, Ext: fields("topic", topic)}
				e := newExchange(t, b.conn(), want, 1, cmd, wire.JSONHeader)
				if n := testing.AllocsPerRun(200, func() { e.run(t) }); n != 0 {
					t.Errorf("version %d, code %d: %v allocations, want 0", v, want, n)
				}
			}
		}
	})
}

// The cost of a repeated registration does not depend on the number of topics.
func TestRepeatedRegistrationIsCheap(t *testing.T) {
	if raceEnabled {
		t.Skip("the race detector allocates")
	}
	b := startTCP(t)
	var cost []float64
	for _, n := range []int{10, 2000} {
		r := newBroker(fmt.Sprint("b", n), fmt.Sprint("a:", n))
		for i := range n {
			r.topics = append(r.topics, topic(fmt.Sprint("Topic", i), 4, 6))
		}
		cmd := &wire.Command{Code: int32(wire.RegisterBroker), Version: wire.V5_5_0, Ext: r.ext(), Body: r.body()}
		e := newExchange(t, b.conn(), wire.Success, 1, cmd, wire.JSONHeader)
		cost = append(cost, testing.AllocsPerRun(100, func() { e.run(t) }))
	}
	if cost[1] > cost[0]+10 || cost[0] > 60 { // the margin covers reading a larger frame
		t.Errorf("allocations %v for 10 and 2000 topics, want at most 60, and at most 10 more", cost)
	}
	if n := b.srv.Stats.Registered.Load(); n != 2 {
		t.Errorf("%d registrations were decoded, want each once", n)
	}
}

func benchmarkExchange(b *testing.B, fx *fixture, n int, want wire.ResponseCode, cmd *wire.Command) {
	cmd.Version = wire.V5_5_0
	e := newExchange(b, fx.conn(), want, n, cmd, wire.JSONHeader)
	b.ReportAllocs()
	b.SetBytes(int64(len(e.ask) + len(e.got)))
	for b.Loop() {
		e.run(b)
	}
	b.ReportMetric(float64(b.N*n)/b.Elapsed().Seconds(), "requests/s")
}

// startPopulated starts a server with 10 brokers of n topics each, and returns the oldest.
func startPopulated(b *testing.B, shape clustergen.Shape, n int) (*fixture, broker) {
	fx := startTCP(b)
	var r broker
	for i, topics := range slices.Backward(clustergen.Spec{Shape: shape, Sets: 10, TopicsPerSet: n}.Generate().Sets) {
		r = broker{cluster: "c", name: fmt.Sprint("broker-", i), addr: fmt.Sprint("10.0.0.", i, ":10911"), counter: 1, topics: topics}
		r.register(b, fx.client(wire.JSONHeader))
	}
	return fx, r
}

func BenchmarkRoute(b *testing.B) {
	fx, r := startPopulated(b, clustergen.Even, 1000)
	for _, n := range []int{1, 64} {
		for name, ask := range map[string]struct {
			topic string
			want  wire.ResponseCode
		}{"hit": {r.topics[7].Name, wire.Success}, "miss": {"%RETRY%nobody", wire.TopicNotExist}} {
			b.Run(fmt.Sprint(name, "/pipelined ", n), func(b *testing.B) {
				benchmarkExchange(b, fx, n, ask.want, &wire.Command{Code: int32(wire.GetRouteInfoByTopic), Ext: fields("topic", ask.topic)})
			})
		}
	}
}

func BenchmarkLists(b *testing.B) {
	fx, _ := startPopulated(b, clustergen.Even, 5000)
	for _, code := range []wire.RequestCode{wire.GetBrokerClusterInfo, wire.GetAllTopicListFromNamesrv} {
		b.Run(fmt.Sprint(code), func(b *testing.B) {
			benchmarkExchange(b, fx, 1, wire.Success, &wire.Command{Code: int32(code)})
		})
	}
}
