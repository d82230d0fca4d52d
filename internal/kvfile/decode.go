package kvfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"fingerpost/internal/input/textfile"
)

// Decode parses the output of [Encode] or a file of the Java NameServer. Empty input is an empty
// table; anything else must be a JSON object with a configTable. As in Java, it may have comments,
// trailing commas, single quotes and unquoted keys, and numbers and booleans are taken as text. Null
// namespaces and values are ignored. Without an error the table is not nil.
func Decode(data []byte) (Table, error) {
	text, err := standardJSON(data)
	if err != nil {
		return nil, err
	}
	if strings.TrimSpace(text) == "" {
		return Table{}, nil
	}
	if err := textfile.CheckUTF8(text); err != nil {
		return nil, err
	}

	var file struct {
		ConfigTable map[string]map[string]json.RawMessage `json:"configTable"`
	}
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		return nil, fmt.Errorf("it is not the JSON of a key-value table: %w", withLine(text, err))
	}
	if file.ConfigTable == nil {
		return nil, errNoTable
	}

	table := make(Table, len(file.ConfigTable))
	for namespace, values := range file.ConfigTable {
		if values == nil {
			continue
		}
		if table[namespace], err = decodeValues(values); err != nil {
			return nil, fmt.Errorf("namespace %q: %w", namespace, err)
		}
	}
	return table, nil
}

var errNoTable = errors.New(`it has no "configTable"`)

func decodeValues(values map[string]json.RawMessage) (map[string]string, error) {
	texts := make(map[string]string, len(values))
	for key, value := range values {
		switch value[0] {
		case 'n': // null
		case '{', '[':
			return nil, fmt.Errorf("the value of %q must be a string", key)
		case '"':
			var text string
			_ = json.Unmarshal(value, &text) // it has been parsed before
			texts[key] = text
		default:
			texts[key] = string(value)
		}
	}
	return texts, nil
}

const (
	// jsonString matches a string, even an unfinished one, so that nothing within it is taken for syntax.
	jsonString   = `"(?:[^"\\]|\\.)*"?`
	singleQuoted = `'(?:[^'\\]|\\.)*'`
	comment      = `//[^\r\n]*|(?s:/\*.*?\*/)`
	unquotedKey  = `[A-Za-z_]\w*\s*:`
	// unfinished takes the rest of the text after a comment or a single quote that has no end. Otherwise the rest would
	// be searched again for each later one.
	unfinished = `(?:/\*|')(?s:.*)`
)

var (
	lenientToken          = regexp.MustCompile(strings.Join([]string{jsonString, singleQuoted, comment, unquotedKey, unfinished}, "|"))
	finishedToken         = regexp.MustCompile(`^(?:[^/']|` + singleQuoted + "|" + comment + ")")
	stringOrTrailingComma = regexp.MustCompile(`(` + jsonString + `)|,(\s*[}\]])`)
)

// standardJSON returns the text of a file without the extensions of Java's fastjson. Lines keep
// their numbers.
func standardJSON(data []byte) (string, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return "", err
	}

	text, _ = textfile.FromGBK(text) // Java 4.x writes in the encoding of the system
	if json.Valid([]byte(text)) || !strings.Contains(text, "{") {
		return text, nil
	}
	text = lenientToken.ReplaceAllStringFunc(text, standardToken)
	return stringOrTrailingComma.ReplaceAllString(text, "$1$2"), nil
}

// These change the escapes within a string to those of JSON.
var (
	fromDoubleQuotes = strings.NewReplacer(`\\`, `\\`, `\'`, `'`)
	fromSingleQuotes = strings.NewReplacer(`\\`, `\\`, `\'`, `'`, `\"`, `\"`, `"`, `\"`)
)

// standardToken returns a match of lenientToken as JSON.
func standardToken(token string) string {
	if !finishedToken.MatchString(token) {
		return token
	}

	lineEnds := strings.Repeat("\n", strings.Count(token, "\n"))
	switch token[0] {
	case '"':
		return fromDoubleQuotes.Replace(token)
	case '\'':
		return `"` + fromSingleQuotes.Replace(token[1:len(token)-1]) + `"`
	case '/':
		return " " + lineEnds
	}
	return `"` + strings.TrimSpace(strings.TrimSuffix(token, ":")) + `":` + lineEnds
}

// withLine adds the line to an error of decoding text, unless the error is that the text ends early.
func withLine(text string, err error) error {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && !isTruncated(text) {
		return fmt.Errorf("line %d: %w", textfile.Line(text, int(syntax.Offset)-1), err)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("line %d: expected an object, found %s", textfile.Line(text, int(wrong.Offset)-1), wrong.Value)
	}
	return err
}

func isTruncated(text string) bool {
	err := json.NewDecoder(strings.NewReader(text)).Decode(new(json.RawMessage))
	return errors.Is(err, io.ErrUnexpectedEOF)
}

// checkDamage returns an error for content that a crash may have left and that Java cannot read either. It returns nil for
// other invalid content: somebody wrote that on purpose, and restoring the backup would undo their edit.
func checkDamage(data []byte) error {
	_, invalid := Decode(data)
	if invalid == nil || errors.Is(invalid, errNoTable) {
		return invalid
	}

	text, err := standardJSON(data)
	damaged := isTruncated(text) || strings.Contains(text, "\x00") || !strings.Contains(text, "configTable")
	if err == nil && damaged {
		return invalid
	}
	return nil
}
