package handlers

import "strings"

// An ETag is "[VERSION-]DIGEST[-text-LANGUAGE]". Reads compare all of it. Writes compare only the version, so the
// ETag of any form of a resource serves in If-Match. Both parts depend on content alone, so that a caller can take
// an ETag from one server to another.

// revisionTag returns the strong ETag of a resource of this process, whose content changes only with this revision.
func (c *call) revisionTag(revision uint64) string { return `"` + c.revision(revision) + `"` }

// contentTag returns the ETag of a response body. It is weak, because it ignores what differs while the resource is
// the same. A resource that cannot be written has no version.
func (c *call) contentTag(version string, body any) string {
	digest := c.srv.opts.digest(c, body)
	if version == "" {
		return `W/"` + digest + `"`
	}
	return `W/"` + version + "-" + digest + `"`
}

// tagged gives the reply to a read the ETag of its body, unless it has one.
func (c *call) tagged(rep reply) reply {
	isRead := c.isRead() || rep.readOnly
	if rep.etag == "" && rep.body != nil && isRead && c.op.inAPI() {
		rep.etag = c.contentTag(rep.version, rep.body)
	}
	return rep
}

// formTag returns the ETag of the form that the caller has requested, for that of the JSON form.
func (c *call) formTag(etag string) string {
	if etag == "" || !c.text {
		return etag
	}
	return strings.TrimSuffix(etag, `"`) + "-text-" + c.Language().String() + `"`
}

func isWeak(etag string) bool { return strings.HasPrefix(etag, "W/") }
