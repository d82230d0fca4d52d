package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"syscall"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// usesPackage reports whether an example is built on api/python or api/node.
func usesPackage(file string) bool {
	return filepath.Ext(file) == ".py" || filepath.Ext(file) == ".mjs"
}

var importUrllib3 = sync.OnceValue(func() error { return exec.Command("python3", "-c", "import urllib3").Run() })

// requireUrllib3 is requireTools for the library that api/python needs.
func requireUrllib3(t *testing.T) {
	t.Helper()
	requireTools(t, "python3")
	if importUrllib3() != nil {
		testenv.MissingTool(t, "Python's library urllib3 is not installed")
	}
}

// requireInterpreter returns the program that runs an example in Python or JavaScript.
func requireInterpreter(t *testing.T, file string) string {
	t.Helper()
	if filepath.Ext(file) == ".py" {
		requireUrllib3(t)
		return "python3"
	}
	requireTools(t, "node")
	return "node"
}

// startExample runs a command against the server until the test ends.
func (s *restartable) startExample(t *testing.T, c *exec.Cmd) *transcript {
	t.Helper()
	out := &transcript{Output: nstest.NewOutput()}
	c.Env = append(c.Environ(), "NAMESERVERS="+s.url, "TOKEN="+s.token)
	c.Stdout, c.Stderr = out.Output, out.Output
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Wait() })
	return out
}

// The guide's programs import the packages by name, see their own broker, and unregister it on SIGTERM.
func TestServiceExamples(t *testing.T) {
	t.Parallel()
	packages, err := filepath.Abs("../../api")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"service.py", "service.mjs"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			c := exec.CommandContext(t.Context(), requireInterpreter(t, file), file)
			c.Dir = t.TempDir()
			c.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(packages, "python"))
			if err := os.CopyFS(c.Dir, os.DirFS(examplesDir)); err != nil {
				t.Fatal(err)
			}
			if err := os.CopyFS(filepath.Join(c.Dir, "node_modules/fingerpost"), os.DirFS(filepath.Join(packages, "node"))); err != nil {
				t.Fatal(err)
			}
			s := newRestartable(t)
			out := s.startExample(t, c)
			out.expect(t, "bridge-1")
			testenv.SkipOnWindows(t, "ends with a signal")
			if err := c.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			c.Wait()
			if _, err := apiClient(t, s.url, s.token).Raw(t.Context(), "GET", "application/json", nil, nil, "topics", "Bridged", "route"); err == nil {
				t.Errorf("the broker is still registered:\n%s", out)
			}
		})
	}
}

func TestSubscribeExample(t *testing.T) {
	t.Parallel()
	requireTools(t, "node")
	const enable = "--experimental-websocket" // Node.js 20 needs it
	if exec.Command("node", enable, "-e", "WebSocket").Run() != nil {
		testenv.MissingTool(t, "this version of Node.js has no WebSocket")
	}
	s := newRestartable(t)
	out := s.startExample(t, exec.CommandContext(t.Context(), "node", enable, filepath.Join(examplesDir, "subscribe.mjs"), followedTopic))
	out.expect(t, `"op":"snapshot"`)
	s.register(t, "127.0.0.1:10911", 4)
	out.expect(t, `"op":"changes".*`+followedTopic)
	out.expect(t, `"op":"routes".*127.0.0.1:10911`)
	s.restart(t)
	out.expect(t, `"op":"snapshot"`)
}

func TestPythonExamplesNameTheMissingLibrary(t *testing.T) {
	t.Parallel()
	requireTools(t, "python3")
	for _, file := range []string{"register.py", "follow.py"} {
		const withoutLibraries = "-IS"
		c := exec.CommandContext(t.Context(), "python3", withoutLibraries, filepath.Join(examplesDir, file))
		out, err := c.CombinedOutput()
		if c.ProcessState.ExitCode() != 1 || !regexp.MustCompile(`\ANo module named 'urllib3'.*pip install`).Match(out) {
			t.Errorf("%s: %v\n%s", file, err, out)
		}
	}
}
