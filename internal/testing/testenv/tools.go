package testenv

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
)

// requireAllEnv, if "true", makes a missing tool a failure. .ci/run sets it where it installs the tools.
const requireAllEnv = "TEST_REQUIRE_TOOLS"

// trialArgs has, for some tools, arguments with which a usable installation succeeds. Being on the PATH
// is not enough: macOS and Windows come with stubs that only offer to install the tool, and a
// version may be too old for the examples.
var trialArgs = map[string][]string{
	"curl":    {"--fail-with-body", "--version"},
	"java":    {"-version"},
	"javac":   {"-version"},
	"node":    {"-e", "fetch"},
	"python3": {"-c", "import sys; assert sys.version_info >= (3, 9), 'older than 3.9'"},
}

// longTestTools are the runtimes and proxies. The result of a plain "go test" must not depend on their versions.
var longTestTools = []string{"java", "javac", "nginx", "node", "python3"}

// usablePrograms has the paths of the programs whose trial run has succeeded.
var usablePrograms sync.Map

// RequireTools calls [MissingTool] unless all the tools are installed and usable.
// A test that needs another language's runtime or a proxy is also [Long].
// The test's cached result then depends on the scripts that the tools may read.
func RequireTools(t testing.TB, tools ...string) {
	t.Helper()
	for _, tool := range tools {
		if slices.Contains(longTestTools, filepath.Base(tool)) {
			Long(t, "runs "+tool)
		}
		if tool == "sh" || tool == "bash" {
			SkipOnWindows(t, "passes Unix paths to a shell")
		}
		if err := checkTool(t.Context(), tool); err != nil {
			MissingTool(t, err.Error())
		}
	}
	dependOnScripts()
}

// MissingTool skips the test with the reason, or fails it if TEST_REQUIRE_TOOLS is "true".
func MissingTool(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv(requireAllEnv) == "true" {
		t.Fatalf("%s, and %s is set", reason, requireAllEnv)
	}
	t.Skipf("SKIPPED: %s", reason)
}

func checkTool(ctx context.Context, tool string) error {
	program, err := exec.LookPath(tool)
	if err != nil {
		return fmt.Errorf("%s is not installed", tool)
	}
	args, needsTrial := trialArgs[tool]
	if _, usable := usablePrograms.Load(program); usable || !needsTrial {
		return nil
	}
	if output, err := exec.CommandContext(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s is not usable: %w: %q", tool, err, output)
	}
	usablePrograms.Store(program, true)
	return nil
}
