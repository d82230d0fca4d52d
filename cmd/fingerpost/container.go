package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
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
	// otherProgram matches the names of programs and scripts that only RocketMQ's image has.
	otherProgram = regexp.MustCompile(`^(mq[a-z]+|java|.+\.sh)$`)
	// fileFlag matches the name server's -c in all its spellings.
	fileFlag = regexp.MustCompile(`^(-c|--configFile|--config-file)`)
)

// commandNotFound is a shell's exit status for a missing program. Testcontainers retries after other failures.
const commandNotFound = 127

var errSeveralFiles = cli.UsageError("-c is given more than once: keep only the name server's file")

var errNoShell = &cli.Error{
	Status: commandNotFound,
	Err: errors.New(`there is no shell, and only the name server can be started: ` +
		`write "sh mqnamesrv" with its flags, or ["/fingerpost", "health"] for a health check. ` +
		`To keep this command, use RocketMQ's image with Fingerpost inside: make rocketmq-image BASE=YOUR-IMAGE`),
}

// readCommandLine returns the arguments for [app.run], and notes how the program was started.
func (a *app) readCommandLine(line []string) (args []string, err error) {
	if isNamedJava(line[0]) {
		return a.replaceJava(line[1:])
	}
	args, a.asJava, err = arguments(line, a.stderr)
	return args, err
}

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
	mayBeCode := false
	for len(words) > 0 && slices.Contains([]string{"sh", "bash", "exec", "nohup"}, name(words[0])) {
		needsShell = true
		if words = words[1:]; len(words) == 2 && scriptFlag.MatchString(words[0]) {
			mayBeCode = strings.ContainsAny(strings.TrimSpace(words[1]), "\n;$`#")
			words = scriptWords(words[1])
		}
	}

	switch {
	case len(words) > 0 && (name(words[0]) == "mqnamesrv" || words[0] == "nameserver"):
		args, err = withoutIgnoredWords(words[1:], mayBeCode, warnings)
		return args, true, err
	case needsShell,
		len(words) > 0 && !strings.HasPrefix(words[0], "-") && otherProgram.MatchString(name(words[0])):
		return nil, false, errNoShell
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

// withoutIgnoredWords drops arguments that mqnamesrv ignores, such as "start", "&" or autoCreateTopicEnable=true. It
// refuses an argument that names a setting which Java lacks, because such settings include the security settings.
// mayBeCode is whether a shell might have taken a word for a variable, a comment or a further command.
func withoutIgnoredWords(args []string, mayBeCode bool, warnings io.Writer) ([]string, error) {
	if len(args) > 0 && isCommand(args[0]) { // such as config set KEY=VALUE
		return args, nil
	}

	var kept []string
	hasStrayWord := false
	for i, arg := range args {
		key, _, assigns := strings.Cut(arg, "=")
		followsFlag := i > 0 && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "=")
		mayContinueValue := !assigns && slices.ContainsFunc(kept, isOwnFlag) // as in --config-black-list a b
		setting, known := config.Find(key)

		switch {
		case followsFlag, mayContinueValue, strings.HasPrefix(arg, "-"):
			kept = append(kept, arg)
			continue
		case mayBeCode && !assigns:
			return nil, errNoShell
		case !known:
			fmt.Fprintf(warnings, "fingerpost: the argument %q is ignored, as by the Java NameServer\n", key)
		case setting.Java, key == "brokerChannelExpiredTime":
			fmt.Fprintf(warnings, "fingerpost: the argument %q is ignored, as by the Java NameServer: use --%s\n",
				key, setting.Flag())
		default:
			return nil, cli.UsageError("the argument %q would have no effect: use --%s", key, setting.Flag())
		}
		hasStrayWord = hasStrayWord || !assigns
	}

	if hasStrayWord && namesSeveralFiles(kept) { // as in -c namesrv.conf & sh mqbroker -c broker.conf
		return nil, errSeveralFiles
	}
	return kept, nil
}

// namesSeveralFiles reports whether -c is repeated. Java would read the first file, and this program the last.
func namesSeveralFiles(args []string) bool {
	first := slices.IndexFunc(args, fileFlag.MatchString)
	return first >= 0 && slices.ContainsFunc(args[first+1:], fileFlag.MatchString)
}

// isCommand reports whether word selects one of [commands].
func isCommand(word string) bool {
	_, found := reflect.TypeFor[commands]().FieldByNameFunc(func(field string) bool {
		return strings.EqualFold(field, word)
	})
	return found || word == completeCommand
}

// isOwnFlag reports whether arg is a long flag with which the Java NameServer would not start a server.
func isOwnFlag(arg string) bool {
	flag, _, _ := strings.Cut(arg, "=")
	return strings.HasPrefix(flag, "--") && flag != "--configFile" && flag != "--namesrvAddr"
}

// name returns the name of a program without its path.
func name(program string) string { return strings.TrimSuffix(filepath.Base(program), ".exe") }
