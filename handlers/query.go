package handlers

import (
	"math"
	"net/url"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
)

// query is the query parameters of a request with the errors found in them, which are reported
// together.
type query struct {
	values url.Values
	errs   []fieldError
}

func wrongParameters(code string, errs []fieldError) *problem {
	return &problem{code: code, errors: errs, detail: lang.Say("{field} {reason}.", "field", errs[0].parameter, "reason", errs[0].detail)}
}

// bad adds the first error in a parameter.
func (q *query) bad(name, code, english string, args ...any) {
	if slices.ContainsFunc(q.errs, func(e fieldError) bool { return e.parameter == name }) {
		return
	}
	q.errs = append(q.errs, fieldError{parameter: name, code: code, detail: lang.Say(english, args...)})
}

// err returns the errors in the parameters read so far as one problem. Operations that change
// something must call it before the change.
func (q *query) err() error {
	if len(q.errs) == 0 {
		return nil
	}
	return wrongParameters("validation-failed", q.errs)
}

func (q *query) has(name string) bool { return len(q.values[name]) > 0 }

// all returns all values of a parameter.
func (q *query) all(name string) []string { return q.values[name] }

// one returns the value of a parameter that can be given only once, or "".
func (q *query) one(name string) string {
	if len(q.values[name]) > 1 {
		q.bad(name, "repeated", "must be given only once")
	}
	return q.values.Get(name)
}

// flag returns a boolean parameter; ?x is the same as ?x=true.
func (q *query) flag(name string) bool {
	return q.has(name) && (q.one(name) == "" || q.word(name, "true", "false") == "true")
}

// number returns an integer parameter, or the default if it is missing or invalid.
func (q *query) number(name string, otherwise, least, most int) int {
	if !q.has(name) {
		return otherwise
	}
	n, err := strconv.Atoi(q.one(name))
	if err != nil || n < least || n > most {
		q.bad(name, "out-of-range", "must be an integer from {min} to {max}, not {value}",
			"min", least, "max", most, "value", strconv.Quote(q.one(name)))
		return otherwise
	}
	return n
}

// word returns a parameter with one of these values. The first is the default.
func (q *query) word(name string, words ...string) string {
	if !q.has(name) {
		return words[0]
	}
	q.words(name, words...)
	return q.one(name)
}

// words returns all values of a parameter, each of which must be one of these.
func (q *query) words(name string, words ...string) []string {
	for _, v := range q.values[name] {
		if !slices.Contains(words, v) {
			q.bad(name, "not-one-of", "must be one of {allowed}, not {value}",
				"allowed", strings.Join(words, ", "), "value", strconv.Quote(v))
		}
	}
	return q.values[name]
}

// duration returns a duration such as 30s, 0 if it is missing or invalid.
func (q *query) duration(name string, least, most time.Duration) time.Duration {
	if !q.has(name) {
		return 0
	}
	d, err := time.ParseDuration(q.one(name))
	if err != nil || d < least || d > most {
		q.bad(name, "out-of-range", "must be a duration from {min} to {max}, not {value}",
			"min", least, "max", most, "value", strconv.Quote(q.one(name)))
		return 0
	}
	return d
}

const (
	defaultLimit = 200
	maxLimit     = 10_000
)

// page returns the requested page of a list that is sorted by name. Names that exist during the
// whole listing are on exactly one page. Topics that were asked for by name are all on the first.
func page[T any](c *call, all []T, name func(T) string) ([]T, api.Page) {
	limit, after := c.query.number("limit", max(defaultLimit, len(c.query.all("topic"))), 1, maxLimit), c.query.one("after")
	if c.query.has("sort") {
		return sortedPage(c, all, name, limit)
	}
	first := 0
	if after != "" {
		first = sort.Search(len(all), func(i int) bool { return name(all[i]) > after })
	}
	p := c.whole(len(all))
	last := min(first+limit, len(all))
	if last < len(all) {
		p.Next = name(all[last-1])
	}
	return append([]T{}, all[first:last]...), p
}

// whole describes a list that is not divided into pages.
func (c *call) whole(total int) api.Page {
	return api.Page{Revision: c.revision(c.snap.Revision), Total: total}
}

// self is the name of a name.
func self(name string) string { return name }

// numberedPage is like page for a list without names, whose pages start at an index.
func numberedPage[T any](c *call, all []T) ([]T, api.Page) {
	first := min(c.query.number("after", 0, 0, math.MaxInt32), len(all))
	last := min(first+c.query.number("limit", defaultLimit, 1, maxLimit), len(all))
	p := c.whole(len(all))
	if last < len(all) {
		p.Next = strconv.Itoa(last)
	}
	return append([]T{}, all[first:last]...), p
}

// matches reports whether a name matches the parameter match.
func (c *call) matches(name string) bool {
	pattern := c.query.one("match")
	return (pattern == "" || convert.Match(pattern, name)) && c.matchesLegacy(name)
}
