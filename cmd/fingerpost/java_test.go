package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"fingerpost/internal/input/javaopt"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

func TestOnlyJavasFinalOptionsCount(t *testing.T) {
	t.Parallel()
	a := newApp(t.Context(), []string{"JAVA_OPT=-Da=1", "JAVA_OPT_EXT=-Db=2"}, io.Discard, io.Discard)
	args, err := a.readCommandLine([]string{
		"/bin/java", "-Xmx1g", "-Dtls.config.file=/Li's files/tls", "-cp", ".", nameServerClass, "-c", "f", "&",
	})
	if err != nil || !slices.Equal(args, []string{"-c", "f"}) {
		t.Errorf("arguments %q, %v", args, err)
	}
	want := []javaopt.Property{{Variable: "JAVA_OPT", Key: "tls.config.file", Value: "/Li's files/tls"}}
	if got := javaopt.Properties(a.env); !slices.Equal(got, want) {
		t.Errorf("properties %q", got)
	}
}

func TestJavasHomeIsUsed(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "needs numeric user IDs")
	account, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ variable, options, want string }{
		{variable: "HOME=/other", want: account.HomeDir},
		{variable: "JAVA_TOOL_OPTIONS=-Duser.home=/tool", want: "/tool"},
		{variable: "JAVA_TOOL_OPTIONS=-Duser.home=/tool", options: "-Duser.home=/a -Duser.home=/b", want: "/b"},
		{variable: "_JAVA_OPTIONS=-Duser.home=/last", options: "-Duser.home=/a", want: "/last"},
	} {
		a := newApp(t.Context(), []string{c.variable}, io.Discard, io.Discard)
		_, err := a.replaceJava(append(strings.Fields(c.options), nameServerClass))
		if got := a.source(&settingsFlags{}).Home; err != nil || got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestRefusedJavaCommandLines(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"@all":                                   "@all is not read",
		"@options " + nameServerClass:            "@options is not read",
		"-XX:VMOptionsFile=f " + nameServerClass: "may hold TLS options",
		nameServerClass + " -c f -c g":           "more than once",
		"-version":                               "only for the class",
	} {
		_, err := newApp(t.Context(), nil, io.Discard, io.Discard).replaceJava(strings.Fields(line))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestOptionsFileInVariable(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]bool{
		`JDK_JAVA_OPTIONS=-Xmx1g "@my options"`: true,
		"JAVA_TOOL_OPTIONS=-XX:VMOptionsFile=f": true,
		"_JAVA_OPTIONS=-Dmail=li@host":          false,
		"OTHER=@options":                        false,
	} {
		a := newApp(t.Context(), []string{variable, "HOME=" + t.TempDir()}, io.Discard, io.Discard)
		_, warnings, err := a.load(&settingsFlags{})
		if err != nil || strings.Contains(strings.Join(warnings, "\n"), "may hold TLS options") != want {
			t.Errorf("%s: warnings %q, %v", variable, warnings, err)
		}
		if _, err := a.replaceJava([]string{nameServerClass}); (err != nil) != want {
			t.Errorf("%s: in place of Java: %v", variable, err)
		}
	}
}

func TestOperatingInPlaceOfJava(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "sends a signal")
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	p := &program{dir: t.TempDir(), stderr: nstest.NewOutput()}
	c := exec.CommandContext(ctx, os.Args[0], "-Duser.home="+p.dir, nameServerClass,
		"--bind-address=127.0.0.1", "--listen-port=0", "--http-listen=127.0.0.1:0")
	c.Args[0], c.Env, c.Stderr = "java", []string{asProgram + "=1"}, p.stderr
	stdout, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	startUntilCleanup(t, c)
	lines := bufio.NewScanner(stdout)
	awaitLine := func(want string) {
		for lines.Scan() {
			if strings.Contains(lines.Text(), want) {
				return
			}
		}
		t.Fatalf("the output lacks %q (read error: %v):\n%s", want, lines.Err(), p.stderr)
	}

	awaitLine("boot success")
	if log, err := os.ReadFile(filepath.Join(p.dir, "logs/rocketmqlogs/namesrv.log")); !strings.Contains(string(log), "kubectl logs") {
		t.Errorf("namesrv.log does not say where the log is: %q, %v", log, err)
	}

	for range 2 { // as jstack does
		if err := c.Process.Signal(syscall.SIGQUIT); err != nil {
			t.Fatal(err)
		}
		awaitLine("goroutine profile")
	}
	settings(t, client(t, p))

	tokenFile := filepath.Join(p.dir, ".local/state/fingerpost/admin-token")
	for _, args := range [][]string{{"ui"}, {"kv", "put", "n", "k", "v"}} {
		status, _, stderr := runCommand(t, t.TempDir(), nil, append(args, "-s", p.url(t))...)
		if status == 0 || !strings.Contains(stderr, tokenFile) {
			t.Errorf("%s with another home: status %d, %s", args, status, stderr)
		}
	}
}

// No option hides the one that follows it.
func FuzzReplaceJava(f *testing.F) {
	f.Add(`-Dname="it's -x`)
	f.Fuzz(func(t *testing.T, option string) {
		a := newApp(t.Context(), nil, io.Discard, io.Discard)
		_, err := a.replaceJava([]string{option, "-Dtls.server.mode=enforcing", nameServerClass})
		if err != nil || option == nameServerClass {
			return
		}
		want := javaopt.Property{Variable: "JAVA_OPT", Key: "tls.server.mode", Value: "enforcing"}
		if got := javaopt.Properties(a.env); len(got) == 0 || got[len(got)-1] != want {
			t.Errorf("properties %q", got)
		}
	})
}
