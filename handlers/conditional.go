package handlers

import (
	"net/http"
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

// has reports whether the caller already has the state with this ETag. Without one there is
// nothing, which a caller has who sends none.
func (c *call) has(etag string) bool {
	if etag == "" {
		return len(c.tagsIn(ifNoneMatch)) == 0
	}
	return c.names(ifNoneMatch, etag)
}

// names reports whether a header has the ETag of the requested form, or *.
func (c *call) names(name, etag string) bool {
	return slices.ContainsFunc(c.tagsIn(name), func(tag string) bool { return tag == anyTag || opaque(tag) == opaque(c.formTag(etag)) })
}

// excludes reports whether the If-Match of a read asks for another state than the one with this ETag.
func (c *call) excludes(etag string) bool {
	return etag != "" && c.isRead() && c.r.Header.Get(ifMatch) != "" && !c.names(ifMatch, etag)
}

func notCurrent() *problem {
	return newProblem("precondition-failed", "If-Match does not have the current ETag of the resource.")
}

// longPoll implements the parameter wait, which the annotations of the read must declare. With If-None-Match, the
// response is delayed until the resource has another ETag; without it, until the resource exists.
func longPoll(read handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		if !c.query.has("wait") {
			return read(c)
		}
		topic := c.param("topic") // anyChange, unless the resource belongs to one topic
		var missing error
		isOld := func(etag string) bool { return c.has(etag) && !c.excludes(etag) }
		rep, err := c.waitForChange(topic, isOld, func() (reply, error) {
			if topic == anyChange { // every change wakes all of these, and lists can be long
				if err := c.TakeTurn(); err != nil {
					return reply{}, err
				}
				defer c.EndTurn()
			}
			rep, err := read(c)
			if err != nil && problemOf(err).status() == http.StatusNotFound {
				missing = err
				return reply{}, nil
			}
			return c.tagged(rep), err
		})
		if err == nil && rep.etag == "" {
			return rep, missing
		}
		return rep, err
	}
}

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
	return c.checkVersion(c.target(c, s), c.targetRevision(s))
}

// checkVersion is like checkPreconditions for the version of the target, and its revision if it has one.
func (c *call) checkVersion(version, revision string) error {
	isCurrent := func(tag string) bool {
		tagged, _, _ := strings.Cut(opaque(tag), "-")
		return version != "" && (tag == anyTag || tagged == version || revision != "" && tagged == revision)
	}
	mustMatch := c.r.Header.Get(ifMatch) != ""
	switch {
	case mustMatch && version == "":
		return newProblem("precondition-failed", "If-Match requires that the resource exists, and it does not.")
	case mustMatch && !slices.ContainsFunc(c.tagsIn(ifMatch), isCurrent):
		return notCurrent()
	case slices.ContainsFunc(c.tagsIn(ifNoneMatch), isCurrent):
		return newProblem("precondition-failed", "The resource exists, which If-None-Match excludes.")
	}
	return nil
}

// registry returns the registry for a write. It checks the preconditions again under its lock, so that of two writers
// with the same ETag only one succeeds.
func (c *call) registry() registry.Conditional { return c.h.deps.Registry.If(c.checkPreconditions) }

// kvCondition returns the preconditions for the key-value table, which has a lock of its own: the key must still be as
// in the snapshot in which they were checked.
func (c *call) kvCondition() registry.KVCondition {
	e, exists := c.snap.KV(c.param("namespace"), c.param("key"))
	switch {
	case !c.isConditionalWrite():
		return registry.KVCondition{}
	case !exists:
		return registry.KVCondition{Absent: true}
	case c.r.Header.Get(ifMatch) == anyTag:
		return registry.KVCondition{Present: true}
	}
	return registry.KVCondition{Revision: &e.Revision}
}

// configCondition returns the version that the settings must still have when they are changed, or 0 for any.
func (c *call) configCondition() (uint64, error) {
	if !c.isConditionalWrite() || c.r.Header.Get(ifMatch) == anyTag {
		return 0, nil
	}
	version := c.h.deps.Settings.Version()
	return version, c.checkVersion(c.revision(version), "")
}
