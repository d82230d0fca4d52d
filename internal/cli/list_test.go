package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

func TestListReachesItsLimitAlthoughPagesEndEarly(t *testing.T) {
	for form, pageOfOne := range map[string]string{
		"json": `{"items":["event"],"next":"%s"}`,
		"text": "HEADLINE\nevent\n# shown 1; the next page: after=%s\n",
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", map[string]string{"json": "application/json", "text": "text/plain"}[form])
			fmt.Fprintf(w, pageOfOne, r.URL.Query().Get("limit"))
		}))
		t.Cleanup(node.Close)
		var out strings.Builder
		env := &Env{
			Ctx: t.Context(), Stdout: &out, Stderr: io.Discard,
			Local:    func(string) (string, string, error) { return node.URL, "", nil },
			OldForms: func(string) bool { return false },
		}
		server := &Server{URL: node.URL, Timeout: time.Minute, Form: form}
		if err := server.list(env, url.Values{}, 3, "events"); err != nil || strings.Count(out.String(), "event") != 3 {
			t.Errorf("%s: got %q and the error %v, want three events", form, out.String(), err)
		}
		if want := "# shown 3; the next page: after=1\n"; form == "text" && !strings.HasSuffix(out.String(), want) {
			t.Errorf("got %q, want it to end with %q", out.String(), want)
		}
	}
}
