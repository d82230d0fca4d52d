package handlers

import (
	"io"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/legacy"
	"fingerpost/registry"
)

// The deprecated parameters are declared in openapi/gen/legacyparams.go. Operations that do not declare one refuse it,
// so the code here need not check the operation.

// respell replaces the values of a parameter that only the first release accepted.
func (q *query) respell(name string, schema *paramSchema) {
	for i, value := range q.values[name] {
		switch {
		case name == "state" && value == stateExpired:
			q.values[name][i] = convert.StateGone
		case schema.Type != "boolean":
		case value == "1" || strings.EqualFold(value, "true"):
			q.values[name][i] = "true"
		case value == "0" || strings.EqualFold(value, "false"):
			q.values[name][i] = "false"
		}
	}
}

// readLegacyParams checks what the schemas of deprecated parameters cannot express.
func (c *call) readLegacyParams() error {
	if len(c.query.values) > 0 {
		c.text = c.text || c.query.flag("raw")
		c.query.time("until")
	}
	if c.h.deps.Legacy.Forms {
		return c.checkLegacyPath()
	}
	return nil
}

// matchesLegacy reports whether a name passes the parameters prefix and q.
func (c *call) matchesLegacy(name string) bool {
	part := c.query.one("q")
	return strings.HasPrefix(name, c.query.one("prefix")) &&
		(part == "" || strings.Contains(strings.ToLower(name), strings.ToLower(part)))
}

// allows reports whether a list parameter is absent or has this value.
func (q *query) allows(name, value string) bool {
	return !q.has(name) || slices.Contains(q.all(name), value)
}

// allowsFlag reports whether a boolean parameter is absent or has this value.
func (q *query) allowsFlag(name string, value bool) bool {
	return !q.has(name) || q.flag(name) == value
}

// filterTopicsLegacy removes the topics that the deprecated filters exclude.
func (c *call) filterTopicsLegacy(names []string) []string {
	q := &c.query
	if !slices.ContainsFunc([]string{"messageType", "perm", "stale", "unit", "unitSub"}, q.has) {
		return names
	}
	v, perm := c.view(), q.perm("perm")
	var stale map[string][]string
	if q.has("stale") {
		stale = legacy.StaleReasonsOf(c.h.deps.Registry, c.snap, names, v.Now)
	}
	passes := func(t *registry.Topic) bool {
		hasPerm := func(d registry.QueueData) bool { return d.Perm == perm }
		isType := func(messageType string) bool { return strings.EqualFold(messageType, v.MessageType(t)) }
		flags := t.Queues()[0].SysFlag // the first broker decides, as over remoting
		return q.allowsFlag("unit", flags&registry.FlagUnit != 0) &&
			q.allowsFlag("unitSub", flags&registry.FlagUnitSub != 0) &&
			q.allowsFlag("stale", len(stale[t.Name]) > 0) &&
			(!q.has("perm") || slices.ContainsFunc(t.Queues(), hasPerm)) &&
			(!q.has("messageType") || slices.ContainsFunc(q.all("messageType"), isType))
	}
	return slices.DeleteFunc(names, func(name string) bool {
		t := c.snap.Topic(name)
		return t == nil || !passes(t)
	})
}

// perm returns a permission, given as a number or as letters.
func (q *query) perm(name string) (perm int32) {
	value := q.one(name)
	if n, err := strconv.ParseInt(value, 10, 32); err == nil && n >= 0 {
		return int32(n)
	}
	bits := map[rune]int32{'R': registry.PermRead, 'W': registry.PermWrite, 'X': registry.PermInherit, '-': 0}
	for _, letter := range strings.ToUpper(value) {
		bit, known := bits[letter]
		if !known {
			q.bad(name, "not-a-perm", "must be a number or letters such as RW-, not {value}", "value", strconv.Quote(value))
			break
		}
		perm |= bit
	}
	return perm
}

// selectsLegacy reports whether a change set passes the parameters face, action and until.
func (c *call) selectsLegacy(face, action string, at time.Time) bool {
	until := c.query.time("until")
	return c.query.allows("face", face) && c.query.allows("action", action) && (until.IsZero() || !at.After(until))
}

// filterConnectionsLegacy removes the connections that the parameters kind and q exclude.
func (c *call) filterConnectionsLegacy(all []api.Connection) []api.Connection {
	if !c.query.has("kind") && !c.query.has("q") {
		return all
	}
	return slices.DeleteFunc(all, func(x api.Connection) bool {
		words := append([]string{x.RemoteAddress, x.Language, convert.VersionConstant(x.Version), x.Version}, x.Brokers...)
		return !c.query.allows("kind", x.Kind) || !c.matchesLegacy(strings.Join(words, " "))
	})
}

// kvValue returns the value in the request's body, which is JSON or, deprecated, plain text.
func (c *call) kvValue() (string, error) {
	if mediaType, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); mediaType != "text/plain" {
		body, err := decode[api.KVPut](c, maxBody)
		return valueOr(body.Value, ""), err
	}
	value, err := io.ReadAll(http.MaxBytesReader(c.ResponseWriter, c.r.Body, c.bodyLimit(maxBody)))
	if err != nil {
		return "", decodeProblem(err)
	}
	_ = c.bodyDeadline(time.Time{}) // the body is complete
	if !utf8.Valid(value) {
		return "", newProblem("validation-failed", "The body is not UTF-8.")
	}
	return string(value), nil
}
