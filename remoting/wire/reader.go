package wire

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
)

const (
	// maxDepth is the maximum nesting depth of JSON in headers and bodies.
	maxDepth = 32
	// maxEntries is the maximum number of members and elements of most bodies, enough for the
	// positions of 10,000 consumer groups. It bounds the memory that a body of empty objects needs.
	maxEntries = 1 << 20
)

// Reader reads the JSON that RocketMQ programs write, in which the names in an object may also be
// numbers without quotes, and whole objects. After the first error all methods return zero values,
// so decoders need not check for errors.
//
// All strings share one copy of the input, so clone short ones that are kept.
type Reader struct {
	s       string
	i       int
	depth   int
	entries int // how many more members and elements there may be
	err     *BodyError

	maxTopics int // of a registration
}

// BodyError is an invalid body.
type BodyError struct {
	// Body is the kind of body, such as "register body".
	Body string
	// Offset is the position of the error, in a compressed body after it was inflated.
	Offset int
	// Reason describes the error.
	Reason string
	// Limit is whether the body exceeds a limit. Such a body may be valid.
	Limit bool
}

// Error returns the body, the position and the reason.
func (e *BodyError) Error() string {
	return e.Body + ", byte " + strconv.Itoa(e.Offset) + ": " + e.Reason
}

// Decode reads a body with read, which must call a method of the reader for its only value. The
// error is a *BodyError.
func Decode[T []byte | string](body T, name string, read func(*Reader)) error {
	return decodeText(string(body), name, maxEntries, read)
}

func decodeText(text, name string, entries int, read func(*Reader)) error {
	r := &Reader{s: validUTF8(text), entries: entries}
	read(r)
	r.end()
	return r.result(name)
}

// result returns the error as one of this kind of body, or nil.
func (r *Reader) result(name string) error {
	if r.err == nil {
		return nil
	}
	r.err.Body = name
	return r.err
}

// end checks that there is nothing after the value.
func (r *Reader) end() {
	if r.peek(); r.i < len(r.s) {
		r.Fail("something follows the value")
	}
}

// Fail records an error at the current position, unless there was one before.
func (r *Reader) Fail(reason string) {
	if r.err == nil {
		r.err = &BodyError{Offset: r.i, Reason: reason}
	}
	r.i = len(r.s)
}

// overLimit records that there are more than n of something.
func (r *Reader) overLimit(what string, n int) {
	if r.err == nil {
		r.Fail("more than " + strconv.Itoa(n) + " " + what)
		r.err.Limit = true
	}
}

// peek returns the next byte after white space, or 0 at the end.
func (r *Reader) peek() byte {
	for ; r.i < len(r.s); r.i++ {
		if c := r.s[r.i]; c > ' ' {
			return c
		}
	}
	return 0
}

// take skips c if it comes next.
func (r *Reader) take(c byte) bool {
	if r.peek() != c {
		return false
	}
	r.i++
	return true
}

// Each calls read for each member of an object or element of an array, of which null and "" have
// none. The name is "" for an element. A value that read leaves is skipped.
func (r *Reader) Each(read func(name string)) {
	isObject, end := r.take('{'), byte('}')
	if !isObject {
		if end = ']'; !r.take('[') {
			if r.text() != "" {
				r.Fail("expected an object or an array")
			}
			return
		}
	}
	if r.depth++; r.depth > maxDepth {
		r.Fail("nested too deep")
	}
	for r.err == nil && !r.take(end) {
		if r.entries--; r.entries < 0 {
			r.overLimit("members and elements", maxEntries)
		}
		name := ""
		if isObject {
			if name = r.text(); !r.take(':') {
				r.Fail("expected a colon")
			}
		}
		value := r.i
		if read(name); r.i == value {
			r.Text()
		}
		if !r.take(',') && r.peek() != end {
			r.Fail("expected a comma")
		}
	}
	r.depth--
}

// Object reads an object into pairs of a name and what its value is for: a pointer, a map, or a
// function that reads it. Other members are skipped.
func (r *Reader) Object(pairs ...any) {
	if r.peek() == '[' {
		r.Fail("expected an object")
	}
	r.Each(func(name string) {
		for i := 0; i < len(pairs); i += 2 {
			if pairs[i].(string) != name {
				continue
			}
			switch to := pairs[i+1].(type) {
			case *string:
				*to = r.text()
			case *bool:
				*to = r.text() == "true"
			case *int32:
				*to = r.int32()
			case *int64:
				*to = r.Int()
			case *float64:
				*to, _ = strconv.ParseFloat(r.text(), 64)
			case map[string]string:
				r.Each(func(name string) { to[name] = r.text() })
			case func():
				to()
			}
			return
		}
	})
}

// Text returns a string, or any other value as written. ok is false for null.
func (r *Reader) Text() (text string, ok bool) {
	first := r.peek()
	start := r.i
	switch first {
	case '"':
		return r.quoted(), r.err == nil
	case '{', '[':
		r.Each(func(string) {})
	default:
		for r.i < len(r.s) && isLiteral(r.s[r.i]) {
			r.i++
		}
	}
	switch text = r.s[start:r.i]; text {
	case "":
		r.Fail("expected a value")
	case "null":
		return "", false
	}
	return text, r.err == nil
}

// text is like Text for those who take null for "".
func (r *Reader) text() string {
	text, _ := r.Text()
	return text
}

func isLiteral(c byte) bool {
	return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z' || c == '-' || c == '+' || c == '.'
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// quoted returns the string that starts here.
func (r *Reader) quoted() string {
	rest := r.s[r.i+1:]
	if end := strings.IndexByte(rest, '"'); end >= 0 && strings.IndexByte(rest[:end], '\\') < 0 {
		r.i += end + 2
		return rest[:end]
	}
	for i := r.i + 1; i < len(r.s); i++ {
		switch r.s[i] {
		case '\\':
			i++
		case '"':
			var unescaped string
			err := json.Unmarshal([]byte(r.s[r.i:i+1]), &unescaped)
			if r.i = i + 1; err != nil {
				r.Fail("an invalid string")
			}
			return unescaped
		}
	}
	r.Fail("a string without an end")
	return ""
}

// Int returns an integer, which may be in quotes, or 0 for null.
func (r *Reader) Int() int64 { return r.Number(r.text()) }

func (r *Reader) int32() int32 {
	n := r.Int()
	if n < math.MinInt32 || n > math.MaxInt32 {
		r.Fail("number beyond 32 bits")
	}
	return int32(n)
}

// Number returns the integer in a text or name, 0 for "".
func (r *Reader) Number(text string) int64 {
	if text == "" {
		return 0
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		r.Fail("expected a number")
	}
	return n
}

// texts reads a list of strings without those that are null.
func (r *Reader) texts() (list []string) {
	r.Each(func(string) {
		if text, ok := r.Text(); ok {
			list = append(list, text)
		}
	})
	return list
}

// fields appends the members of an object of strings without those that are null.
func (r *Reader) fields(list []Field) []Field {
	r.Each(func(name string) {
		if value, ok := r.Text(); ok {
			list = append(list, Field{name, value})
		}
	})
	return list
}
