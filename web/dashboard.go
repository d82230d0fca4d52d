package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"fingerpost/internal/text/negotiate"
)

// Mount is the path below which the dashboard is served. A reverse proxy may add a prefix,
// because the page's links are relative.
const Mount = "/ui/"

// policy allows the page to load only what the server serves, and prevents text from becoming
// markup or script.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
	"base-uri 'none'; form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

const indexPage = "index.html"

// Dashboard serves the dashboard's files. They contain no data of the registry, so they need no
// authentication. It may be used concurrently.
type Dashboard struct {
	version string // "v-" and the hash of all files
	page    *file
	files   map[string]*file // all other files, by path below the version
}

type file struct {
	contentType string
	text        []byte
	zipped      func() []byte // compressed text, created at the first use
}

// NewDashboard reads the files of all parts, which are embedded. They include index.html, whose links
// begin with "./".
func NewDashboard(parts ...fs.FS) *Dashboard {
	d := &Dashboard{files: make(map[string]*file)}
	hash := sha256.New()
	for _, part := range parts {
		_ = fs.WalkDir(part, ".", func(name string, e fs.DirEntry, _ error) error {
			if !e.IsDir() {
				text, _ := fs.ReadFile(part, name)
				d.files[name] = newFile(name, text)
				fmt.Fprintf(hash, "%s %d\n%s", name, len(text), text)
			}
			return nil
		})
	}
	d.version = "v-" + hex.EncodeToString(hash.Sum(nil))[:16]
	d.page = newFile(indexPage, bytes.ReplaceAll(d.files[indexPage].text, []byte(`="./`), []byte(`="`+d.version+`/`)))
	delete(d.files, indexPage)
	return d
}

// contentTypes replace those of the system, which may be wrong: browsers refuse modules with
// another type.
var contentTypes = map[string]string{
	".css":  "text/css; charset=utf-8",
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".json": "application/json",
	".txt":  "text/plain; charset=utf-8",
}

func newFile(name string, text []byte) *file {
	return &file{contentType: contentTypes[path.Ext(name)], text: text, zipped: sync.OnceValue(func() []byte {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		_, _ = z.Write(text) // a buffer takes everything
		_ = z.Close()
		return b.Bytes()
	})}
}

// Version names the set of files: equal files have equal versions.
func (d *Dashboard) Version() string { return d.version }

// ServeHTTP answers GET and HEAD for paths that have [Mount] in them.
func (d *Dashboard) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Permissions-Policy", "")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	_, name, _ := strings.Cut(r.URL.Path, Mount)
	f := d.page
	h.Set("Cache-Control", "no-cache")
	if name != "" && name != indexPage {
		version, name, _ := strings.Cut(name, "/")
		if f = d.files[name]; f == nil || version != d.version {
			// The page was opened before an upgrade of the server; it asks the user to
			// reload it.
			h.Set("Cache-Control", "no-store")
			http.Error(w, "no such file in this version of the dashboard", http.StatusNotFound)
			return
		}
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	body, etag := f.text, `"`+d.version+`"`
	h.Add("Vary", "Accept-Encoding")
	if negotiate.Gzip(r) {
		body, etag = f.zipped(), "W/"+etag
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Type", f.contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("ETag", etag)
	if r.Header.Get("If-Match") != "" {
		w = fileWriter{ResponseWriter: w}
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

// fileWriter keeps a file's headers out of status 412, which [http.ServeContent] sends without the file.
type fileWriter struct{ http.ResponseWriter }

// WriteHeader implements [http.ResponseWriter].
func (w fileWriter) WriteHeader(status int) {
	if status == http.StatusPreconditionFailed {
		w.Header().Del("Content-Length")
		w.Header().Del("Content-Encoding")
		w.Header().Set("Cache-Control", "no-store")
	}
	w.ResponseWriter.WriteHeader(status)
}
