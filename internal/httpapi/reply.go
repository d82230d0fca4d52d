package httpapi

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

// Reply is a successful response.
type Reply struct {
	// Status is 200 if it is 0.
	Status int
	// Body is encoded as JSON. Raw, if set, is sent instead.
	Body any
	Raw  []byte
	// Table returns the text form, Plain a text form that is no table. Without either, it is indented JSON.
	Table func() *texttable.Table
	Plain func() []byte
	// ContentType is the type of Raw if it is not JSON.
	ContentType string
	// ETag is the ETag of the JSON form, in quotes. A read without one gets that of its body.
	ETag string
	// Version begins the ETag that is computed from the body, for If-Match.
	Version string
	// Sent is whether the handler has already written the response.
	Sent bool
	// ReadOnly gives the reply to a POST an ETag, as if it were a read.
	ReadOnly bool
	// Header has further headers. It may be nil.
	Header http.Header
	// Source is what Body was made from, for a [Hook] that adds to it. It may be nil.
	Source any
}

// answer writes a reply.
func (c *Call) answer(rep Reply) {
	hd := c.Header()
	if c.Operation.InAPI() {
		c.setRevision()
		rep = c.WithETag(c.encodeOnce(rep))
	}
	if c.failsIfMatch(rep.ETag) {
		c.Fail(notCurrent())
		return
	}
	maps.Copy(hd, rep.Header)
	if rep.Status == http.StatusCreated && c.Operation.Method == http.MethodPut {
		hd.Set("Location", c.OwnURL())
	}
	addVary(hd)
	// After a 304 for a weak ETag, a browser would show the old times of heartbeats.
	if rep.ETag == "" || isWeak(rep.ETag) {
		hd["Cache-Control"] = noStore
	} else {
		hd["Cache-Control"] = noCache
	}
	if rep.Status == http.StatusNoContent {
		c.WriteHeader(rep.Status)
		return
	}
	isUnchanged := rep.ETag != "" && c.IsRead() && c.hasCached(rep.ETag)
	var body []byte
	var contentType []string
	if !isUnchanged || !isWeak(rep.ETag) { // a strong ETag depends on whether the body is compressed
		body, contentType = c.render(rep)
	}
	if rep.ETag != "" {
		etag := c.formTag(rep.ETag)
		if c.compresses(body) && !isWeak(etag) {
			etag = "W/" + etag
		}
		hd["Etag"] = []string{etag}
	}
	if isUnchanged {
		c.WriteHeader(http.StatusNotModified)
		return
	}
	c.send(max(rep.Status, http.StatusOK), contentType, body)
}

// setRevision names the snapshot of the response in its header.
func (c *Call) setRevision() {
	values := []string{c.Revision(c.Snap.Revision), c.Snap.Epoch} // one allocation for both
	hd := c.Header()
	hd["Namesrv-Revision"], hd["Namesrv-Epoch"] = values[:1:1], values[1:]
}

// negotiated are the request headers that select the form of a response.
const negotiated = "Accept, Accept-Encoding, Accept-Language"

// addVary adds the negotiated headers to those that middleware has named.
func addVary(hd http.Header) {
	if named := hd["Vary"]; len(named) > 0 {
		hd["Vary"] = append(named, negotiated)
	} else {
		hd["Vary"] = varyNegotiated
	}
}

// render returns the body of a reply in the requested form.
func (c *Call) render(rep Reply) (body []byte, contentType []string) {
	if body = rep.Raw; body == nil {
		body = EncodeJSON(rep.Body)
	}
	switch {
	case rep.ContentType != "":
		return body, []string{rep.ContentType}
	case c.AsText:
		return rep.textBody(body), typeText
	}
	return body, typeJSON
}

// textBody returns the text form of a reply.
func (rep *Reply) textBody(asJSON []byte) []byte {
	switch {
	case rep.Plain != nil:
		return rep.Plain()
	case rep.Table != nil:
		return rep.Table().Bytes()
	}
	var b bytes.Buffer
	_ = json.Indent(&b, asJSON, "", "  ") // the input is valid
	return b.Bytes()
}

// wantsText reports whether the caller requested the text form.
func (c *Call) wantsText() bool {
	if c.Query.Has("format") {
		return c.Query.One("format") == "text"
	}
	return negotiate.ContentType(c.Request, "application/json", "text/plain") == "text/plain"
}

// Revision formats a revision of this process.
func (c *Call) Revision(n uint64) string { return registry.FormatRevision(c.Snap.Epoch, n) }

// Media types of responses.
const (
	MediaJSON        = "application/json"
	MediaText        = "text/plain; charset=utf-8"
	MediaProblem     = "application/problem+json"
	MediaEventStream = "text/event-stream"
	MediaNDJSON      = "application/x-ndjson"
)

// Header values that are shared by all responses. They must not be changed.
var (
	nosniff = []string{"nosniff"}
	noCache = []string{"no-cache"}
	noStore = []string{"no-store"}

	varyNegotiated = []string{negotiated}

	typeJSON  = []string{MediaJSON}
	typeText  = []string{MediaText}
	typeError = []string{MediaProblem}
)

const (
	// autoLengthLimit is the length from which net/http does not set Content-Length.
	autoLengthLimit = 2048
	// writeBuffer is the length that a connection accepts without the client reading.
	writeBuffer = 16 << 10
)

// send writes a response.
func (c *Call) send(status int, contentType []string, body []byte) {
	hd := c.Header()
	hd["Content-Type"] = contentType
	if c.compresses(body) {
		hd["Content-Encoding"] = []string{"gzip"}
		body = compress(body)
	}
	if len(body) >= autoLengthLimit || c.Request.Method == http.MethodHead {
		hd["Content-Length"] = []string{strconv.Itoa(len(body))}
	}
	c.WriteHeader(status)
	if c.Request.Method != http.MethodHead {
		c.WriteBody(body)
	}
}

// gzipFrom is the size in bytes from which a response is compressed for those who accept it.
// Routes and heartbeats are smaller.
const gzipFrom = 16 << 10

func (c *Call) compresses(body []byte) bool {
	return len(body) >= gzipFrom && negotiate.Gzip(c.Request)
}

func compress(body []byte) []byte {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid
	_, _ = z.Write(body)                            // a buffer takes everything
	_ = z.Close()
	return b.Bytes()
}

// EncodeJSON returns v as JSON with a final newline. It cannot fail for the types of the API.
func EncodeJSON(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic("httpapi: encode a response: " + err.Error())
	}
	return b.Bytes()
}

// Fail writes a problem. The header must not be written yet.
func (c *Call) Fail(err error) {
	p, log := c.srv.opts.Explain(err), c.srv.opts.Log
	c.result = p.Code
	if p.Code == "internal-error" {
		log.Error("a request failed", "req_id", c.RequestID, "op", c.Operation.name, "err", p.Cause)
	} else if p.Cause != nil {
		log.Warn("a request was refused", "req_id", c.RequestID, "op", c.Operation.name, "code", p.Code, "err", p.Cause)
	}
	hd, l := c.Header(), c.Language()
	delete(hd, "Etag")
	addVary(hd)
	hd["Cache-Control"] = noStore
	hd["Content-Language"] = []string{l.String()}
	if p.RetryAfter > 0 {
		hd["Retry-After"] = []string{strconv.Itoa(int((p.RetryAfter + time.Second - 1) / time.Second))}
	}
	if p.Status == http.StatusUnauthorized {
		hd["Www-Authenticate"] = challenge
	}
	if c.Snap != nil {
		c.setRevision()
	}
	if c.postponeStream(p) {
		return
	}
	if format := c.srv.opts.FormatProblem; format != nil {
		contentType, body := format(c, p.Render(l, c.RequestID))
		c.send(p.Status, []string{contentType}, body)
		return
	}
	c.send(p.Status, typeError, EncodeJSON(p.Render(l, c.RequestID)))
}

var challenge = []string{`Bearer realm="fingerpost"`}
