package wire

import (
	"strconv"
	"strings"
	"testing"
)

// checkLookup fails if f is read as a lookup but the full decoder returns something else. It
// reports whether f was read as a lookup.
func checkLookup(t *testing.T, f Frame) bool {
	t.Helper()
	var q Lookup
	if !q.Read(f) {
		return false
	}
	var c Command
	if err := c.Decode(f); err != nil {
		t.Fatalf("%q is read as a lookup, the decoder says %v", f.Header, err)
	}
	topic, _ := c.Ext.Get(FieldTopic)
	switch {
	case RequestCode(c.Code) != GetRouteInfoByTopic, c.Flag != 0, c.Version != q.Version, len(c.Ext) != 1,
		topic != string(q.Topic), topic == "", strconv.Itoa(int(c.Opaque)) != string(q.Opaque):
		t.Fatalf("%q: lookup %+v, decoder %+v, want them to agree", f.Header, q, c)
	}
	return true
}

const javaLookup = `{"code":105,"extFields":{"topic":"%RETRY%g"},"flag":0,"language":"JAVA","opaque":2147483647,"serializeTypeCurrentRPC":"JSON","version":479}`

func TestLookup(t *testing.T) {
	if !checkLookup(t, Frame{Type: JSONHeader, Header: []byte(javaLookup)}) {
		t.Error("what Java clients write is no lookup")
	}
	for old, others := range map[string][]string{
		`105`:        {`106`, `"105"`, `105.0`, `+105`},
		`%RETRY%g`:   {``, `\u0054`, `中`, "\xff", "\x7f", "a\nb", `a","topic":"b`},
		`2147483647`: {`2147483648`, `99999999999999999999`, `-1`, `07`, ``, `null`, `"7"`, `7.5`},
		`479`:        {`2147483648`, ``, `-1`, `479,"version":480`},
		`"flag":0`:   {`"flag":2`, ` "flag":0`, `"flag":0,"remark":"r"`},
		`JAVA`:       {`GO`},
		`}`:          {``, `} `, `}x`},
		`{"code"`:    {``, ` {"code"`, `{"x":1,"code"`},
		`"}`:         {`","__ZONE_MODE":"true"}`},
	} {
		for _, other := range others {
			at := strings.LastIndex(javaLookup, old)
			header := javaLookup[:at] + other + javaLookup[at+len(old):]
			if checkLookup(t, Frame{Type: JSONHeader, Header: []byte(header)}) {
				t.Errorf("read as a lookup: %q, want it refused", header)
			}
		}
	}
	if checkLookup(t, Frame{Type: BinaryHeader, Header: []byte(javaLookup)}) {
		t.Error("a binary header is read as a lookup")
	}
}

// Recorded requests of real Java clients are read as lookups.
func TestLookupsRecorded(t *testing.T) {
	taken := 0
	for _, r := range recordedFrames(t) {
		if r.Undecodable {
			continue
		}
		f := split(t, r.bytes)
		ok := checkLookup(t, f)
		c := decode(t, r.bytes)
		topic, has := c.Ext.Get(FieldTopic)
		if r.Asked == GetRouteInfoByTopic && r.Dir == "req" && has && topic != "" && c.Language == Java && f.Type == JSONHeader && !ok {
			t.Errorf("%v: not taken: %q, want it read as a lookup", r, f.Header)
		}
		if ok {
			taken++
		}
	}
	if taken < 5 {
		t.Errorf("only %d were taken, want at least 5", taken)
	}
}
