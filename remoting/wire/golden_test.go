package wire

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// recorded is one line of testdata/frames/frames.jsonl; see the README there.
type recorded struct {
	File, Server, Scenario, Dir string
	Seq                         int
	Asked                       RequestCode
	Undecodable                 bool
	Frame                       string
	bytes                       []byte
}

func (r *recorded) String() string {
	return fmt.Sprintf("%s:%d %s %d %s", r.File, r.Seq, r.Dir, r.Asked, r.Scenario)
}

func recordedFrames(tb testing.TB) []*recorded {
	tb.Helper()
	file, err := os.Open("testdata/frames/frames.jsonl")
	if err != nil {
		tb.Fatal(err)
	}
	defer file.Close()
	var all []*recorded
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		r := &recorded{}
		if err := json.Unmarshal(lines.Bytes(), r); err != nil {
			tb.Fatal(err)
		}
		if r.bytes, err = hex.DecodeString(r.Frame); err != nil {
			tb.Fatal(err)
		}
		all = append(all, r)
	}
	if err := lines.Err(); err != nil || len(all) < 300 {
		tb.Fatalf("%d recorded frames, %v, want at least 300", len(all), err)
	}
	return all
}

// Every recorded frame of a real program can be decoded, and those written by Java are encoded
// to the same bytes.
func TestRecordedHeaders(t *testing.T) {
	again := 0
	for _, r := range recordedFrames(t) {
		if r.Undecodable {
			if f, size, ok, err := SplitFrame(r.bytes, 0); err == nil && ok {
				if err := (&Command{}).Decode(f); err == nil {
					t.Errorf("%v: broken bytes were read (%d), want an error", r, size)
				}
			}
			continue
		}
		f := split(t, r.bytes)
		var c Command
		if err := c.Decode(f); err != nil {
			t.Errorf("%v: %v", r, err)
			continue
		}
		if c.IsResponse() != (r.Dir == "resp") {
			t.Errorf("%v: flag %d, want direction %s", r, c.Flag, r.Dir)
		}
		if !c.IsResponse() && RequestCode(c.Code) != r.Asked {
			t.Errorf("%v: code %d, want %d", r, c.Code, r.Asked)
		}
		if c.Language != Java {
			continue // written by a script, in an order of its own
		}
		got, err := c.AppendTo(nil, f.Type)
		if err != nil {
			t.Errorf("%v: %v", r, err)
		}
		if diff := cmp.Diff(string(r.bytes), string(got)); diff != "" {
			t.Errorf("%v (-recorded +written):\n%s", r, diff)
		}
		again++
	}
	if again < 150 {
		t.Errorf("only %d frames were written again, want at least 150", again)
	}
}

// bodyCheck decodes a body and encodes it again; exact means that the bytes must be the same.
type bodyCheck func(r *recorded, c *Command) (again []byte, exact bool, err error)

var javaNull = regexp.MustCompile(`\[null|,null`)

// All recorded bodies can be decoded, and the exact encoders write the same bytes as the Java
// NameServer 5.5.0.
func TestRecordedBodies(t *testing.T) {
	topicList := func(_ *recorded, c *Command) ([]byte, bool, error) {
		l, err := DecodeTopicList(c.Body)
		if err != nil {
			return nil, false, err
		}
		return l.AppendJSON(nil), true, nil
	}
	kvTable := func(_ *recorded, c *Command) ([]byte, bool, error) {
		kvs, err := DecodeKVTable(c.Body)
		return AppendKVTable(nil, kvs), true, err
	}
	dataVersion := func(_ *recorded, c *Command) ([]byte, bool, error) {
		v, ok, err := DecodeDataVersion(c.Body, 0)
		if err == nil && !ok {
			err = fmt.Errorf("no data version in %q", c.Body)
		}
		// Brokers of 4.x have no state version.
		return v.AppendJSON(nil), strings.Contains(string(c.Body), "stateVersion"), err
	}
	answers := map[RequestCode]bodyCheck{
		RegisterBroker:       kvTable,
		GetKVListByNamespace: kvTable,
		QueryDataVersion:     dataVersion,
		GetRouteInfoByTopic: func(r *recorded, c *Command) ([]byte, bool, error) {
			route, err := DecodeRoute(c.Body)
			if err != nil {
				return nil, false, err
			}
			d := Legacy
			if strings.Contains(string(c.Body), `{"0":`) {
				d = Strict
			}
			return route.AppendJSON(nil, d), r.Server == "5.5.0", nil
		},
		GetBrokerClusterInfo: func(r *recorded, c *Command) ([]byte, bool, error) {
			info, err := DecodeClusterInfo(c.Body)
			if err != nil {
				return nil, false, err
			}
			// After a broker without a name has registered, the list of its cluster has a null.
			return info.AppendJSON(nil), r.Server == "5.5.0" && !javaNull.Match(c.Body), nil
		},
		GetBrokerMemberGroup: func(_ *recorded, c *Command) ([]byte, bool, error) {
			g, err := decodeMemberGroup(c.Body)
			if err != nil {
				return nil, false, err
			}
			return g.AppendJSON(nil), true, nil
		},
		GetAllTopicListFromNamesrv:   topicList,
		GetTopicsByCluster:           topicList,
		GetSystemTopicListFromNS:     topicList,
		GetUnitTopicList:             topicList,
		GetHasUnitSubTopicList:       topicList,
		GetHasUnitSubUnunitTopicList: topicList,
	}
	seen := map[RequestCode]int{}
	for _, r := range recordedFrames(t) {
		check := answers[r.Asked]
		if r.Dir != "resp" || check == nil {
			continue
		}
		c := decode(t, r.bytes)
		if c.Body == nil {
			continue
		}
		got, exact, err := check(r, c)
		if err != nil {
			t.Errorf("%v: %v", r, err)
			continue
		}
		if exact {
			seen[r.Asked]++
			if diff := cmp.Diff(string(c.Body), string(got)); diff != "" {
				t.Errorf("%v (-recorded +written):\n%s", r, diff)
			}
		}
	}
	for code := range answers {
		if seen[code] == 0 {
			t.Errorf("no answer to %d was written again", code)
		}
	}
}

// Every recorded registration decodes to the same topics as with the standard JSON package,
// and its checksum is right.
func TestRecordedRegistrations(t *testing.T) {
	plain, compressed := 0, 0
	for _, r := range recordedFrames(t) {
		if r.Asked != RegisterBroker || r.Dir != "req" {
			continue
		}
		c := decode(t, r.bytes)
		h := c.Ext.RegisterBrokerHeader()
		if want := h.BodyCRC.Value; want != 0 && want != int64(BodyCRC(c.Body)) && !strings.Contains(r.Scenario, "sum") && !strings.Contains(r.Scenario, "crc") {
			t.Errorf("%v: checksum %d, of the body %d, want them equal", r, want, BodyCRC(c.Body))
		}
		reg, err := DecodeRegister(c.Body, c.Version, h.Compressed, 0)
		if strings.Contains(r.Scenario, "no JSON") {
			if err == nil {
				t.Errorf("%v: was read, want an error", r)
			}
			continue
		}
		if err != nil {
			t.Errorf("%v: %v", r, err)
			continue
		}
		got := map[string]TopicConfig{}
		for _, x := range reg.Topics {
			got[x.Name] = x
		}
		if isZlib(c.Body) {
			compressed++
			if len(got) == 0 || got["DefaultCluster"].Perm != 7 {
				t.Errorf("%v: topics %v, want DefaultCluster with perm 7", r, got)
			}
			continue
		}
		if len(c.Body) == 0 {
			continue
		}
		plain++
		want, dv := plainTopics(t, r, c.Body)
		if diff := cmp.Diff(want, got, cmp.Transformer("empty", func(f []Field) Fields { return append(Fields{}, f...) })); diff != "" {
			t.Errorf("%v: topics (-want +got):\n%s", r, diff)
		}
		if reg.DataVersion != dv {
			t.Errorf("%v: data version %+v, want %+v", r, reg.DataVersion, dv)
		}
	}
	if plain < 10 || compressed < 2 {
		t.Errorf("%d plain and %d compressed registrations, want at least 10 and 2", plain, compressed)
	}
}

var bareKey = regexp.MustCompile(`([{,])(-?\d+):`)

// plainTopics decodes a registration with the standard library.
func plainTopics(t *testing.T, r *recorded, body []byte) (map[string]TopicConfig, DataVersion) {
	t.Helper()
	var doc struct {
		Wrapper struct {
			DataVersion DataVersion
			Topics      map[string]struct {
				TopicName                           string
				ReadQueueNums, WriteQueueNums, Perm int32
				TopicSysFlag                        int32
				Order                               bool
				Attributes                          map[string]string
				TopicFilterType                     string
			} `json:"topicConfigTable"`
		} `json:"topicConfigSerializeWrapper"`
	}
	if err := json.Unmarshal(bareKey.ReplaceAll(body, []byte(`$1"$2":`)), &doc); err != nil {
		t.Fatalf("%v: %v", r, err)
	}
	topics := map[string]TopicConfig{}
	for _, c := range doc.Wrapper.Topics {
		topic := TopicConfig{
			Name: c.TopicName, ReadQueues: c.ReadQueueNums, WriteQueues: c.WriteQueueNums, Perm: c.Perm,
			SysFlag: c.TopicSysFlag, Order: c.Order,
		}
		for k, v := range c.Attributes {
			topic.Attributes = append(topic.Attributes, Field{k, v})
		}
		if len(topic.Attributes) > 1 {
			t.Fatalf("%v: sort the attributes here", r)
		}
		topic.MultiTag = c.TopicFilterType == multiTag
		topics[topic.Name] = topic
	}
	return topics, doc.Wrapper.DataVersion
}
