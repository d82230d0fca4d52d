package httpapi

import (
	"net/url"
	"strings"
	"testing"
)

func FuzzCanonicalPath(f *testing.F) {
	f.Add("%RETRY%a/b")
	f.Fuzz(func(t *testing.T, name string) {
		u, err := url.ParseRequestURI("/x/" + url.PathEscape(name))
		if err != nil {
			t.Fatal(err)
		}
		segment := strings.TrimPrefix(canonicalPath(u), "/x/")
		if got, err := url.PathUnescape(segment); got != name || err != nil || strings.Contains(segment, "/") {
			t.Errorf("%q became %q, want one segment that decodes to the name", name, segment)
		}
	})
}
