package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestCompletionCandidates(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"to":                      "token topics",
		"topics ":                 "delete list put show",
		`topics ""`:               "delete list put show",
		"topics --l":              "--limit",
		"topics show --l":         "",
		"topics --remo":           "", // hidden
		"--http-lis":              "--http-listen",
		"route --http-lis":        "",
		"topics -o j":             "json",
		"topics --writable ":      "false true",
		"topics --server ":        "",
		"topics --server x sh":    "show",
		"route OrderCreated ":     "",
		"completion z":            "zsh",
		"brokers restore --mode ": "previous rw",
	} {
		status, stdout, stderr := runCommand(t, t.TempDir(), nil, strings.Split("__complete "+line, " ")...)
		var got []string
		for candidate := range strings.Lines(stdout) {
			word, _, _ := strings.Cut(candidate, "\t")
			got = append(got, word)
		}
		if status != 0 || strings.Join(got, " ") != want {
			t.Errorf("%q: got %q, want %q; exit status %d, %s", line, got, want, status, stderr)
		}
	}
}

func TestCompletionScripts(t *testing.T) {
	t.Parallel()
	d := &fixture{dir: t.TempDir()}
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		d.expect(t, "completion "+shell, 0, `(?is)# `+shell+` completion.*__complete`)
	}
	d.expect(t, "completion tcsh", 2, `powershell`)
	d.expect(t, "__complete", 0, `(?m)^version\tPrint the version\.$`)
	d.expect(t, "__complete topics --lim", 0, `^--limit\tMaximum`)
}

func TestCompletionInBash(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash")
	const script = `eval "$("$0" completion bash)"
COMP_WORDS=("$0" brokers restore --mode "") COMP_CWORD=4
complete -p fingerpost && _fingerpost && echo "${COMPREPLY[@]}"`
	bash := exec.CommandContext(t.Context(), "bash", "-c", script, os.Args[0])
	bash.Env = []string{"HOME=" + t.TempDir(), asProgram + "=1"}
	out, err := bash.CombinedOutput()
	if err != nil || !strings.HasSuffix(string(out), "-F _fingerpost fingerpost\nprevious rw\n") {
		t.Errorf("%v\n%s", err, out)
	}
}
