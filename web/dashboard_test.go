package web

import (
	"bytes"
	"compress/gzip"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"fingerpost/static"
)

func newDashboard(t *testing.T) *Dashboard {
	t.Helper()
	return NewDashboard(static.FS)
}

func ask(d *Dashboard, method, path string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	return w
}

func TestFailedPreconditionAnnouncesNoFile(t *testing.T) {
	d := newDashboard(t)
	for _, path := range []string{"/ui/", "/ui/" + d.Version() + "/app.js"} {
		w := ask(d, http.MethodGet, path, "If-Match", `"other"`, "Accept-Encoding", "gzip")
		announced := w.Header().Get("Content-Length") + w.Header().Get("Content-Encoding")
		if w.Code != http.StatusPreconditionFailed || announced != "" || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s: %d %v, want 412 with no-store and without the file's headers", path, w.Code, w.Header())
		}
	}
}

func TestIndex(t *testing.T) {
	d := newDashboard(t)
	for _, path := range []string{"/ui/", "/ui/index.html", "/some/prefix/ui/"} {
		w := ask(d, http.MethodGet, path)
		if w.Code != http.StatusOK || w.Header().Get("Cache-Control") != "no-cache" || w.Header().Get("Content-Type") != "text/html; charset=utf-8" {
			t.Fatalf("%s: %d %v, want 200 with HTML and no-cache", path, w.Code, w.Header())
		}
		if got := w.Header().Get("Content-Security-Policy"); got != "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "+
			"connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'" {
			t.Errorf("the policy is %q, want only 'self' as a source, and trusted types required", got)
		}
		page := w.Body.String()
		if strings.Contains(page, `="./`) || !strings.Contains(page, `src="`+d.Version()+`/app.js"`) {
			t.Errorf("links do not name the version:\n%s", page)
		}
		for _, m := range regexp.MustCompile(`(?:href|src)="([^"d][^"]*)"`).FindAllStringSubmatch(page, -1) {
			if w := ask(d, http.MethodGet, "/ui/"+m[1]); w.Code != http.StatusOK {
				t.Errorf("%s: %d, want 200", m[1], w.Code)
			}
		}
	}
	etag := ask(d, http.MethodGet, "/ui/").Header().Get("ETag")
	if w := ask(d, http.MethodGet, "/ui/", "If-None-Match", etag); w.Code != http.StatusNotModified || w.Body.Len() != 0 {
		t.Errorf("the same page again: %d, want 304 without a body", w.Code)
	}
}

func TestAssetsAreForEver(t *testing.T) {
	d := newDashboard(t)
	w := ask(d, http.MethodGet, "/ui/"+d.Version()+"/app.js", "Accept-Encoding", "br, gzip;q=0.8")
	if w.Code != http.StatusOK || w.Header().Get("Cache-Control") != "public, max-age=31536000, immutable" ||
		w.Header().Get("Content-Type") != "text/javascript; charset=utf-8" || w.Header().Get("Content-Encoding") != "gzip" {
		t.Fatalf("%d %v, want 200 with immutable, gzipped JavaScript", w.Code, w.Header())
	}
	z, err := gzip.NewReader(w.Body)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	want, err := fs.ReadFile(static.FS, "app.js")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Error("the decompressed body differs from the file")
	}
	for _, no := range []string{"", "br", "identity"} {
		w := ask(d, http.MethodGet, "/ui/"+d.Version()+"/app.js", "Accept-Encoding", no)
		if w.Header().Get("Content-Encoding") != "" || !bytes.Equal(w.Body.Bytes(), want) {
			t.Errorf("Accept-Encoding %q gets %v, want the uncompressed file", no, w.Header())
		}
	}
	if w := ask(d, http.MethodHead, "/ui/"+d.Version()+"/app.css"); w.Code != http.StatusOK || w.Body.Len() != 0 || w.Header().Get("Content-Length") == "0" {
		t.Errorf("HEAD: %d, %d bytes, want 200 with the file's length and no body", w.Code, w.Body.Len())
	}
}

func TestWhatIsNotThere(t *testing.T) {
	d := newDashboard(t)
	for path, want := range map[string]int{
		"/ui/v-0000000000000000/app.js":              http.StatusNotFound,
		"/ui/" + d.Version() + "/nothing.js":         http.StatusNotFound,
		"/ui/" + d.Version() + "/index.html":         http.StatusNotFound,
		"/ui/" + d.Version() + "/":                   http.StatusNotFound,
		"/ui/" + d.Version() + "/../../etc/passwd":   http.StatusNotFound,
		"/ui/" + d.Version() + "/vendor/recipe/x.js": http.StatusNotFound,
		"/ui/app.js": http.StatusNotFound,
	} {
		if w := ask(d, http.MethodGet, path); w.Code != want || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s: %d %v, want %d with no-store", path, w.Code, w.Header(), want)
		}
	}
}

// The files for the first view have at most 100 KB compressed.
func TestFirstViewIsSmall(t *testing.T) {
	d := newDashboard(t)
	compressedSize := func(path string) int {
		w := ask(d, http.MethodGet, path, "Accept-Encoding", "gzip")
		if w.Code != http.StatusOK {
			t.Fatalf("%s: %d, want 200", path, w.Code)
		}
		return w.Body.Len()
	}
	page := ask(d, http.MethodGet, "/ui/").Body.String()
	total := compressedSize("/ui/")
	for _, m := range regexp.MustCompile(`(?:href|src)="(`+d.Version()+`/[^"]+)"`).FindAllStringSubmatch(page, -1) {
		total += compressedSize("/ui/" + m[1])
	}
	t.Logf("the first view takes %d bytes", total)
	if total > 100<<10 {
		t.Errorf("the first view takes %d bytes compressed, want at most 100 KB", total)
	}
}

func TestVersionFollowsTheFiles(t *testing.T) {
	of := func(app string) string {
		return NewDashboard(fstest.MapFS{"index.html": {}, "app.js": {Data: []byte(app)}}).Version()
	}
	if first, again := of("a"), of("a"); first != again || first == of("b") {
		t.Error("want equal versions for equal files, and different versions for different files")
	}
}
