package wire

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

const testNow = 1_700_000_000_123

func decodeRegistration(body []byte, v Version, compressed bool) (*RegisterBody, error) {
	return DecodeRegister(body, v, compressed, testNow)
}

// brief returns a registration as one line: topic r w perm sysflag, then all unusual values.
func (r *RegisterBody) brief() string {
	if r == nil {
		return "nothing"
	}
	var b strings.Builder
	for _, t := range r.Topics {
		fmt.Fprintf(&b, "%s %d/%d %d", t.Name, t.ReadQueues, t.WriteQueues, t.Perm)
		if t.SysFlag != 0 {
			fmt.Fprintf(&b, " sys%d", t.SysFlag)
		}
		if t.Order {
			b.WriteString(" order")
		}
		if t.MultiTag {
			b.WriteString(" filter:MULTI_TAG")
		}
		for _, a := range t.Attributes {
			fmt.Fprintf(&b, " %s=%s", a.Name, a.Value)
		}
		b.WriteString("; ")
	}
	for topic, m := range r.Mappings {
		fmt.Fprintf(&b, "%s->%s %v; ", topic, m.Broker, m.IDs)
	}
	if v := r.DataVersion; v != (DataVersion{}) {
		fmt.Fprintf(&b, "v%d,%d,%d; ", v.StateVersion, v.Counter, v.Timestamp)
	}
	switch {
	case r.FilterServers == nil:
		b.WriteString("filters null; ")
	case len(r.FilterServers) > 0:
		fmt.Fprintf(&b, "filters %q; ", r.FilterServers)
	}
	if r.Skipped > 0 {
		fmt.Fprintf(&b, "skipped %d; ", r.Skipped)
	}
	return strings.TrimSuffix(b.String(), "; ")
}

// wrap returns a registration body with these topics and the members after them.
func wrap(topics, rest string) string {
	return `{"topicConfigSerializeWrapper":{"dataVersion":{"counter":1,"stateVersion":0,"timestamp":5},"topicConfigTable":{` + topics + `}` + rest + `}}`
}

// topicWith returns a body with one topic T that has an additional member.
func topicWith(member string) string { return wrap(`"T":{"topicName":"T",`+member+`}`, "") }

func mappings(table string) string { return wrap("", `,"topicQueueMappingInfoMap":`+table) }

// The results of the Java code of 5.5.0, except where a comment names a difference.
func TestRegisterJSON(t *testing.T) {
	const v = "v0,1,5"
	missing := fmt.Sprintf("v0,0,%d", testNow)
	tests := []struct{ in, want string }{
		{`{}`, missing},
		{`{"x":1}`, missing},
		{`{"topicConfigSerializeWrapper":null}`, missing},
		{`{"topicConfigSerializeWrapper":""}`, missing},
		{`{"topicConfigSerializeWrapper":{}}`, missing},
		{`{"topicConfigSerializeWrapper":{"dataVersion":null}}`, missing}, // Java stores null
		{`{"topicConfigSerializeWrapper":{"topicConfigTable":null}}`, missing},
		{`{"topicConfigSerializeWrapper":{"dataVersion":{"counter":1,"stateVersion":"2","timestamp":null}}}`, "v2,1,0"},
		{`{"topicConfigSerializewrapper":{"topicConfigTable":{"T":{"topicName":"T"}}}}`, missing}, // names are exact
		{`{"dataVersion":{"counter":3},"topicConfigTable":{"T":{"topicName":"T"}}}`, missing},     // the bare table of an old broker

		{wrap(`"T":{"topicName":"T"}`, ""), "T 16/16 6; " + v},
		{wrap(`"T":{"topicName":"U"}`, ""), "U 16/16 6; " + v}, // topicName wins over the key
		{wrap(`"T":{},"U":{"topicName":"U"},"V":{"topicName":null},"W":{"topicName":""}`, ""), "U 16/16 6; " + v + "; skipped 3"},
		{wrap(`"T":{"topicName":"T","perm":"4"},`, ""), "T 16/16 4; " + v},
		{wrap(`1:{"topicName":5}`, ""), "5 16/16 6; " + v},
		{topicWith(`"readQueueNums":null,"writeQueueNums":"5","perm":1`), "T 0/5 1; " + v},
		{topicWith(`"readQueueNums":-1,"writeQueueNums":1,"topicSysFlag":3`), "T -1/1 6 sys3; " + v},
		{topicWith(`"order":"true"`), "T 16/16 6 order; " + v},
		{topicWith(`"order":null`), "T 16/16 6; " + v},
		{topicWith(`"topicFilterType":"MULTI_TAG"`), "T 16/16 6 filter:MULTI_TAG; " + v},
		{topicWith(`"topicFilterType":"NONE"`), "T 16/16 6; " + v},
		{topicWith(`"topicFilterType":null`), "T 16/16 6; " + v},
		{topicWith(`"attributes":{"message.type":"FIFO","b":1,"c":null,"d":{"e":[1, 2]}}`), `T 16/16 6 message.type=FIFO b=1 d={"e":[1, 2]}; ` + v},
		{topicWith(`"attributes":null`), "T 16/16 6; " + v},
		{topicWith(`"unknown":{"a":[1,{"b":2}]}`), "T 16/16 6; " + v},
		{topicWith(`"unknown":{1:[2]}`), "T 16/16 6; " + v}, // Java refuses unquoted keys in unknown fields
		{wrap(`"T":{"topicName":"T\u4e2d\uD83D\uDE00"}`, ""), "T中😀 16/16 6; " + v},
		{wrap("\"T\":{\"topicName\":\"T\xff\"}", ""), "T\uFFFD 16/16 6; " + v},

		{mappings(`null`), v},
		{mappings(`{}`), v},
		{mappings(`{"T":null}`), v + "; skipped 1"},                     // Java stores one that breaks routes
		{mappings(`{"T":{}}`), v + "; skipped 1"},                       // likewise
		{mappings(`{"T":{"bname":null,"epoch":1}}`), v + "; skipped 1"}, // likewise
		{mappings(`{"T":{"bname":"b","currIdMap":{1:1,0:7}}}`), "T->b [{0 7} {1 1}]; " + v},
		{mappings(`{"T":{"bname":"b","currIdMap":{"0":0,"1":"1"}}}`), "T->b [{0 0} {1 1}]; " + v},
		{mappings(`{"T":{"bname":"b","currIdMap":{0 : 1 , -2:3 , }}}`), "T->b [{-2 3} {0 1}]; " + v},
		{mappings(`{"T":{"bname":"b","currIdMap":null}}`), "T->b []; " + v},
		{wrap(`"T":{"topicName":"T"}`, `,"topicQueueMappingDetailMap":{"T":{"hostedQueues":{0:[{"gen":0,"bname":"b"}]},"currIdMap":{0:0}}},"mappingDataVersion":null`), "T 16/16 6; " + v},

		{`{"filterServerList":null}`, missing + "; filters null"},
		{`{"filterServerList":["a:1","b:2"]}`, missing + `; filters ["a:1" "b:2"]`},
		// Equal to the topic before except for the name, or nearly so.
		{wrap(`"T":{"topicName":"T"},"U":{"topicName":"U"},"V":{"topicName":"V"}`, ""), "T 16/16 6; U 16/16 6; V 16/16 6; " + v},
		{wrap(`"T":{"topicName":"T"},"\u0055":{"topicName":"U"},"x":{"topicName":"V"}`, ""), "T 16/16 6; U 16/16 6; V 16/16 6; " + v},
		{`{"filterServerList":["a",]}`, missing + `; filters ["a"]`},
		{`{"filterServerList":""}`, missing + "; filters null"},
		{`{"filterServerList":[1,null,"f",{"a":1}]}`, missing + `; filters ["1" "f" "{\"a\":1}"]`}, // Java keeps the null
	}
	for _, tt := range tests {
		t.Run(tt.in, func(t *testing.T) {
			reg, err := decodeRegistration([]byte(tt.in), V5_5_0, false)
			if err != nil {
				t.Fatal(err)
			}
			if got := reg.brief(); got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
		})
	}
}

func TestRegisterJSONRefused(t *testing.T) {
	good := wrap(`"T":{"topicName":"T"}`, "")
	refused := []string{
		`text`, `null`, `[]`, `123`, `"text"`, `{`, `true`, ` `, good + "x", good + "{}", good[:len(good)-1],
		`{"filterServerList":"f"}`, `{"filterServerList":5}`, `{"topicConfigSerializeWrapper":"x"}`, `{"topicConfigSerializeWrapper":5}`,
		`{"topicConfigSerializeWrapper":{"topicConfigTable":"x"}}`,
		`{"topicConfigSerializeWrapper":{"dataVersion":5}}`,
		`{"topicConfigSerializeWrapper":{"dataVersion":{"counter":"x"}}}`, `{"topicConfigSerializeWrapper":{"dataVersion":{"counter":{}}}}`,
		wrap(`'T':{'topicName':'T'}`, ""), wrap(`"T":{"topicName":"T"},"a\"b":{"topicName":"a"b"}`, ""),
		wrap(`"T":"x"`, ""), wrap(`"T":5`, ""),
		topicWith(`"perm":"RW"`), topicWith(`"perm":[]`), topicWith(`"readQueueNums":4294967296`), topicWith(`"perm":1.9`),
		topicWith(`"topicFilterType":'SINGLE_TAG'`), topicWith(`"attributes":"x"`),
		mappings(`"x"`), mappings(`{"T":{"currIdMap":{"x":1}}}`), mappings(`{"T":{"currIdMap":{0:"x"}}}`),
		`{"x":` + strings.Repeat(`{"x":`, 100) + `1` + strings.Repeat(`}`, 101),
	}
	for _, in := range refused {
		t.Run(in, func(t *testing.T) {
			reg, err := decodeRegistration([]byte(in), V5_5_0, false)
			be, is := errors.AsType[*BodyError](err)
			if !is {
				t.Fatalf("read as %s, error %v; want a *BodyError", reg.brief(), err)
			}
			if be.Limit || be.Error() == "" || be.Offset < 0 || be.Offset > len(in) {
				t.Errorf("error %+v, want a syntax error with an offset inside the body", be)
			}
		})
	}
}

func TestRegisterOldBroker(t *testing.T) {
	bare := `{"dataVersion":{"counter":3,"timestamp":9},"topicConfigTable":{"T":{"topicName":"T","perm":4}}}`
	for _, tt := range []struct {
		v          Version
		body, want string
	}{
		{V3_0_11 - 1, bare, "T 16/16 4; v0,3,9; filters null"},
		{0, bare, "T 16/16 4; v0,3,9; filters null"},
		{-1, bare, "T 16/16 4; v0,3,9; filters null"},
		{V3_0_11 - 1, "", "filters null"},
		{V3_0_11 - 1, "null", fmt.Sprintf("v0,0,%d; filters null", testNow)},
		{V3_0_11 - 1, wrap(`"T":{"topicName":"T"}`, ""), fmt.Sprintf("v0,0,%d; filters null", testNow)},
		{V3_0_11, bare, fmt.Sprintf("v0,0,%d", testNow)},
		{V3_0_11, "", ""},
		{V5_5_0, "", ""},
		{32767, wrap(`"T":{"topicName":"T"}`, ""), "T 16/16 6; v0,1,5"},
	} {
		reg, err := decodeRegistration([]byte(tt.body), tt.v, false)
		if err != nil {
			t.Errorf("%d %s: %v", tt.v, tt.body, err)
			continue
		}
		if got := reg.brief(); got != tt.want {
			t.Errorf("%d %s: got %s, want %s", tt.v, tt.body, got, tt.want)
		}
	}
	if _, err := decodeRegistration([]byte("text"), V3_0_11-1, false); err == nil {
		t.Error("a bare table that is no JSON was read, want an error")
	}
}

func TestBodyCRC(t *testing.T) {
	// CRC-32 of "a" is 0xE8B7BE43: its top bit is cleared.
	if got := BodyCRC([]byte("a")); got != 1756872259 {
		t.Errorf("checksum %d, want 1756872259", got)
	}
	if got := BodyCRC(nil); got != 0 {
		t.Errorf("checksum of nothing %d, want 0", got)
	}
	body := `{"filterServerList":[],"topicConfigSerializeWrapper":{"dataVersion":{"counter":3,"stateVersion":0,"timestamp":1700000000000},"mappingDataVersion":{"counter":0,"stateVersion":0,"timestamp":1},"topicConfigTable":{"TopicA":{"attributes":{"message.type":"FIFO"},"order":false,"perm":6,"readQueueNums":4,"topicFilterType":"SINGLE_TAG","topicName":"TopicA","topicSysFlag":0,"writeQueueNums":4}},"topicQueueMappingDetailMap":{},"topicQueueMappingInfoMap":{"TopicA":{"bname":"broker-a","currIdMap":{0:0,1:1},"dirty":false,"epoch":5,"scope":"__global__","topic":"TopicA","totalQueues":2}}}}`
	if got := BodyCRC([]byte(body)); got != 1487296373 {
		t.Errorf("checksum %d, want 1487296373", got)
	}
}
