package textfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

func TestRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	for _, c := range []struct{ data, want, fail string }{
		{data: "\ufeffa=中", want: "a=中"},
		{data: "\xff\xfea\x00=\x00\x2d\x4e", want: "a=中"},
		{data: "\xfe\xff\x00a\x00=\x4e\x2d", want: "a=中"},
		{data: "a\x00=\x00\x2d\x4e", want: "a=中"},
		{data: "\x00a\x00=\x4e\x2d", want: "a=中"},
		{data: "caf\xe9", want: "caf\xe9"},
		{data: "\x00\x00\x00\x00", want: "\x00\x00\x00\x00"},
		{data: "\xff\xfea\x00\n\x00b", fail: ": line 2 is not valid UTF-16"},
		{data: "a=1\nb\x00\r\x00\n\x00", fail: ": line 2 is UTF-16"},
		{data: "\xff\xfe\x00\x00a\x00\x00\x00", fail: ": the encoding is UTF-32"},
		{data: strings.Repeat("a", 21), fail: " is larger than 20 bytes"},
	} {
		if err := os.WriteFile(file, []byte(c.data), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := ReadAtMost(file, 20)
		if got != c.want || (err == nil) != (c.fail == "") || err != nil && !strings.HasPrefix(err.Error(), file+c.fail) {
			t.Errorf("%q: got %q, %v; want %q, %s", c.data, got, err, c.want, c.fail)
		}
	}
}

func TestFromGBK(t *testing.T) {
	if got, ok := FromGBK("a=\xb6\xa9\xb5\xa5\xd7\xe9"); !ok || got != "a=订单组" {
		t.Errorf("got %q, %v", got, ok)
	}
	for _, other := range []string{"订单", "\xe9gal", "a\xe7\xe3o", "\xef\xf0\xe8\xe2\xe5\xf2", "M\xfcller", "Gr\xf6\xdfe", "\xb6\xa9\xb5"} {
		if got, ok := FromGBK(other); ok || got != other {
			t.Errorf("%q was taken for the GBK of %q", other, got)
		}
	}
}

func FuzzDecode(f *testing.F) {
	for _, seed := range []string{"a=中😀", "\xff\xfea\x00", "\xb6\xa9"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		decoded, _ := Decode([]byte(text))
		if converted, ok := FromGBK(decoded); ok && !utf8.ValidString(converted) {
			t.Errorf("converted to %q", converted)
		}
		if strings.ContainsRune(text, utf8.RuneError) {
			return
		}
		wide, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
		if got, err := Decode(wide); got != text || err != nil {
			t.Errorf("from UTF-16: %q, %v", got, err)
		}
	})
}
