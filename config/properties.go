package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// This file parses Java properties, the format of the settings file and of UPDATE_NAMESRV_CONFIG.
// The parser agrees with java.util.Properties on every sample in testdata. The library
// github.com/magiconair/properties is not used because it disagrees on a third of them.

// property is a parsed key and value, with its position in the source text.
type property struct {
	key, value string
	line       int // first line, counted from 1
	start, end int // byte offsets in the text, including the line ending
}

// maxProperties limits the properties of a text, because a line of two bytes takes thirty times that in memory.
const maxProperties = 1 << 16

// blanks are the characters that Java properties treat as whitespace within a line.
const blanks = " \t\f"

// decodeUTF8OrLatin1 converts text to a UTF-8 string and removes any byte order mark. Text that is
// not valid UTF-8 is read as ISO-8859-1, the encoding that Java assumes for properties files.
func decodeUTF8OrLatin1(text []byte) string {
	if !utf8.Valid(text) {
		text, _ = charmap.ISO8859_1.NewDecoder().Bytes(text) // cannot fail: every byte is valid ISO-8859-1
	}
	return strings.TrimPrefix(string(text), "\ufeff")
}

// parseProperties returns all properties of a text in order, including repeated keys.
func parseProperties(text string) ([]property, error) {
	var props []property
	line := 1
	for start := 0; start < len(text); {
		content, size, ok := logicalLine(text[start:])
		p := property{line: line, start: start, end: start + size}
		start = p.end
		line += strings.Count(text[p.start:p.end], "\n")
		if !ok {
			continue
		}
		if len(props) == maxProperties {
			return nil, fmt.Errorf("line %d: more than %d settings", p.line, maxProperties)
		}

		keyLength := keyEnd(content)
		value := strings.TrimLeft(content[keyLength:], blanks)
		if value != "" && (value[0] == '=' || value[0] == ':') {
			value = strings.TrimLeft(value[1:], blanks)
		}

		var keyOK, valueOK bool
		p.key, keyOK = unescape(content[:keyLength])
		p.value, valueOK = unescape(value)
		if !keyOK || !valueOK {
			return nil, fmt.Errorf(`line %d has a \u without four hexadecimal digits: %s`, p.line, backslashAdvice)
		}
		props = append(props, p)
	}
	return props, nil
}

// logicalLine returns the first line of text, joined with its continuation lines. size is the
// number of bytes consumed. ok is false for a comment or an empty line.
func logicalLine(text string) (content string, size int, ok bool) {
	var joined strings.Builder
	for {
		lineLength := strings.IndexAny(text[size:], "\r\n")
		if lineLength < 0 {
			lineLength = len(text) - size
		}
		part := strings.TrimLeft(text[size:size+lineLength], blanks)
		size += lineLength
		if strings.HasPrefix(text[size:], "\r\n") {
			size++
		}
		size = min(size+1, len(text))

		if joined.Len() == 0 && part != "" && (part[0] == '#' || part[0] == '!') {
			return "", size, false // a comment is never continued
		}
		if trailingBackslashCount := len(part) - len(strings.TrimRight(part, `\`)); trailingBackslashCount%2 == 0 {
			content = joined.String() + part
			return content, size, content != ""
		}

		joined.WriteString(part[:len(part)-1])
		if size == len(text) {
			return joined.String(), size, true // a lone backslash at the end of the text is an empty key
		}
	}
}

// keyEnd returns the byte offset at which the key of a line ends.
func keyEnd(line string) int {
	for i := 0; i < len(line); i++ {
		switch line[i] {
		case '\\':
			i++
		case '=', ':', ' ', '\t', '\f':
			return i
		}
	}
	return len(line)
}

// unescape decodes a key or value. It returns false for an invalid \u.
func unescape(raw string) (string, bool) {
	var utf16Units []uint16 // a surrogate pair such as \ud83d\ude00 must become one character
	nextRune := func() rune {
		r, size := utf8.DecodeRuneInString(raw)
		raw = raw[size:]
		return r
	}

	for raw != "" {
		r := nextRune()
		if r == '\\' {
			if raw == "" {
				break
			}
			r = nextRune()
			if r == 'u' {
				unit, err := strconv.ParseUint(raw[:min(4, len(raw))], 16, 16)
				if err != nil || len(raw) < 4 {
					return "", false
				}
				utf16Units = append(utf16Units, uint16(unit))
				raw = raw[4:]
				continue
			}
			if i := strings.IndexRune("tnrf", r); i >= 0 {
				r = rune("\t\n\r\f"[i])
			}
		}

		utf16Units = utf16.AppendRune(utf16Units, r)
	}
	return string(utf16.Decode(utf16Units)), true
}

// escape encodes a value so that both [parseProperties] and java.util.Properties read it back unchanged.
func escape(value string) string {
	var b strings.Builder
	for i, r := range value {
		switch {
		case r == '\\' || (r == ' ' && i == 0):
			b.WriteRune('\\')
			b.WriteRune(r)
		case r >= ' ' && r < 0x7f:
			b.WriteRune(r)
		default:
			for _, unit := range utf16.Encode([]rune{r}) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		}
	}
	return b.String()
}

// setProperty returns text with key set to value, or removed if value is nil. Everything else is
// unchanged.
func setProperty(text, key string, value *string) (string, error) {
	props, err := parseProperties(text)
	if err != nil {
		return "", err
	}

	lineToInsert := ""
	if value != nil {
		lineToInsert = key + "=" + escape(*value) + "\n"
	}

	// Replace the key's last occurrence, which is the effective one, and delete the earlier ones.
	occurrences := slices.DeleteFunc(props, func(p property) bool { return p.key != key })
	var kept strings.Builder
	lastEnd := 0
	for _, p := range occurrences {
		kept.WriteString(text[lastEnd:p.start])
		lastEnd = p.end
	}
	if len(occurrences) > 0 || value == nil {
		return kept.String() + lineToInsert + text[lastEnd:], nil
	}

	switch trimmed := strings.TrimRight(text, "\r\n"); {
	case strings.HasSuffix(trimmed, `\`):
		text += "\n\n" // an empty line ends a continuation
	case trimmed == text && text != "":
		text += "\n"
	}
	return text + lineToInsert, nil
}
