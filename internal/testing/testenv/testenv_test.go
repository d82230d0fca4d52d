package testenv

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// recordedTest records how a test would have ended.
type recordedTest struct {
	testing.TB
	outcome string
}

func (r *recordedTest) Skipf(format string, args ...any) {
	r.outcome = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func (r *recordedTest) Fatalf(format string, args ...any) {
	r.outcome = "FAILED: " + fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestRequireTools(t *testing.T) {
	SkipOnWindows(t, "uses shell scripts as tools")
	dir := t.TempDir()
	for tool, script := range map[string]string{"node": "exit 0", "javac": "echo no runtime; exit 1"} {
		if err := os.WriteFile(filepath.Join(dir, tool), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
	t.Setenv("CI", "true")
	for _, c := range []struct{ tool, requireAll, long, want string }{
		{tool: "node", long: "false", want: "SKIPPED without TEST_LONG=true: the test runs node"},
		{tool: "/usr/sbin/nginx", long: "false", requireAll: "true", want: "SKIPPED without TEST_LONG=true"},
		{tool: "node", want: "ran"},
		{tool: "curl", want: "SKIPPED: curl is not installed"},
		{tool: "javac", want: `SKIPPED: javac is not usable: exit status 1: "no runtime`},
		{tool: "node", requireAll: "true", want: "ran"},
		{tool: "curl", requireAll: "true", want: "FAILED: curl is not installed"},
		{tool: "javac", requireAll: "true", want: "FAILED: javac is not usable"},
	} {
		t.Setenv(requireAllEnv, c.requireAll)
		t.Setenv(longEnv, cmp.Or(c.long, "true"))
		test := &recordedTest{TB: t, outcome: "ran"}
		var wg sync.WaitGroup
		wg.Go(func() { RequireTools(test, c.tool) })
		wg.Wait()
		if !strings.HasPrefix(test.outcome, c.want) {
			t.Errorf("%s with %s=%s: got %q, want %q", c.tool, requireAllEnv, c.requireAll, test.outcome, c.want)
		}
	}
}

func TestFewerSeedsWithoutTheLongTests(t *testing.T) {
	t.Setenv(seedEnv, "")
	t.Setenv(longEnv, "")
	for count, want := range map[uint64][]uint64{1: {0}, 3: {0}, 4: {0, 1}, 9: {0, 1, 2}} {
		if got := slices.Collect(Seeds(count)); !slices.Equal(got, want) {
			t.Errorf("Seeds(%d): got %v, want %v", count, got, want)
		}
	}
}

func TestSeeds(t *testing.T) {
	t.Setenv(longEnv, "true")
	for value, want := range map[string][]uint64{"": {0, 1, 2}, "70": {70, 71, 72}} {
		t.Setenv(seedEnv, value)
		if got := slices.Collect(Seeds(3)); !slices.Equal(got, want) {
			t.Errorf("%s=%s: got %v, want %v", seedEnv, value, got, want)
		}
	}
}
