package kvfile_test

import (
	"strings"
	"testing"

	"fingerpost/internal/kvfile"
)

const olderTable = `{"configTable":{"n":{"k":"older"}}}`

func TestEditedTableIsNeverReplaced(t *testing.T) {
	for _, c := range []struct{ text, want, fail string }{
		{text: "{\"configTable\":{\"n\":{\"k\":\"\xb6\xa9\xb5\xa5\"}}}", want: "订单"},
		{text: "{\"configTable\":{\"n\":{\"k\":\"\xd3\x86\x86\xce\"}}}", want: "訂單"},
		{text: "{\"configTable\":{\"n\":{\"k\":\"\xd7\xb4\xcc\xac\"}}}", want: "\u05f4\u032c"}, // 状态 in GBK, but also UTF-8
		{text: "\xff\xfe" + strings.Join(strings.Split(`{"configTable":{"n":{"k":"v"}}}`, ""), "\x00") + "\x00", want: "v"},
		{text: "{\"configTable\":{\"n\":{\"k\":\"a,}\",\n},},}", want: "a,}"},
		{text: "// \"\n" + `{"configTable":{"n":{"k":"\"http://a", /* c */}}} // c`, want: `"http://a`},
		{text: `{"configTable":{"n":{"k":1.50}}}`, want: "1.50"},
		{text: `{"configTable":{"n":{"k":true}}}`, want: "true"},
		{text: `{'configTable':{'n':{'k':'a\'b"c//d:8,}\"\\'}}} // it's`, want: `a'b"c//d:8,}"\`},
		{text: `{configTable:{n :{k:"it\'s a:'8'\\'"}}}`, want: `it's a:'8'\'`},
		{text: "/*\n*/{configTable\n:{n:{k:v}}}", fail: "line 3: "},
		{text: `{'configTable':{'n':{'k':'v}}}`, fail: "line 1: "},
		{text: "{\"configTable\":{\"n\":{\"k\":\"v\"\n\"l\":\"w\"}}}", fail: "line 2: "},
		{text: "{\"configTable\":{\n\"k\":\"v\"}}", fail: "line 2: expected an object"},
		{text: "{\"configTable\":{\"n\":{\n\"k\":\"M\xfcller\"}}}", fail: "line 2 is not UTF-8: convert"},
	} {
		m := newMemFS()
		m.put(path, c.text)
		m.put(path+".bak", olderTable)
		table, _, err := kvfile.LoadTable(kvfile.NewTable(path, m))
		if table["n"]["k"] != c.want || (err == nil) != (c.fail == "") || err != nil && !strings.Contains(err.Error(), c.fail) {
			t.Errorf("%q: got %q, %v; want %q, %s", c.text, table, err, c.want, c.fail)
		}
		if now, _ := m.ReadFile(path); string(now) != c.text {
			t.Errorf("%q was replaced by %q", c.text, now)
		}
	}
}

func TestTruncatedTableIsRestored(t *testing.T) {
	const whole = `{"configTable":{"n":{"k":"订单 \"http://a\"","l":"v"}}}`
	for size := range len(whole) {
		for _, text := range []string{whole[:size], whole[:size] + "\x00\x00\x00\x00"} {
			m := newMemFS()
			m.put(path, text)
			m.put(path+".bak", olderTable)
			if table, _, err := kvfile.LoadTable(kvfile.NewTable(path, m)); table["n"]["k"] != "older" {
				t.Errorf("%q: got %q, %v", text, table, err)
			}
		}
	}
}
