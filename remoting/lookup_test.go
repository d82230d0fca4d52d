package remoting_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

const javaHeaderEnd = `,"flag":0,"language":"JAVA","opaque":123456,"serializeTypeCurrentRPC":"JSON","version":513}`

// clientLookups are lookups as the Java client 5.5.0 and the Go client 2.1.2 encode them.
var clientLookups = []struct {
	name     string
	encoding wire.HeaderType
	header   string
}{
	{name: "java", header: `{"code":105,"extFields":{"topic":"TopicA"}` + javaHeaderEnd},
	{
		name: "acl",
		header: `{"code":105,"extFields":{"AccessKey":"rocketmq2","topic":"TopicA",` +
			`"Signature":"yvZvKMqXR7E4uBCgkiiGE2OZ9Zg="}` + javaHeaderEnd,
	},
	{
		name:   "zone",
		header: `{"code":105,"extFields":{"__ZONE_MODE":"true","__ZONE_NAME":"zone-a","topic":"TopicA"}` + javaHeaderEnd,
	},
	{
		name:   "go",
		header: `{"code":105,"language":"GO","version":317,"opaque":123456,"flag":0,"remark":"","extFields":{"topic":"TopicA"}}`,
	},
	{
		name:     "binary",
		encoding: wire.BinaryHeader,
		header: "\x00\x69\x00\x02\x01\x00\x01\xe2\x40\x00\x00\x00\x00\x00\x00\x00\x00" +
			"\x00\x00\x00\x11\x00\x05topic\x00\x00\x00\x06TopicA",
	},
}

// lookupPaths returns connections of every kind to a registry with TopicA in three zones.
func lookupPaths(tb testing.TB) map[string]remoting.Paths {
	tb.Helper()
	b := startPipes(tb, withRules(func(r *registry.Rules) { r.AdvertiseAddresses = "*={brokerName}.example" }))
	for i, zone := range []string{"zone-a", "zone-b", "杭州"} {
		r := newBroker(fmt.Sprint("b", i), fmt.Sprintf("10.0.0.%d:10911", i))
		r.zone, r.topics = zone, topics("TopicA", "TopicB")
		r.register(tb, b.client(wire.JSONHeader))
	}
	paths := map[string]remoting.Paths{}
	for name, encoding := range map[string]wire.HeaderType{"json": wire.JSONHeader, "binary": wire.BinaryHeader} {
		s := &remoting.Server{Registry: b.reg, HeaderType: encoding, Log: slog.New(slog.DiscardHandler)}
		paths[name] = remoting.NewPaths(s, false, false)
		paths[name+" advertised"] = remoting.NewPaths(s, true, false)
		paths[name+" overloaded"] = remoting.NewPaths(s, false, true)
	}
	return paths
}

// comparePaths fails if the fast path responds to f other than the general path does.
func comparePaths(t *testing.T, paths map[string]remoting.Paths, f wire.Frame) {
	t.Helper()
	for name, p := range paths {
		fast, taken := p.Fast(f)
		if !taken {
			if len(fast) > 0 {
				t.Fatalf("%s: %q was not taken, but got %q, want no output", name, f.Header, fast)
			}
			continue
		}
		fast = bytes.Clone(fast)
		if general, err := p.General(f); err != nil || !bytes.Equal(fast, general) {
			t.Fatalf("%s: want equal responses to %q\nfast    %q\ngeneral %q, %v", name, f.Header, fast, general, err)
		}
	}
}

func FuzzLookupPaths(f *testing.F) {
	replacements := map[string][]string{
		`TopicA`: {`Absent`, ``, `主题`, `Top"ic`, `\u0054`, "Topic\n", "Topic\xff", `x","topic":"TopicA`},
		`123456`: {`-1`, `-0`, `007`, `-2147483648`, `2147483648`, `18446744073709551617`, `"7"`, `1e3`, `-`},
		`zone-a`: {`ZONE-B`, `杭州`, `elsewhere`, ` `, "\u3000", ``},
		`true`:   {`TRUE`, `1`},
		`"flag":0`: {
			`"flag":1`, `"flag":2`, `"flag":02`, `"code":106`, `"remark":null`, `"extFields":null`,
			`"extFields":{"a":"b"}`, `"extFields":{"topic":"TopicA"}`,
		},
		`"topic"`: {`"acceptStandardJsonOnly":"true","topic"`, strings.Repeat(`"":"",`, wire.MaxFields) + `"topic"`},
	}
	for _, c := range clientLookups {
		isBinary := c.encoding == wire.BinaryHeader
		f.Add([]byte(c.header), isBinary)
		for old, others := range replacements {
			for _, other := range others {
				if header := strings.Replace(c.header, old, other, 1); header != c.header {
					f.Add([]byte(header), isBinary)
				}
			}
		}
	}
	ext := fields("topic", "TopicA", wire.FieldZoneMode, "true", wire.FieldZoneName, "zone-b", wire.FieldZoneName, "")
	frame, err := wire.Request(wire.GetRouteInfoByTopic, ext, nil).AppendTo(nil, wire.BinaryHeader)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(frame[8:], true)
	paths := lookupPaths(f)
	f.Fuzz(func(t *testing.T, header []byte, isBinary bool) {
		frame := wire.Frame{Header: header}
		if isBinary {
			frame.Type = wire.BinaryHeader
		}
		comparePaths(t, paths, frame)
	})
}

func TestLookupPathsAgreeOnDamagedHeaders(t *testing.T) {
	paths := lookupPaths(t)
	for _, c := range clientLookups {
		compare := func(parts ...[]byte) {
			comparePaths(t, paths, wire.Frame{Type: c.encoding, Header: slices.Concat(parts...)})
		}
		header := []byte(c.header)
		for i := range header {
			compare(header[:i])
			compare(header[:i], header[i+1:])
			for _, b := range []byte("\x00\x01\x02\n \"\\,:{}-09e\x7f\x80\xff") {
				compare(header[:i], []byte{b}, header[i+1:])
				compare(header[:i+1], []byte{b}, header[i+1:])
			}
		}
	}
}

func TestClientLookupsAllocateNothing(t *testing.T) {
	for name, p := range lookupPaths(t) {
		for _, c := range clientLookups {
			for _, topic := range []string{"TopicA", "Absent"} {
				f := wire.Frame{Type: c.encoding, Header: []byte(strings.Replace(c.header, "TopicA", topic, 1))}
				response, taken := p.Fast(f)
				if !taken {
					t.Fatalf("%s, %s, %s: not on the fast path", name, c.name, topic)
				}
				wantAdvertised := topic == "TopicA" && strings.HasSuffix(name, "advertised")
				if bytes.Contains(response, []byte("b0.example:10911")) != wantAdvertised {
					t.Errorf("%s, %s, %s: wrong addresses in %q, want advertised: %t", name, c.name, topic, response, wantAdvertised)
				}
				if n := testing.AllocsPerRun(100, func() { p.Fast(f) }); n != 0 && !raceEnabled {
					t.Errorf("%s, %s, %s: %v allocations, want 0", name, c.name, topic, n)
				}
			}
		}
	}
}

// Only the first request of a connection always takes the general path.
func TestClientListAppliesToEveryLookup(t *testing.T) {
	b := startPipes(t, with(func(s *remoting.Server) {
		s.Access.Lists = map[remoting.Sender][]netip.Prefix{remoting.Clients: {netip.MustParsePrefix("10.1.0.0/16")}}
	}))
	for ip, want := range map[string]wire.ResponseCode{"10.1.0.1": wire.TopicNotExist, "10.2.0.1": wire.NoPermission} {
		c := b.dialFrom(ip)
		for i := range 3 {
			if resp := call(t, c, wire.GetRouteInfoByTopic, fields("topic", "T"), nil); resp.Code != int32(want) {
				t.Errorf("lookup %d from %s: %s, want %v", i, ip, formatResponse(resp), want)
			}
		}
	}
}

// BenchmarkLookupPaths measures a lookup from its header to its response, without a socket.
func BenchmarkLookupPaths(b *testing.B) {
	paths := lookupPaths(b)
	plain, advertised := paths["json"], paths["json advertised"]
	for _, c := range clientLookups {
		f := wire.Frame{Type: c.encoding, Header: []byte(c.header)}
		measure := func(path string, serve func()) {
			b.Run(c.name+"/"+path, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					serve()
				}
			})
		}
		measure("fast", func() { plain.Fast(f) })
		measure("advertised", func() { advertised.Fast(f) })
		measure("general", func() { _, _ = plain.General(f) })
	}
}
