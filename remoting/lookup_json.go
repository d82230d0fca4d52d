package remoting

import (
	"bytes"
	"math"

	"fingerpost/remoting/wire"
)

// decodeJSON decodes a header in compact JSON without escapes, whose members may be in any order.
func (q *lookup) decodeJSON(h []byte) bool {
	s := headerScanner{header: h}
	if !s.skip('{') || bytes.IndexByte(h, '\\') >= 0 {
		return false
	}
	isLookup := false
	for more := true; more; more = s.skip(',') {
		switch s.initial() { // no two members begin with the same letter
		case 'c':
			s.literal(`"code":105`)
			isLookup = true
		case 'e':
			s.literal(`"extFields":{`)
			q.lookupFields = lookupFields{}
			s.fields(&q.lookupFields)
		case 'f':
			s.literal(`"flag":0`)
		case 'l':
			s.literal(`"language":`)
			s.text()
		case 'o':
			s.literal(`"opaque":`)
			q.opaque = s.number()
		case 'r':
			s.literal(`"remark":`)
			if s.skip('"') {
				s.expect('"')
			} else {
				s.literal("null")
			}
		case 's':
			s.literal(`"serializeTypeCurrentRPC":"JSON"`)
		case 'v':
			s.literal(`"version":`)
			q.version = wire.Version(s.number())
		default:
			return false
		}
	}
	s.expect('}')
	s.skip('\n') // some JSON encoders end with it
	return isLookup && !s.failed && s.at == len(h)
}

// headerScanner reads the tokens of a JSON header. Its results mean nothing once it has failed.
type headerScanner struct {
	header []byte
	at     int
	failed bool
}

// initial returns the first letter of the quoted name that comes next.
func (s *headerScanner) initial() byte {
	if s.at+1 >= len(s.header) {
		return 0
	}
	return s.header[s.at+1]
}

// skip consumes c if it comes next.
func (s *headerScanner) skip(c byte) bool {
	if s.at >= len(s.header) || s.header[s.at] != c {
		return false
	}
	s.at++
	return true
}

func (s *headerScanner) expect(c byte) {
	if !s.skip(c) {
		s.failed = true
	}
}

func (s *headerScanner) literal(want string) {
	end := s.at + len(want)
	if end > len(s.header) || string(s.header[s.at:end]) != want {
		s.failed = true
		return
	}
	s.at = end
}

// fields reads an object of strings after its opening brace.
func (s *headerScanner) fields(into *lookupFields) {
	for more := true; more; more = s.skip(',') {
		name := s.text()
		s.expect(':')
		into.set(name, s.text())
	}
	s.expect('}')
}

func (s *headerScanner) text() []byte {
	s.expect('"')
	rest := s.header[s.at:]
	end := bytes.IndexByte(rest, '"')
	if end < 0 {
		s.failed = true
		return nil
	}
	s.at += end + 1
	return rest[:end]
}

func (s *headerScanner) number() int32 {
	const maxDigits = 10
	negative := s.skip('-')
	n, digits := int64(0), 0
	for _, c := range s.header[s.at:] {
		if c < '0' || c > '9' {
			break
		}
		n = n*10 + int64(c-'0')
		digits++
	}
	s.at += digits
	if negative {
		n = -n
	}
	if digits == 0 || digits > maxDigits || n < math.MinInt32 || n > math.MaxInt32 {
		s.failed = true
	}
	return int32(n)
}
