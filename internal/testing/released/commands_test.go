package released

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	commandInHelp = regexp.MustCompile(`(?m)^  ([a-z-]+(?: [a-z-]+)*)  +\S`)
	flagInHelp    = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?--(\[no-\])?([\w-]+=?)`)
)

// helpRuns has the result of each command line that asks for help. Most are the same for all releases.
var helpRuns sync.Map

// observeCommands reports commands and their flags. A flag that takes a value ends with "=".
func observeCommands(t *testing.T, p program, r record) facts {
	t.Helper()
	dir := t.TempDir()
	help := func(command string, flags ...string) (string, bool) {
		args := append(strings.Fields(command), "--help")
		for _, flag := range flags {
			args = append(args, strings.Fields(strings.Replace(flag, "=", " 0", 1))...)
		}
		cmd := p.command(t, dir, args...)
		run, _ := helpRuns.LoadOrStore(cmd.String(), sync.OnceValues(cmd.Output))
		output, err := run.(func() ([]byte, error))()
		return string(output), err == nil && strings.HasPrefix(string(output), "Usage: fingerpost "+command)
	}
	candidates := r.facts(t, "commands")
	for _, match := range commandInHelp.FindAllStringSubmatch(p.output(t, dir, "--help"), -1) {
		candidates.add(match[1])
	}
	f := facts{}
	for command, recorded := range candidates {
		text, exists := help(command)
		if !exists {
			continue
		}
		listed := listedFlags(text)
		hidden := slices.DeleteFunc(recorded, func(flag string) bool { return slices.Contains(listed, flag) })
		f.add(command, listed...)
		f.add(command, accepted(hidden, func(flags []string) bool {
			_, ok := help(command, flags...)
			return ok
		})...)
	}
	return f
}

func listedFlags(help string) []string {
	var flags []string
	for _, match := range flagInHelp.FindAllStringSubmatch(help, -1) {
		short, negatable, long := match[1], match[2] != "", match[3]
		flags = append(flags, "--"+long)
		if negatable {
			flags = append(flags, "--no-"+long)
		}
		if short == "" {
			continue
		}
		if strings.HasSuffix(long, "=") {
			short += "="
		}
		flags = append(flags, short)
	}
	return flags
}

// accepted returns the items that pass a test. It bisects, because each test starts a process.
func accepted(items []string, pass func([]string) bool) []string {
	switch {
	case len(items) == 0 || pass(items):
		return items
	case len(items) == 1:
		return nil
	}
	half := len(items) / 2
	return slices.Concat(accepted(items[:half], pass), accepted(items[half:], pass))
}
