package handlers

import (
	"slices"
	"strings"

	"github.com/go-openapi/runtime/server-middleware/negotiate/header"

	"fingerpost/registry"
)

const (
	ifMatch     = "If-Match"
	ifNoneMatch = "If-None-Match"
	anyTag      = "*"
)

// tagsIn returns the ETags in a header.
func (c *call) tagsIn(name string) []string { return header.ParseList(c.r.Header, name) }

// opaque returns an ETag without W/, which proxies add when they compress, and without quotes, which shells remove.
func opaque(etag string) string { return strings.Trim(strings.TrimPrefix(etag, "W/"), `"`) }

// hasCached reports whether If-None-Match names this ETag. A missing resource has the ETag "", which
// matches a request without the header: a long poll then waits for the resource to appear.
func (c *call) hasCached(etag string) bool {
	if etag == "" {
		return len(c.tagsIn(ifNoneMatch)) == 0
	}
	return c.names(ifNoneMatch, etag)
}

// names reports whether a header has the ETag of the requested form, or *.
func (c *call) names(name, etag string) bool {
	return slices.ContainsFunc(c.tagsIn(name), func(tag string) bool { return tag == anyTag || opaque(tag) == opaque(c.formTag(etag)) })
}

// failsIfMatch reports whether a read has an If-Match header that does not name this ETag.
func (c *call) failsIfMatch(etag string) bool {
	return etag != "" && c.isRead() && c.r.Header.Get(ifMatch) != "" && !c.names(ifMatch, etag)
}

func notCurrent() *problem {
	return newProblem("precondition-failed", "If-Match does not have the current ETag of the resource.")
}

// version is the state of a resource that a write can require. It is zero if the resource does not exist.
type version struct {
	// digest is a hash of what writes depend on, so servers with equal content have equal digests.
	digest string
	// revision, if the resource has one, is stricter in If-Match: it does not hold after a change that was undone.
	revision string
}

// versionFunc returns the version of the resource that a request names. It may run under the registry's lock.
type versionFunc func(*call, *registry.Snapshot) version

// unversioned is the target of a write without a resource, which no If-Match fits.
func unversioned(*call, *registry.Snapshot) version { return version{} }

// mustExist reports whether the request has If-Match: *.
func (c *call) mustExist() bool { return c.r.Header.Get(ifMatch) == anyTag }

// mustBeAbsent reports whether the request has If-None-Match: *.
func (c *call) mustBeAbsent() bool { return slices.Contains(c.tagsIn(ifNoneMatch), anyTag) }

// isConditionalWrite reports whether the request changes something, and has If-Match or If-None-Match. An empty header
// counts as none, since programs send one when they have no ETag.
func (c *call) isConditionalWrite() bool {
	return c.op.action != "" && (c.r.Header.Get(ifMatch) != "" || c.r.Header.Get(ifNoneMatch) != "")
}

// checkPreconditions refuses a write whose If-Match or If-None-Match does not hold in a snapshot.
func (c *call) checkPreconditions(s *registry.Snapshot) error {
	if !c.isConditionalWrite() {
		return nil
	}
	return c.checkVersion(c.target(c, s))
}

// checkVersion is like [call.checkPreconditions] for a version that the caller has read.
func (c *call) checkVersion(v version) error {
	isCurrent := func(tag string) bool {
		tagged, _, _ := strings.Cut(opaque(tag), "-")
		return v.digest != "" && (tag == anyTag || tagged == v.digest || v.revision != "" && tagged == v.revision)
	}
	mustMatch := c.r.Header.Get(ifMatch) != ""
	switch {
	case mustMatch && v.digest == "":
		return newProblem("precondition-failed", "If-Match requires that the resource exists, and it does not.")
	case mustMatch && !slices.ContainsFunc(c.tagsIn(ifMatch), isCurrent):
		return notCurrent()
	case slices.ContainsFunc(c.tagsIn(ifNoneMatch), isCurrent):
		return newProblem("precondition-failed", "The resource exists, which If-None-Match excludes.")
	}
	return nil
}
