package addrlist

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for _, list := range []string{
		"a:1;[::1]:2", "a:1,[::1]:2", "a:1;;[::1]:2;", " a:1\r\n[::1]:2\r", "a:1；[::1]:2",
		"http://a:1;http://[::1]:2/", `"a:1;[::1]:2"`, "'a:1', '[::1]:2'", "a:1;::1:2", "a:1;http://::1:2",
	} {
		if got := Split(list); !slices.Equal(got, []string{"a:1", "[::1]:2"}) {
			t.Errorf("%q: got %q", list, got)
		}
	}
	for _, wrong := range []string{"a", "a:", "a:65536", "fd00::1", "https://a:1", "http://a", "http://a:8080/rocketmq/nsaddr"} {
		if got := Split(wrong); !slices.Equal(got, []string{wrong}) || Valid(wrong) {
			t.Errorf("%q is accepted as %q", wrong, got)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`"http://a:1/;;b:2"`)
	f.Fuzz(func(t *testing.T, list string) {
		addrs := Split(list)
		if again := Split(strings.Join(addrs, ";")); !slices.Equal(addrs, again) {
			t.Errorf("%q is read again as %q", addrs, again)
		}
	})
}
