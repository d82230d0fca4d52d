package remoting

import (
	"bytes"
	"math"

	"fingerpost/remoting/wire"
)

// decodeJSON decodes a header in compact JSON without escapes, whose members may be in any order.
func (q *lookup) decodeJSON(h []byte) bool {
	s := headerScanner{header: h}
	if !s.skip("{") || bytes.IndexByte(h, '\\') >= 0 {
		return false
	}
	isLookup := false
	for more := true; more; more = s.skip(",") {
		switch {
		case s.skip(`"code":105`):
			isLookup = true
		case s.skip(`"extFields":{`):
			q.lookupFields = lookupFields{}
			s.fields(&q.lookupFields)
		case s.skip(`"opaque":`):
			q.opaque = s.number()
		case s.skip(`"version":`):
			q.version = wire.Version(s.number())
		case s.skip(`"flag":0`), s.skip(`"serializeTypeCurrentRPC":"JSON"`), s.skip(`"remark":null`):
		case s.skip(`"language":`), s.skip(`"remark":`):
			s.text()
		default:
			return false
		}
	}
	s.expect("}")
	s.skip("\n") // some JSON encoders end with it
	return isLookup && !s.failed && s.at == len(h)
}

// headerScanner reads the tokens of a JSON header. Its results mean nothing once it has failed.
type headerScanner struct {
	header []byte
	at     int
	failed bool
}

// skip consumes token if it comes next. It is inlined, so a constant is compared a word at a time.
func (s *headerScanner) skip(token string) bool {
	rest := s.header[s.at:]
	if len(rest) < len(token) || string(rest[:len(token)]) != token {
		return false
	}
	s.at += len(token)
	return true
}

func (s *headerScanner) expect(token string) {
	if !s.skip(token) {
		s.failed = true
	}
}

// fields reads an object of strings after its opening brace.
func (s *headerScanner) fields(into *lookupFields) {
	for more := true; more; more = s.skip(",") {
		name := s.text()
		s.expect(":")
		into.set(name, s.text())
	}
	s.expect("}")
}

func (s *headerScanner) text() []byte {
	s.expect(`"`)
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
	negative := s.skip("-")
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
