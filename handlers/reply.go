package handlers

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"maps"
	"net/http"
	"strconv"
	"time"

	"fingerpost/internal/text/negotiate"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// reply is a successful response.
type reply struct {
	// status is 200 if it is 0. body is encoded as JSON; raw is used as it is.
	status int
	body   any
	raw    []byte
	// table returns the text form, plain another one that is no table. Without either, the
	// text form is indented JSON.
	table func() *texttable.Table
	plain func() []byte
	// contentType is the type of raw if it is not JSON.
	contentType string
	// etag is the ETag of the JSON form, in quotes. A read without one gets that of its body.
	etag string
	// version begins the ETag that is computed from the body, for If-Match.
	version string
	// sent is whether the handler has already written the response.
	sent bool
	// readOnly gives the reply to a POST an ETag, as if it were a read.
	readOnly bool
	// header has further headers. It may be nil.
	header http.Header
	// source is what body was made from, for a [hook] that adds to it. It may be nil.
	source any
}

// answer writes a reply.
func (c *call) answer(rep reply) {
	hd := c.Header()
	if c.op.inAPI() {
		c.setRevision()
		rep = c.tagged(rep)
	}
	if c.failsIfMatch(rep.etag) {
		c.fail(notCurrent())
		return
	}
	maps.Copy(hd, rep.header)
	if rep.status == http.StatusCreated && c.op.Method == http.MethodPut {
		hd.Set("Location", c.ownURL())
	}
	hd["Vary"] = append(hd["Vary"], negotiated)
	// After a 304 for a weak ETag, a browser would show the old times of heartbeats.
	if rep.etag == "" || isWeak(rep.etag) {
		hd["Cache-Control"] = noStore
	} else {
		hd["Cache-Control"] = noCache
	}
	if rep.status == http.StatusNoContent {
		c.WriteHeader(rep.status)
		return
	}
	body, contentType := c.render(rep)
	if rep.etag != "" {
		etag := c.formTag(rep.etag)
		if c.compresses(body) && !isWeak(etag) {
			etag = "W/" + etag
		}
		hd["Etag"] = []string{etag}
		if c.isRead() && c.hasCached(rep.etag) {
			c.WriteHeader(http.StatusNotModified)
			return
		}
	}
	c.send(max(rep.status, http.StatusOK), contentType, body)
}

// setRevision names the snapshot of the response in its header.
func (c *call) setRevision() {
	values := []string{c.revision(c.snap.Revision), c.snap.Epoch} // one allocation for both
	hd := c.Header()
	hd["Namesrv-Revision"], hd["Namesrv-Epoch"] = values[:1:1], values[1:]
}

// negotiated are the request headers that select the form of a response.
const negotiated = "Accept, Accept-Encoding, Accept-Language"

// render returns the body of a reply in the requested form.
func (c *call) render(rep reply) (body []byte, contentType []string) {
	if body = rep.raw; body == nil {
		body = encodeJSON(rep.body)
	}
	switch {
	case rep.contentType != "":
		return body, []string{rep.contentType}
	case c.text:
		return rep.textBody(body), typeText
	}
	return body, typeJSON
}

// textBody returns the text form of a reply.
func (rep *reply) textBody(asJSON []byte) []byte {
	switch {
	case rep.plain != nil:
		return rep.plain()
	case rep.table != nil:
		return rep.table().Bytes()
	}
	var b bytes.Buffer
	_ = json.Indent(&b, asJSON, "", "  ") // the input is valid
	return b.Bytes()
}

// wantsText reports whether the caller requested the text form.
func (c *call) wantsText() bool {
	if c.query.has("format") {
		return c.query.one("format") == "text"
	}
	return negotiate.ContentType(c.r, "application/json", "text/plain") == "text/plain"
}

// revision formats a revision of this process.
func (c *call) revision(n uint64) string { return registry.FormatRevision(c.snap.Epoch, n) }

// Media types of responses.
const (
	mediaJSON       = "application/json"
	mediaText       = "text/plain; charset=utf-8"
	mediaProblem    = "application/problem+json"
	typeEventStream = "text/event-stream"
	typeNDJSON      = "application/x-ndjson"
)

// Header values that are shared by all responses. They must not be changed.
var (
	nosniff = []string{"nosniff"}
	noCache = []string{"no-cache"}
	noStore = []string{"no-store"}

	typeJSON  = []string{mediaJSON}
	typeText  = []string{mediaText}
	typeError = []string{mediaProblem}
)

const (
	// autoLengthLimit is the length from which net/http does not set Content-Length.
	autoLengthLimit = 2048
	// writeBuffer is the length that a connection accepts without the client reading.
	writeBuffer = 16 << 10
)

// send writes a response.
func (c *call) send(status int, contentType []string, body []byte) {
	hd := c.Header()
	hd["Content-Type"] = contentType
	if c.compresses(body) {
		hd["Content-Encoding"] = []string{"gzip"}
		body = compress(body)
	}
	if len(body) >= autoLengthLimit || c.r.Method == http.MethodHead {
		hd["Content-Length"] = []string{strconv.Itoa(len(body))}
	}
	c.WriteHeader(status)
	if c.r.Method != http.MethodHead {
		c.writeBody(body)
	}
}

// gzipFrom is the size in bytes from which a response is compressed for those who accept it.
// Routes and heartbeats are smaller.
const gzipFrom = 16 << 10

func (c *call) compresses(body []byte) bool { return len(body) >= gzipFrom && negotiate.Gzip(c.r) }

func compress(body []byte) []byte {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid
	_, _ = z.Write(body)                            // a buffer takes everything
	_ = z.Close()
	return b.Bytes()
}

// encodeJSON returns v as JSON with a final newline. It cannot fail for the types of the API.
func encodeJSON(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic("httpapi: encode a response: " + err.Error())
	}
	return b.Bytes()
}

// fail writes a problem. The header must not be written yet.
func (c *call) fail(err error) {
	p, log := c.srv.opts.explain(err), c.srv.opts.log
	c.result = p.code
	if p.code == "internal-error" {
		log.Error("a request failed", "req_id", c.id, "op", c.op.name, "err", p.cause)
	} else if p.cause != nil {
		log.Warn("a request was refused", "req_id", c.id, "op", c.op.name, "code", p.code, "err", p.cause)
	}
	hd, l := c.Header(), c.Language()
	delete(hd, "Etag")
	hd["Vary"] = append(hd["Vary"], negotiated)
	hd["Cache-Control"] = noStore
	hd["Content-Language"] = []string{l.String()}
	if p.retryAfter > 0 {
		hd["Retry-After"] = []string{strconv.Itoa(int((p.retryAfter + time.Second - 1) / time.Second))}
	}
	if p.status == http.StatusUnauthorized {
		hd["Www-Authenticate"] = challenge
	}
	if c.snap != nil {
		c.setRevision()
	}
	if c.postponeStream(p) {
		return
	}
	if format := c.srv.opts.formatProblem; format != nil {
		contentType, body := format(c, p.render(l, c.id))
		c.send(p.status, []string{contentType}, body)
		return
	}
	c.send(p.status, typeError, encodeJSON(p.render(l, c.id)))
}

var challenge = []string{`Bearer realm="fingerpost"`}
