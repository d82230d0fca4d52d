package wire

import (
	"bytes"
	"math"
)

// Lookup is a GET_ROUTEINFO_BY_TOPIC request in the exact form that Java clients since 4.0 send. It is
// parsed without allocation; [Command.Decode] accepts every form.
//
// Deprecated: The server does not use it. Use [Command.Decode].
type Lookup struct {
	// Topic is non-empty printable ASCII without escapes.
	Topic []byte
	// Opaque is the request id in decimal digits.
	Opaque  []byte
	Version Version
}

// The fixed header text that precedes the topic, the opaque and the version, respectively.
var (
	lookupHead   = []byte(`{"code":105,"extFields":{"topic":"`)
	lookupMiddle = []byte(`"},"flag":0,"language":"JAVA","opaque":`)
	lookupTail   = []byte(`,"serializeTypeCurrentRPC":"JSON","version":`)
)

// Read parses f and reports whether it has the exact form that Java clients send. The slices in l point into f.Header.
func (l *Lookup) Read(f Frame) bool {
	h, ok := bytes.CutPrefix(f.Header, lookupHead)
	if !ok || f.Type != JSONHeader {
		return false
	}
	end := 0
	for end < len(h) && h[end] != '"' {
		if c := h[end]; c < ' ' || c >= 0x7f || c == '\\' {
			return false
		}
		end++
	}
	l.Topic = h[:end:end]
	if h, ok = bytes.CutPrefix(h[end:], lookupMiddle); !ok || end == 0 {
		return false
	}
	var n int
	l.Opaque, n, h = leadingDigits(h)
	if h, ok = bytes.CutPrefix(h, lookupTail); !ok || n > math.MaxInt32 {
		return false
	}
	_, n, h = leadingDigits(h)
	l.Version = Version(n)
	return n <= math.MaxInt32 && len(h) == 1 && h[0] == '}'
}

// cutLeadingNumber parses the number at the start of b. If there is no number, or it has a leading
// zero, digits is empty and n is math.MaxInt, which fails the caller's range check.
func leadingDigits(b []byte) (digits []byte, n int, rest []byte) {
	i := 0
	for i < len(b) && i <= 10 && isDigit(b[i]) {
		n = n*10 + int(b[i]-'0')
		i++
	}
	if i == 0 || i > 1 && b[0] == '0' {
		return nil, math.MaxInt, b
	}
	return b[:i:i], n, b[i:]
}
