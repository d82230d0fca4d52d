package shell

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// Syntax is a family of shells.
type Syntax int

// The families of shells.
const (
	POSIX   Syntax = iota
	Windows        // PowerShell and cmd
)

// Local returns the syntax of this machine's shells.
func Local() Syntax {
	if runtime.GOOS == "windows" && os.Getenv("MSYSTEM") == "" { // Git Bash sets the variable
		return Windows
	}
	return POSIX
}

var (
	plainInPOSIX = regexp.MustCompile(`^[\pL\p{Nd}_./:=@%+,-]+$`)
	// A terminal may take a pasted control character for a key, such as Ctrl-U, which deletes the opening quote.
	// A newline is safe in quotes, and command substitution would drop it.
	keysInTerminal = regexp.MustCompile(`[^\P{Cc}\n]+`)
	// PowerShell splits a word such as -a.b, and reads @a as a variable.
	plainOnWindows = regexp.MustCompile(`^(-[\w-]*|[\pL\p{Nd}_./\\%][\pL\p{Nd}_./\\%:=@+-]*)$`)
	// PowerShell takes typographic quotes for quotes too.
	activeInDoubleQuotes = regexp.MustCompile("[$`\"“”„!\\p{Cc}]|\\\\$")
	// Single quotes mean nothing to cmd.
	activeInSingleQuotes = regexp.MustCompile(`[&|<>‘’‚‛\p{Cc}]`)
	// PowerShell removes the quotes before a batch file reads its arguments.
	activeInBatchFile = regexp.MustCompile(`[&|<>^%"\p{Cc}]`)
	// A backslash before the opening quote would escape it, so it is quoted too.
	specialInProgram = regexp.MustCompile(`(\\*[^\pL\p{Nd}_./\\:-])+`)
)

// Word quotes an argument if necessary.
func (s Syntax) Word(word string) string {
	switch {
	case s == Windows:
		return windowsWord(word)
	case plainInPOSIX.MatchString(word):
		return word
	}
	quoted := "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	return keysInTerminal.ReplaceAllStringFunc(quoted, byPrintf)
}

// byPrintf returns shell text that closes a single-quoted string, writes the control characters in keys with printf, and
// reopens the string. Not every sh has $'...'.
func byPrintf(keys string) string {
	var octal strings.Builder
	for _, b := range []byte(keys) {
		fmt.Fprintf(&octal, `\%o`, b)
	}
	return `'"$(printf '` + octal.String() + `')"'`
}

func windowsWord(word string) string {
	switch {
	case plainOnWindows.MatchString(word):
		return word
	case !activeInDoubleQuotes.MatchString(word):
		return `"` + word + `"`
	}
	quoted := "'" + strings.ReplaceAll(word, "'", "''") + "'"
	if !activeInSingleQuotes.MatchString(word) {
		return quoted
	}
	byNumber := func(char string) string { return fmt.Sprintf("'+[char]%d+'", []rune(char)[0]) }
	return "(" + activeInSingleQuotes.ReplaceAllStringFunc(quoted, byNumber) + ")"
}

// Command returns the line that runs a program.
func (s Syntax) Command(program string, args ...string) string {
	words := []string{s.program(program)}
	for _, arg := range args {
		words = append(words, s.Word(arg))
	}
	return strings.Join(words, " ")
}

// program quotes the first word of a line. If that begins with a quote, PowerShell needs an & before it, which
// cmd refuses. Both accept C:\Program" "Files\fingerpost.exe.
func (s Syntax) program(path string) string {
	switch {
	case s == POSIX:
		return s.Word(path)
	case activeInDoubleQuotes.MatchString(path):
		return "& " + s.Word(path)
	}
	return specialInProgram.ReplaceAllString(path, `"$0"`)
}

// Fingerpost returns the line that runs one of our commands. An argument that begins with a dash would be read as a
// flag, so it follows the flags and "--".
func (s Syntax) Fingerpost(args []string, flags ...string) string {
	dashed := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") })
	if dashed < 0 {
		return s.Command("fingerpost", slices.Concat(args, flags)...)
	}
	return s.Command("fingerpost", slices.Concat(args[:dashed], flags, []string{"--"}, args[dashed:])...)
}

// Curl returns the line that runs curl. In Windows PowerShell, plain curl is another command.
func (s Syntax) Curl(args ...string) string {
	if s == Windows {
		return s.Command("curl.exe", args...)
	}
	return s.Command("curl", args...)
}

// Mqadmin returns the line that runs mqadmin in RocketMQ's directory. On Windows it uses mqadmin.cmd, but falls back to the
// sh script if the batch file would run or drop a part of an argument. For example, the batch file would delete the topic g
// instead of %RETRY%g.
func (s Syntax) Mqadmin(args ...string) string {
	if s == POSIX || slices.ContainsFunc(args, activeInBatchFile.MatchString) {
		return "sh " + s.Command("bin/mqadmin", args...)
	}
	return s.Command(`bin\mqadmin.cmd`, args...)
}
