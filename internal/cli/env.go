package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/texttable"
)

// Environment variables that the commands read, and the server does not.
const (
	// ServerEnv is the address of the server if no flag names one.
	ServerEnv = "FINGERPOST_SERVER"
	// TokenEnv is a token.
	TokenEnv = "FINGERPOST_TOKEN"
	// TokenFileEnv is the name of a file with a token.
	TokenFileEnv = "FINGERPOST_TOKEN_FILE"
)

// Env is the environment of a command.
type Env struct {
	// Ctx ends when the user interrupts the command.
	Ctx context.Context
	// Vars are the environment variables.
	Vars   map[string]string
	Stdout io.Writer
	Stderr io.Writer
	// TerminalWidth is the number of columns if Stdout is a terminal with a size, and otherwise 0.
	TerminalWidth int
	// Local returns the URL and the administrator's token file of the server that uses configFile ("" for the default).
	// url is "" if HTTP is off, and tokenFile is "" if there is none.
	Local func(configFile string) (url, tokenFile string, err error)
	// OldForms reports whether the same settings set legacy.forms.
	OldForms func(configFile string) bool
}

// Warn prints a warning, which changes neither the output nor the exit status.
func (e *Env) Warn(text string) { fmt.Fprintln(e.Stderr, "warning:", texttable.Printable(text)) }

// Language returns the language that the environment asks for.
func Language(env map[string]string) lang.Language {
	locale, charset, named := strings.Cut(strings.ToLower(cmp.Or(env["LC_ALL"], env["LC_MESSAGES"], env["LANG"])), ".")
	if strings.HasPrefix(locale, "zh") && (!named || strings.HasPrefix(charset, "utf")) { // not garbled, as on a terminal with GBK
		return lang.Chinese
	}
	return lang.English
}
