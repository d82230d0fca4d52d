package wire

import (
	"bytes"
	"encoding/json"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// allocated returns the number of bytes that f allocates. Limits must have room for concurrent
// allocations of the fuzzing engine.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// slack is the allowance for the fuzzing engine and for errors.
const slack = 128 << 10

// mustStayUnder runs f and fails if it allocates more than factor bytes for each byte of
// input, plus a constant.
func mustStayUnder(t *testing.T, input, factor, constant int, f func()) {
	t.Helper()
	if got, bound := allocated(f), uint64(input*factor+constant+slack); got > bound {
		t.Errorf("%d bytes of input cost %d bytes of memory, more than %d", input, got, bound)
	}
}

func FuzzFrame(f *testing.F) {
	for _, r := range recordedFrames(f) {
		f.Add(r.bytes)
	}
	f.Add([]byte{})
	f.Add(unhex(f, "7fffffff 00000000"))
	f.Fuzz(func(t *testing.T, b []byte) {
		const lim = 1 << 16
		frame, size, ok, err := SplitFrame(b, lim)
		if err != nil {
			if ok || size != 0 {
				t.Fatalf("an error with size %d, ok %v, want 0 and false", size, ok)
			}
			// An invalid frame stays invalid with more bytes.
			if _, _, ok, err := SplitFrame(append(bytes.Clone(b), make([]byte, 64)...), lim); ok || err == nil {
				t.Error("an invalid frame was accepted with more bytes, want an error")
			}
			return
		}
		if ok != (size >= prefixSize && size <= len(b)) || size > lim {
			t.Fatalf("size %d, ok %v of %d bytes, want ok exactly for a whole frame within the limit", size, ok, len(b))
		}
		if !ok {
			return
		}
		if prefixSize+len(frame.Header)+len(frame.Body) != size {
			t.Fatalf("header %d, body %d in a frame of %d, want the sizes to add up", len(frame.Header), len(frame.Body), size)
		}
		checkLookup(t, frame)
		var c Command
		if c.Decode(frame) == nil {
			checkAgain(t, &c)
		}
	})
}

// checkAgain writes a decoded command in both encodings and fails if decoding these returns a different command.
// Values that an encoding cannot express are ignored.
func checkAgain(t *testing.T, c *Command) {
	t.Helper()
	empty := cmp.Transformer("empty", dropEmptyFields)
	for _, typ := range []HeaderType{JSONHeader, BinaryHeader} {
		frame, err := c.AppendTo(nil, typ)
		if err != nil {
			if typ == JSONHeader {
				t.Fatal(err)
			}
			continue // a code or version beyond 16 bits
		}
		cut, _, ok, err := SplitFrame(frame, 1<<30)
		if !ok || err != nil {
			t.Fatalf("what was written is no frame: %v", err)
		}
		var got Command
		if err := got.Decode(cut); err != nil {
			t.Fatalf("%v header that was written cannot be read: %v\n%q", typ, err, cut.Header)
		}
		want := *c
		if typ == JSONHeader && !want.Language.hasName() {
			want.Language = Java // left out, as null is
		}
		if typ == BinaryHeader { // a binary header treats empty strings and empty extFields as absent
			want.HasRemark = want.Remark != ""
			want.Ext = nil
			for _, f := range c.Ext {
				if f.Name != "" && f.Value != "" {
					want.Ext = append(want.Ext, f)
				}
			}
			want.HasExt = len(c.Ext) > 0
		}
		if diff := cmp.Diff(&want, &got, empty); diff != "" {
			t.Fatalf("%v (-want +got):\n%s", typ, diff)
		}
	}
}

func addHeaders(f *testing.F, typ HeaderType) {
	for _, r := range recordedFrames(f) {
		if frame, _, ok, err := SplitFrame(r.bytes, 0); ok && err == nil && frame.Type == typ {
			f.Add(frame.Header)
		}
	}
}

func fuzzHeader(t *testing.T, typ HeaderType, header []byte) {
	if len(header) > 1<<16 {
		return
	}
	var c Command
	var err error
	frame := Frame{Type: typ, Header: header}
	mustStayUnder(t, len(header), 8, 32<<10, func() { err = c.Decode(frame) })
	took := checkLookup(t, frame)
	if err != nil {
		if took {
			t.Error("an invalid header was read as a lookup, want it refused")
		}
		return
	}
	if len(c.Ext) > MaxFields {
		t.Errorf("%d fields, want at most %d", len(c.Ext), MaxFields)
	}
	checkAgain(t, &c)
}

func FuzzHeaderJSON(f *testing.F) {
	addHeaders(f, JSONHeader)
	f.Add([]byte(`{'a':[{"b":1e5},null,true,],"extFields":{"x":{"y":"\u0041"}},"opaque":"12x",/*c*/}`))
	f.Fuzz(func(t *testing.T, header []byte) { fuzzHeader(t, JSONHeader, header) })
}

func FuzzHeaderBinary(f *testing.F) {
	addHeaders(f, BinaryHeader)
	f.Fuzz(func(t *testing.T, header []byte) { fuzzHeader(t, BinaryHeader, header) })
}

// FuzzLookup builds headers that resemble those of a lookup, because random bytes never do.
func FuzzLookup(f *testing.F) {
	f.Add("TopicA", "2", "513")
	f.Add(`a","topic":"b`, "-1", `3,"opaque":7`)
	f.Fuzz(func(t *testing.T, topic, opaque, version string) {
		if len(topic)+len(opaque)+len(version) > 1<<12 {
			return
		}
		header := slices.Concat(lookupBeforeTopic, []byte(topic), lookupBeforeOpaque, []byte(opaque), lookupBeforeVersion, []byte(version), []byte("}"))
		checkLookup(t, Frame{Type: JSONHeader, Header: header})
	})
}

func addBodies(f *testing.F, take func(r *recorded) bool) {
	for _, r := range recordedFrames(f) {
		if frame, _, ok, err := SplitFrame(r.bytes, 0); ok && err == nil && frame.Body != nil && take(r) {
			f.Add(frame.Body)
		}
	}
}

func fuzzRegister(t *testing.T, body []byte, v Version, compressed bool) {
	if len(body) > 1<<16 {
		return
	}
	// A compressed body may inflate to a thousand times its size.
	constant, factor := 64<<10, 64
	if compressed || isZlib(body) {
		constant = 2<<20 + 256<<10
	}
	mustStayUnder(t, len(body), factor, constant, func() { _, _ = DecodeRegister(body, v, compressed, testNow) })

	reg, err := decodeRegistration(body, v, compressed)
	if err != nil {
		return
	}
	// Encoding and decoding it again returns the same.
	again := &RegisterBody{DataVersion: reg.DataVersion, Topics: reg.Topics, FilterServers: reg.FilterServers}
	got, err := decodeRegistration(RegisterJSON(again), V5_5_0, false)
	if err != nil {
		t.Fatalf("what was written cannot be read: %v", err)
	}
	reg.Mappings = nil
	if reg.FilterServers == nil {
		reg.FilterServers = []string{} // what is written is always a list
	}
	if want := reg.brief(); reg.Skipped == 0 && got.brief() != want {
		t.Fatalf("written and read: %s, want %s", got.brief(), want)
	}
}

func FuzzRegisterJSON(f *testing.F) {
	addBodies(f, func(r *recorded) bool { return r.Asked == RegisterBroker && r.Dir == "req" })
	f.Add([]byte(topicWith(`"attributes":{"a":"b"}`)))
	f.Add([]byte(mappings(`{"T":{"bname":"b","currIdMap":{1:1,0:7}}}`)))
	f.Fuzz(func(t *testing.T, body []byte) {
		fuzzRegister(t, body, V5_5_0, false)
		fuzzRegister(t, body, V3_0_11-1, false)
	})
}

func FuzzRegisterCompressed(f *testing.F) {
	f.Add(unhex(f, javaCompressed), false)
	addInflated := func(b []byte) { f.Add(b, true) }
	addInflated(oneTopic(`T 4 4 6 SINGLE_TAG {"a":"b"}`).b)
	addInflated(new(stream).entry(compressedVersion).count(0).entry(`["f"]`).count(1).entry(`{"bname":"b","topic":"T","currIdMap":{0:3}}`).b)
	f.Fuzz(func(t *testing.T, body []byte, deflate bool) {
		if deflate { // the fuzzer cannot produce a valid zlib checksum
			if len(body) > 1<<14 {
				return
			}
			body = (&stream{body}).deflate()
		}
		fuzzRegister(t, body, V5_5_0, true)
		fuzzRegister(t, body, V4_9_4, true)
	})
}

func FuzzRoute(f *testing.F) {
	addBodies(f, func(r *recorded) bool { return r.Asked == GetRouteInfoByTopic || r.Asked == RegisterTopicInNamesrv })
	f.Add([]byte(fullRouteLegacy))
	f.Add([]byte(fullRouteStrict))
	f.Fuzz(func(t *testing.T, body []byte) {
		if len(body) > 1<<16 {
			return
		}
		var route *Route
		var err error
		mustStayUnder(t, len(body), 256, 64<<10, func() { route, err = DecodeRoute(body) })
		if err != nil {
			return
		}
		for _, d := range []Dialect{Legacy, Strict} {
			text := route.AppendJSON(nil, d)
			got, err := DecodeRoute(text)
			if err != nil {
				t.Fatalf("what was written cannot be read: %v\n%s", err, text)
			}
			if again := got.AppendJSON(nil, d); !bytes.Equal(text, again) {
				t.Fatalf("want the same bytes after a round trip:\n%s\n%s", text, again)
			}
		}
	})
}

// FuzzReader reads values of every kind.
func FuzzReader(f *testing.F) {
	addHeaders(f, JSONHeader)
	for _, s := range []string{
		`{"a":[1,2,{"b":null}],"c":"d\n\u4e2d",1:-1.5e3}`, `[[[]]]`, `"\uD83D\uDE00"`, `12x`, `-`, `{{"a":1}:2}`, `{"a":}`, `[1,]`,
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		if len(in) > 1<<14 {
			return
		}
		var text string
		var n int32
		var ok bool
		for _, read := range []func(*Reader){
			func(r *Reader) { text, _ = r.Text() }, func(r *Reader) { r.Each(func(string) { r.Int() }) },
			func(r *Reader) { r.Object("a", &n, "b", &text, "c", &ok) }, func(r *Reader) { r.readFields(nil) },
			func(r *Reader) { r.readStrings() }, new(BrokerData).read, new(TopicMapping).read,
		} {
			if err := Decode(in, "value", read); err != nil && !strings.HasPrefix(err.Error(), "value, byte ") {
				t.Fatal(err)
			}
		}
		if _, err := readAll(string(in)); err != nil && !strings.Contains(err.Error(), "nested too deep") {
			var standard map[string]any
			if json.Unmarshal(in, &standard) == nil {
				t.Errorf("standard JSON: %v, want no error", err)
			}
		}
	})
}

// FuzzAnswers reads the bodies of responses.
func FuzzAnswers(f *testing.F) {
	addBodies(f, func(r *recorded) bool { return r.Dir == "resp" && r.Asked != GetNamesrvConfig })
	f.Fuzz(func(t *testing.T, body []byte) {
		if len(body) > 1<<14 {
			return
		}
		check := func(name string, write func() ([]byte, error), read func([]byte) ([]byte, error)) {
			text, err := write()
			if err != nil {
				return
			}
			again, err := read(text)
			if err != nil || !bytes.Equal(text, again) {
				t.Fatalf("%s: %v, want the same bytes after a round trip:\n%s\n%s", name, err, text, again)
			}
		}
		cluster := func(b []byte) ([]byte, error) {
			c, err := DecodeClusterInfo(b)
			if err != nil {
				return nil, err
			}
			return c.AppendJSON(nil), nil
		}
		group := func(b []byte) ([]byte, error) {
			g, err := decodeMemberGroup(b)
			if err != nil {
				return nil, err
			}
			return g.AppendJSON(nil), nil
		}
		list := func(b []byte) ([]byte, error) {
			l, err := DecodeTopicList(b)
			if err != nil {
				return nil, err
			}
			return l.AppendJSON(nil), nil
		}
		table := func(b []byte) ([]byte, error) {
			kvs, err := DecodeKVTable(b)
			return AppendKVTable(nil, kvs), err
		}
		version := func(b []byte) ([]byte, error) {
			v, _, err := DecodeDataVersion(b, testNow)
			return v.AppendJSON(nil), err
		}
		for name, f := range map[string]func([]byte) ([]byte, error){
			"GET_BROKER_CLUSTER_INFO": cluster, "GET_BROKER_MEMBER_GROUP": group, "GET_ALL_TOPIC_LIST_FROM_NAMESERVER": list,
			"GET_KVLIST_BY_NAMESPACE": table, "QUERY_DATA_VERSION": version,
		} {
			check(name, func() ([]byte, error) { return f(body) }, f)
		}
	})
}
