package handlers

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/lang"
	"fingerpost/internal/negotiate"
)

// text is an English text that is translated for the caller.
type text struct {
	english string
	args    []any // values of type text are translated too
}

// say returns a text. With args, it is a format.
func say(english string, args ...any) text { return text{english, args} }

func (t text) in(l lang.Language) string {
	args := make([]any, len(t.args))
	for i, a := range t.args {
		switch inner := a.(type) {
		case text:
			a = inner.in(l)
		case api.Sentence: // of the registry
			lang.Write(l, &inner)
			a = capital(inner.Text)
		}
		args[i] = a
	}
	return l.Text(t.english, args...)
}

// language returns the language of the response.
func language(r *http.Request) lang.Language { return negotiate.Language(r) }
