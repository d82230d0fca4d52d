package handlers

import (
	"net/http"

	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/negotiate"
)

// language returns the language of the response.
func language(r *http.Request) lang.Language { return negotiate.Language(r) }
