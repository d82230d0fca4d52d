package wire

import (
	"strconv"
	"strings"
)

// Text is an optional string in the extFields of a header.
type Text struct {
	Value   string
	Present bool
}

// Int is an optional integer in extFields. As in Java, a value that is not a number or is out of range
// counts as absent.
type Int struct {
	Value   int64
	Present bool
}

// Bool is an optional boolean in extFields. Only "true" (case-insensitive) is true; anything else, even "1", is false.
type Bool struct {
	Value   bool
	Present bool
}

// Text returns a string field.
func (f Fields) Text(name string) Text {
	v, ok := f.Get(name)
	return Text{v, ok}
}

// Long returns a field parsed like a Long in Java: decimal digits with an optional sign and no
// spaces.
func (f Fields) Long(name string) Int { return f.parseInt(name, 64) }

// Integer is like [Fields.Long] for Java's 32-bit Integer.
func (f Fields) Integer(name string) Int { return f.parseInt(name, 32) }

func (f Fields) parseInt(name string, bits int) Int {
	if text, ok := f.Get(name); ok {
		if n, err := strconv.ParseInt(text, 10, bits); err == nil {
			return Int{n, true}
		}
	}
	return Int{}
}

// Bool returns a boolean field.
func (f Fields) Bool(name string) Bool {
	v, ok := f.Get(name)
	return Bool{Value: strings.EqualFold(v, "true"), Present: ok}
}

func (f *Fields) addIfPresent(name string, t Text) {
	if t.Present {
		*f = append(*f, Field{name, t.Value})
	}
}

// TextOf returns a string field with this value.
func TextOf(s string) Text { return Text{s, true} }

// IntOf returns a number field with this value.
func IntOf(n int64) Int { return Int{n, true} }

// BoolOf returns a boolean field with this value.
func BoolOf(b bool) Bool { return Bool{b, true} }
