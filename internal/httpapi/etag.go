package httpapi

import "strings"

// An ETag is "[VERSION-]DIGEST[-text-LANGUAGE]". Reads compare all of it. Writes compare only the version, so the
// ETag of any form of a resource serves in If-Match. Both parts depend on content alone, so that a caller can take
// an ETag from one server to another.

// RevisionETag returns the strong ETag of a resource of this process, whose content changes only with this revision.
func (c *Call) RevisionETag(revision uint64) string { return `"` + c.Revision(revision) + `"` }

// ContentETag returns the ETag of a response body. It is weak, because it ignores what differs while the resource is
// the same. A resource that cannot be written has no version.
func (c *Call) ContentETag(version string, body any) string {
	return weakETag(version, c.srv.opts.Digest(c, body))
}

func weakETag(version, digest string) string {
	if version == "" {
		return `W/"` + digest + `"`
	}
	return `W/"` + version + "-" + digest + `"`
}

// WithETag gives the reply to a read the ETag of its body, unless it has one.
func (c *Call) WithETag(rep Reply) Reply {
	if c.needsETag(rep) {
		rep.ETag = c.ContentETag(rep.Version, rep.Body)
	}
	return rep
}

func (c *Call) needsETag(rep Reply) bool {
	isRead := c.IsRead() || rep.ReadOnly
	return rep.ETag == "" && rep.Body != nil && isRead && c.Operation.InAPI()
}

// encodeOnce sets Raw and ETag from one encoding, if the body allows that. The body must not change afterwards.
func (c *Call) encodeOnce(rep Reply) Reply {
	encode := c.srv.opts.EncodeWithDigest
	if encode == nil || rep.Raw != nil || !c.needsETag(rep) {
		return rep
	}
	if encoded, digest := encode(rep.Body); encoded != nil {
		rep.Raw, rep.ETag = encoded, weakETag(rep.Version, digest)
	}
	return rep
}

// formTag returns the ETag of the form that the caller has requested, for that of the JSON form.
func (c *Call) formTag(etag string) string {
	if etag == "" || !c.AsText {
		return etag
	}
	return strings.TrimSuffix(etag, `"`) + "-text-" + c.Language().String() + `"`
}

func isWeak(etag string) bool { return strings.HasPrefix(etag, "W/") }
