package handlers

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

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

// flag returns a boolean parameter; ?x is the same as ?x=true. It also accepts 1, 0 and capitals.
func (q *query) flag(name string) bool {
	if !q.has(name) {
		return false
	}
	switch strings.ToLower(q.one(name)) {
	case "", "true", "1":
		return true
	case "false", "0":
	default:
		q.words(name, "true", "false")
	}
	return false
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

// time returns a time, which may be given as a duration before now.
func (q *query) time(name string) time.Time {
	v := q.one(name)
	if v == "" {
		return time.Time{}
	}
	// An offset such as +08:00 arrives with a blank unless the caller escapes the plus sign.
	if t, err := time.Parse(time.RFC3339, strings.Replace(v, " ", "+", 1)); err == nil {
		return t
	}
	d, err := time.ParseDuration(v)
	if err != nil || d < 0 {
		q.bad(name, "not-a-time", "must be a time such as 2025-11-29T06:50:00Z, or a duration before now, such as 10m, not {value}",
			"value", strconv.Quote(v))
	}
	return time.Now().Add(-d)
}

// set replaces the values of a parameter, for a request that has them elsewhere.
func (q *query) set(name string, values ...string) {
	if q.values == nil {
		q.values = make(url.Values)
	}
	q.values[name] = values
}

// isEmpty reports whether the request has no parameters.
func (q *query) isEmpty() bool { return len(q.values) == 0 }
