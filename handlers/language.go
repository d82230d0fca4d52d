package handlers

import (
	"net/http"

	"fingerpost/internal/lang"
	"fingerpost/internal/negotiate"
)

// language returns the language of the response.
func language(r *http.Request) lang.Language { return negotiate.Language(r) }
