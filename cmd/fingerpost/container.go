package main

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"fingerpost/config"
	"fingerpost/internal/cli"
)

var (
	// changeDirectory matches the cd with which a script goes to RocketMQ's scripts. The image has no
	// such directory.
	changeDirectory = regexp.MustCompile(`^(\s*cd\s+[^\s;&|]+[ \t\r]*(&&|;|\n))+`)
	// shellSyntax matches further commands and redirections.
	shellSyntax = regexp.MustCompile(`[&|<>]|;\s`)
	// scriptFlag matches the shell's -c, alone or as in -ec.
	scriptFlag = regexp.MustCompile(`^-[elux]*c[elux]*$`)
)

// arguments returns the arguments of a command line. Containers start RocketMQ's name server with
// "sh mqnamesrv", "./mqnamesrv" or "nameserver". The image has no shell, but links to this program
// named sh, bash and mqnamesrv, so that only the image's name must be replaced. asJava is whether the line
// is one of these.
func arguments(line []string, warnings io.Writer) (args []string, asJava bool, err error) {
	words := line
	if !slices.Contains([]string{"mqnamesrv", "sh", "bash"}, name(line[0])) {
		words = line[1:]
	}
	needsShell := false
	for len(words) > 0 && slices.Contains([]string{"sh", "bash", "exec", "nohup"}, name(words[0])) {
		needsShell = true
		if words = words[1:]; len(words) == 2 && scriptFlag.MatchString(words[0]) {
			words = scriptWords(words[1])
		}
	}
	switch {
	case len(words) > 0 && (name(words[0]) == "mqnamesrv" || words[0] == "nameserver"):
		args, err = withoutAssignments(words[1:], warnings)
		return args, true, err
	case needsShell:
		return nil, false, cli.UsageError(`there is no shell, and only the name server can be started: ` +
			`write "sh mqnamesrv" with its flags, or ["/fingerpost", "health"] for a health check`)
	}
	return line[1:], false, nil
}

// scriptWords returns the words of a script that is one simple command, and nil for any other.
func scriptWords(script string) []string {
	script = changeDirectory.ReplaceAllString(strings.ReplaceAll(script, "\\\n", " "), "")
	script = strings.TrimRight(script, "; \t\r\n")
	if shellSyntax.MatchString(script) {
		return nil
	}
	words := strings.Fields(script)
	for i, word := range words {
		words[i] = strings.Trim(word, `"'`)
	}
	return words
}

// withoutAssignments drops arguments such as autoCreateTopicEnable=true, which mqnamesrv ignores. It
// refuses those that name a setting of this server alone, because these include all security settings.
func withoutAssignments(args []string, warnings io.Writer) ([]string, error) {
	var kept []string
	for i, arg := range args {
		key, _, assigns := strings.Cut(arg, "=")
		followsFlag := i > 0 && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "=")
		startsCommand := i == 0 && !assigns && !strings.HasPrefix(arg, "-")
		setting, known := config.Find(key)
		switch {
		case startsCommand: // such as config set KEY=VALUE
			return args, nil
		case !assigns, followsFlag, strings.HasPrefix(arg, "-"):
			kept = append(kept, arg)
		case !known:
			fmt.Fprintf(warnings, "fingerpost: the argument %q is ignored, as by the Java NameServer\n", key)
		case setting.Java:
			fmt.Fprintf(warnings, "fingerpost: the argument %q is ignored, as by the Java NameServer: use --%s\n", key, setting.Flag())
		default:
			return nil, cli.UsageError("the argument %q would have no effect: use --%s", key, setting.Flag())
		}
	}
	return kept, nil
}

// name returns the name of a program without its path.
func name(program string) string { return strings.TrimSuffix(filepath.Base(program), ".exe") }
