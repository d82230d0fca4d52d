package cli

import (
	"encoding/json"
	"io"

	"fingerpost/internal/text/texttable"
)

// result is output that a command formats itself, instead of printing a response.
type result struct {
	value any // for --output=json
	text  []byte
}

func tableResult(value any, table *texttable.Table) result {
	return result{value: value, text: table.Bytes()}
}

// print prints the result in the form that --output names.
func (r result) print(e *Env, form string) error {
	if form == "json" {
		return WriteJSON(e.Stdout, r.value)
	}
	_, err := e.Stdout.Write(r.text)
	return err
}

// WriteJSON writes a value as indented JSON.
func WriteJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}
