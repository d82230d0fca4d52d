package wire

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// value reads any JSON value. An object key that is not a string becomes its raw JSON.
func (r *Reader) value() any {
	switch r.peek() {
	case '{':
		m := map[string]any{}
		r.Each(func(name string) { m[name] = r.value() })
		return m
	case '[':
		list := []any{}
		r.Each(func(string) { list = append(list, r.value()) })
		return list
	}
	if text, ok := r.Text(); ok {
		return text
	}
	return nil
}

func readAll(body string) (map[string]any, error) {
	m := map[string]any{}
	err := Decode([]byte(body), "body", func(r *Reader) {
		r.Each(func(name string) { m[name] = r.value() })
	})
	return m, err
}

func TestReader(t *testing.T) {
	type m = map[string]any
	for body, want := range map[string]m{
		`{}`:   {},
		`null`: {},
		" {\n\"a\" : [ 1 , -2.5e3, true, null, {} ], \"b\":\"\"}\n": {"a": []any{"1", "-2.5e3", "true", nil, m{}}, "b": ""},
		`{"t":{0:4,-1:5}}`: {"t": m{"0": "4", "-1": "5"}},
		`{"t":{{"brokerName":"}","queueId":0}:{"max":27},{"q":1}:null}}`: {"t": m{`{"brokerName":"}","queueId":0}`: m{"max": "27"}, `{"q":1}`: nil}},
		`{"a\"\\\u00e9":"\t中\ud83d\ude00"}`:                              {"a\"\\é": "\t中😀"},
		"{\"a\":\"\xff\"}":                                               {"a": "\uFFFD"},
	} {
		if got, err := readAll(body); err != nil || !cmp.Equal(want, got) {
			t.Errorf("%s: error %v (-want +got):\n%s", body, err, cmp.Diff(want, got))
		}
	}
	for _, body := range []string{
		``, `{`, `{"a"`, `{"a":`, `{"a":1`, `{"a":1,,}`, `{"a" 1}`, `{"a":1 "b":2}`, `{"a":"`, `{"a":"\`, `{"a":"\x"}`, `{"a":}`, `{:1}`,
		`{}{}`, `"text"`, `{"a":[1 2]}`, `{"a":[1}}`, `{{"a":1:2}`,
		strings.Repeat(`{"a":`, maxDepth+1) + "1" + strings.Repeat("}", maxDepth+1),
		strings.Repeat(`{`, 1<<20),
		`{"a":[` + strings.Repeat("1,", maxEntries) + `1]}`,
	} {
		if got, err := readAll(body); err == nil {
			t.Errorf("%.40s: %v, want an error", body, got)
		}
	}
}

func TestErrorNamesTheEntryLimitThatApplies(t *testing.T) {
	const want = "more than 2 members and elements"
	err := decodeText("[1,2,3]", "header", 2, func(r *Reader) { r.value() })
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
