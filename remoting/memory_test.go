package remoting_test

import (
	"fmt"
	"io"
	"math/big"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// retainedBytes returns the memory in bytes that is still in use after f.
func retainedBytes(f func()) int {
	inUse := func() int {
		var m runtime.MemStats
		runtime.GC() // twice, so that pools are empty
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	before := inUse()
	f()
	return inUse() - before
}

// An idle connection does not keep the memory of its last request.
func TestSilentConnectionsKeepNothing(t *testing.T) {
	nstest.Slow(t, "sends many large requests")
	b := startTCP(t)
	conns := make([]*nstest.Client, 16)
	for i := range conns {
		conns[i] = b.client(wire.JSONHeader)
		succeed(t, conns[i], wire.GetAllTopicListFromNamesrv, nil, nil)
	}
	for name, cmd := range map[string]*wire.Command{
		"body":   {Body: make([]byte, 2<<20)},
		"header": {Ext: fields("x", strings.Repeat("x", 900_000))},
		"remark": {Remark: strings.Repeat("x", 900_000)},
		// In a binary header, a field with an empty value counts as absent.
		"field taken back": {Ext: fields("x", strings.Repeat("x", 900_000), "x", "")},
	} {
		cmd.Code, cmd.Version = int32(wire.GetAllTopicListFromNamesrv), wire.V5_5_0
		header := wire.JSONHeader
		if len(cmd.Ext) > 1 {
			header = wire.BinaryHeader
		}
		frame, err := cmd.AppendTo(nil, header)
		if err != nil {
			t.Fatal(err)
		}
		got := retainedBytes(func() {
			for _, c := range conns {
				roundTrip(t, c, frame)
				runtime.GC() // so that no two of them share a buffer
				runtime.GC()
			}
		})
		if most := len(conns) * len(frame) / 4; got > most {
			t.Errorf("after a large %s %d connections keep %d bytes, want less than %d", name, len(conns), got, most)
		}
	}
}

// An idle TLS connection does not keep the memory of its last response either.
func TestSilentConnectionsKeepNothingOverTLS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withTLS())
		conns := make([]*nstest.Client, 16)
		for i := range conns {
			conns[i] = newTLSClient(t, b.conn())
			succeed(t, conns[i], wire.GetBrokerClusterInfo, nil, nil)
		}
		const size = 400_000 // of the topic, which the response repeats
		frame, err := wire.Request(wire.GetRouteInfoByTopic, fields("topic", strings.Repeat("x", size)), nil).AppendTo(nil, wire.JSONHeader)
		if err != nil {
			t.Fatal(err)
		}
		got := retainedBytes(func() {
			for _, c := range conns {
				if err := c.Write(frame); err != nil {
					t.Fatal(err)
				}
				if _, err := io.CopyN(io.Discard, c.Conn(), size); err != nil {
					t.Fatal(err)
				}
			}
			synctest.Wait()
		})
		if most := len(conns) * size / 4; got > most {
			t.Errorf("%d connections keep %d bytes, want less than %d", len(conns), got, most)
		}
	})
}

// roundTrip sends a frame and reads its response.
func roundTrip(t *testing.T, c *nstest.Client, frame []byte) {
	t.Helper()
	if err := c.Write(frame); err != nil {
		t.Fatal(err)
	}
	if _, err := nstest.Must(c.Receive()); err != nil {
		t.Fatal(err)
	}
}

// An idle connection does not keep the memory for decoding a registration either, even a refused one.
func TestSilentConnectionsKeepNoRegistration(t *testing.T) {
	nstest.Slow(t, "sends many large requests")
	b := startTCP(t)
	const size = 2 << 20
	long := strings.Repeat("x", size)
	var ids strings.Builder
	for i := range size / 16 {
		fmt.Fprintf(&ids, `,"%d":1`, i)
	}
	in := func(wrapper string) []byte {
		return []byte(`{"filterServerList":[],"topicConfigSerializeWrapper":{` + wrapper + `}}`)
	}
	const digits = 1000 // which do not compress as well as a repeated letter
	var servers []string
	for i := range size / 4 / digits {
		servers = append(servers, new(big.Int).Exp(big.NewInt(7), big.NewInt(int64(1180+i)), nil).String())
	}
	deflated := nstest.DeflatedRegister(&wire.RegisterBody{FilterServers: servers}, wire.V5_5_0)
	for name, body := range map[string][]byte{
		"deflated": deflated,
		"escaped":  in(`"x":"\t` + long + `"`),
		"topic":    in(`"topicConfigTable":{"T":{"attributes":{"+a":"` + long + `"},"topicName":null}}`),
		"mapping":  in(`"topicQueueMappingInfoMap":{"T":{"currIdMap":{` + ids.String()[1:] + `}}}`),
	} {
		conns := make([]*nstest.Client, 8)
		for i := range conns {
			conns[i] = b.client(wire.JSONHeader)
			succeed(t, conns[i], wire.GetAllTopicListFromNamesrv, nil, nil)
		}
		r := newBroker("b", "a:1")
		req := wire.Request(wire.RegisterBroker, r.ext(), body)
		frame, err := req.AppendTo(nil, wire.JSONHeader)
		if err != nil {
			t.Fatal(err)
		}
		got := retainedBytes(func() {
			for _, c := range conns {
				roundTrip(t, c, frame)
				succeed(t, c, wire.UnregisterBroker, r.ext(), nil)
			}
		})
		if most := len(conns) * size / 8; got > most {
			t.Errorf("after a large registration (%s) %d connections keep %d bytes, want less than %d", name, len(conns), got, most)
		}
	}
}

// The registry keeps only the data that it needs, not the whole request.
func TestHistoryKeepsNoRequests(t *testing.T) {
	b := startTCP(t)
	c := b.client(wire.JSONHeader)
	r := newBroker("b1", "a:1")
	r.register(t, c)
	ballast := wire.Field{Name: "x", Value: strings.Repeat("x", 130_000)} // just fits into maxTopicBody
	const n = 100
	ask := func(code wire.RequestCode, nameValue ...string) {
		t.Helper()
		succeed(t, c, code, append(fields(nameValue...), ballast), nil)
	}
	got := retainedBytes(func() {
		for i := range n / 4 {
			ask(wire.WipeWritePermOfBroker, "brokerName", "b1")
			ask(wire.AddWritePermOfBroker, "brokerName", "b1")
			key := fmt.Sprint("k", i)
			ask(wire.PutKVConfig, "namespace", "n", "key", key, "value", "v")
			ask(wire.DeleteKVConfig, "namespace", "n", "key", key)
			ask(wire.DeleteTopicInNamesrv, "topic", "T-b1")
			body := []byte(`{"queueDatas":[{"brokerName":"b1","perm":6}],"x":"` + ballast.Value + `"}`)
			succeed(t, c, wire.RegisterTopicInNamesrv, append(fields("topic", "T-b1"), ballast), body)
			s := broker{cluster: "c", name: "b1", id: int64(i + 1), addr: fmt.Sprint("s:", i), counter: 1}
			succeed(t, c, wire.RegisterBroker, append(s.ext(), ballast), s.body())
			succeed(t, c, wire.UnregisterBroker, append(s.identity(), wire.Field{Name: "brokerId", Value: fmt.Sprint(i + 1)}, ballast), nil)
		}
	})
	if changes, _ := b.reg.History(); len(changes) < n {
		t.Fatalf("only %d changes are remembered, want at least %d", len(changes), n)
	}
	if got > n/2*len(ballast.Value)/4 {
		t.Errorf("%d bytes are kept after %d requests, want at most %d", got, 2*n, n/2*len(ballast.Value)/4)
	}
}
