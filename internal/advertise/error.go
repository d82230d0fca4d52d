package advertise

import (
	"strconv"
	"strings"

	"fingerpost/registry"
)

// invalid returns an error that can be translated. See [registry.Error] for args.
func invalid(english string, args ...any) error {
	return &registry.Error{Kind: registry.Invalid, Message: english, Args: args}
}

// maxQuoted is the maximum length in bytes of a value in an error.
const maxQuoted = 200

func quote(text string) string {
	if len(text) > maxQuoted {
		text = strings.ToValidUTF8(text[:maxQuoted], "") + "…"
	}
	return strconv.Quote(text)
}
