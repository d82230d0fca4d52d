package main

import (
	"strings"
	"testing"
)

func TestFirstGuesses(t *testing.T) {
	t.Parallel()
	for guess, command := range map[string]string{
		"--version":         "version",
		"help":              "--help",
		"help serve":        "serve --help",
		"help brokers wipe": "brokers wipe --help",
	} {
		_, want, _ := runCommand(t, t.TempDir(), nil, strings.Fields(command)...)
		status, got, stderr := runCommand(t, t.TempDir(), nil, strings.Fields(guess)...)
		if status != 0 || got == "" || got != want {
			t.Errorf("%s: exit status %d, %s%s", guess, status, stderr, got)
		}
	}
}

func TestHelpGroupsEveryCommand(t *testing.T) {
	t.Parallel()
	_, help, _ := runCommand(t, t.TempDir(), nil, "--help")
	if strings.Contains(help, "\nCommands:") || !strings.Contains(help, "\nExamples:") {
		t.Errorf("a command has no group, or the examples are missing:\n%s", help)
	}
}

func TestMistypedCommands(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"stauts":             `did you mean "fingerpost status"?`,
		"help stauts":        `did you mean "fingerpost status"?`,
		"brokers wpie a":     `did you mean "fingerpost brokers wipe"?`,
		"kv set n k v":       `did you mean "fingerpost kv put"?`,
		"brokers show b":     `unknown command "show", expected one of list, wipe,`,
		"xyzzy":              "unexpected argument xyzzy (see",
		"topics shop --nope": "unknown flag --nope", // shop is a valid pattern
		"demo --brokers 0":   "between 1 and 200",
		"demo --brokers 201": "between 1 and 200",
	} {
		if status, _, stderr := runCommand(t, t.TempDir(), nil, strings.Fields(line)...); status != 2 || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit status %d, %s", line, status, stderr)
		}
	}
}
