package httpapi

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
func (c *Call) tagsIn(name string) []string { return header.ParseList(c.Request.Header, name) }

// codingSuffixes are what proxies such as Apache httpd and Caddy append inside an ETag when they compress.
var codingSuffixes = []string{"-gzip", "-br", "-zstd", "-deflate"}

// opaque returns an ETag without W/ and the name of a coding, which proxies add when they compress, and without quotes,
// which shells remove.
func opaque(etag string) string {
	tag := strings.Trim(strings.TrimPrefix(etag, "W/"), `"`)
	for _, suffix := range codingSuffixes {
		tag = strings.TrimSuffix(tag, suffix)
	}
	return tag
}

// hasCached reports whether If-None-Match names this ETag. A missing resource has the ETag "", which
// matches a request without the header: a long poll then waits for the resource to appear.
func (c *Call) hasCached(etag string) bool {
	if etag == "" {
		return len(c.tagsIn(ifNoneMatch)) == 0
	}
	return c.names(ifNoneMatch, etag)
}

// names reports whether a header has the ETag of the requested form, or *.
func (c *Call) names(name, etag string) bool {
	return slices.ContainsFunc(c.tagsIn(name), func(tag string) bool { return tag == anyTag || opaque(tag) == opaque(c.formTag(etag)) })
}

// failsIfMatch reports whether a read has an If-Match header that does not name this ETag.
func (c *Call) failsIfMatch(etag string) bool {
	return etag != "" && c.IsRead() && c.Request.Header.Get(ifMatch) != "" && !c.names(ifMatch, etag)
}

func notCurrent() *Problem {
	return NewProblem("precondition-failed", "If-Match does not have the current ETag of the resource.")
}

// Version is the state of a resource that a write can require. It is zero if the resource does not exist.
type Version struct {
	// Digest is a hash of what writes depend on, so servers with equal content have equal digests.
	Digest string
	// Revision, if the resource has one, is stricter in If-Match: it does not hold after a change that was undone.
	Revision string
}

// VersionFunc returns the version of the resource that a request names. It may run under the registry's lock.
type VersionFunc func(*Call, *registry.Snapshot) Version

// Unversioned is the target of a write without a resource, which no If-Match fits.
func Unversioned(*Call, *registry.Snapshot) Version { return Version{} }

// MustExist reports whether the request has If-Match: *.
func (c *Call) MustExist() bool { return c.Request.Header.Get(ifMatch) == anyTag }

// MustBeAbsent reports whether the request has If-None-Match: *.
func (c *Call) MustBeAbsent() bool { return slices.Contains(c.tagsIn(ifNoneMatch), anyTag) }

// IsConditionalWrite reports whether the request changes something, and has If-Match or If-None-Match. An empty header
// counts as none, since programs send one when they have no ETag.
func (c *Call) IsConditionalWrite() bool {
	return c.Operation.Action != "" && (c.Request.Header.Get(ifMatch) != "" || c.Request.Header.Get(ifNoneMatch) != "")
}

// CheckPreconditions refuses a write whose If-Match or If-None-Match does not hold in a snapshot.
func (c *Call) CheckPreconditions(s *registry.Snapshot) error {
	if !c.IsConditionalWrite() {
		return nil
	}
	return c.CheckVersion(c.target(c, s))
}

// CheckVersion is like [Call.CheckPreconditions] for a version that the caller has read.
func (c *Call) CheckVersion(v Version) error {
	isCurrent := func(tag string) bool {
		tagged, _, _ := strings.Cut(opaque(tag), "-")
		return v.Digest != "" && (tag == anyTag || tagged == v.Digest || v.Revision != "" && tagged == v.Revision)
	}
	mustMatch := c.Request.Header.Get(ifMatch) != ""
	switch {
	case mustMatch && v.Digest == "":
		return NewProblem("precondition-failed", "If-Match requires that the resource exists, and it does not.")
	case mustMatch && !slices.ContainsFunc(c.tagsIn(ifMatch), isCurrent):
		return notCurrent()
	case slices.ContainsFunc(c.tagsIn(ifNoneMatch), isCurrent):
		return NewProblem("precondition-failed", "The resource exists, which If-None-Match excludes.")
	}
	return nil
}
