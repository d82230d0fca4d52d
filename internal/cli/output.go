package cli

import (
	"encoding/json"
	"io"

	"fingerpost/internal/text/texttable"
)

// Result is output that a command formats itself, instead of printing a response.
type Result struct {
	Value any // for --output=json
	Text  []byte
}

// TableResult returns a result whose text is a table.
func TableResult(value any, table *texttable.Table) Result {
	return Result{Value: value, Text: table.Bytes()}
}

// Print prints the result in the form that --output names.
func (r Result) Print(e *Env, form string) error {
	if form == "json" {
		return WriteJSON(e.Stdout, r.Value)
	}
	_, err := e.Stdout.Write(r.Text)
	return err
}

// WriteJSON writes a value as indented JSON.
func WriteJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}
