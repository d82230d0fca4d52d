package httpapi

import "strings"

// A content ETag is "[VERSION-]DIGEST[-text-LANGUAGE]". DIGEST is a hash of the response, and VERSION is the resource's
// [Version.Digest]. Reads compare the whole ETag. Writes compare only VERSION, so If-Match accepts the ETag of either the
// JSON or the text response. Unlike a RevisionETag, a content ETag from one server is valid on another.

// RevisionETag returns a strong ETag for a resource that changes only when its revision does. The ETag is valid only
// for this server process.
func (c *Call) RevisionETag(revision uint64) string { return `"` + c.Revision(revision) + `"` }

// ContentETag returns the ETag of a response body. The ETag is weak, because the digest leaves out volatile fields such
// as heartbeat times. version is "" for a read-only resource.
func (c *Call) ContentETag(version string, body any) string {
	return weakETag(version, c.srv.opts.Digest(c, body))
}

func weakETag(version, digest string) string {
	if version == "" {
		return `W/"` + digest + `"`
	}
	return `W/"` + version + "-" + digest + `"`
}

// WithETag sets rep.ETag from the body, if the request is a read and rep has no ETag yet.
func (c *Call) WithETag(rep Reply) Reply {
	if c.needsETag(rep) {
		rep.ETag = c.ContentETag(rep.Version, rep.Body)
	}
	return rep
}

func (c *Call) needsETag(rep Reply) bool {
	isRead := c.IsRead() || rep.ReadOnly
	return rep.ETag == "" && rep.Body != nil && isRead && c.Operation.HasAPIPrefix()
}

// withJSONAndETag sets both rep.Raw and rep.ETag from a single JSON encoding, if [Options.EncodeWithDigest] supports the
// body. The body must not change afterwards.
func (c *Call) withJSONAndETag(rep Reply) Reply {
	encode := c.srv.opts.EncodeWithDigest
	if encode == nil || rep.Raw != nil || !c.needsETag(rep) {
		return rep
	}
	if encoded, digest := encode(rep.Body); encoded != nil {
		rep.Raw, rep.ETag = encoded, weakETag(rep.Version, digest)
	}
	return rep
}

// etagForFormat converts the ETag of the JSON response to the ETag of the requested format (JSON or text).
func (c *Call) etagForFormat(etag string) string {
	if etag == "" || !c.AsText {
		return etag
	}
	return strings.TrimSuffix(etag, `"`) + "-text-" + c.Language().String() + `"`
}

func isWeak(etag string) bool { return strings.HasPrefix(etag, "W/") }
