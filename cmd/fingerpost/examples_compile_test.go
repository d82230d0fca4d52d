package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"fingerpost/internal/testing/testenv"
)

const examplesDir = "../../docs/examples"

// exampleCommand returns the command line that runs one of the registerExamples. Examples are compiled
// once and in advance, so that no time limit of a test includes the compiler.
func exampleCommand(t *testing.T, file string) []string {
	t.Helper()
	if usesPackage(file) {
		return []string{requireInterpreter(t, file), filepath.Join(examplesDir, file)}
	}
	requireTools(t, registerExamples[file]...)
	compile, isCompiled := compilers[file]
	if !isCompiled {
		return []string{registerExamples[file][0], filepath.Join(examplesDir, file)}
	}
	run, err := compile()
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// exampleProcess prepares an example that gets SIGTERM when ctx ends. Killing register.sh would leave
// its subshells running.
func exampleProcess(ctx context.Context, commandLine []string) *exec.Cmd {
	c := exec.CommandContext(ctx, commandLine[0], commandLine[1:]...)
	if runtime.GOOS != "windows" {
		c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
	}
	c.WaitDelay = time.Minute
	return c
}

// compilers return the command lines of the compiled examples.
var compilers = map[string]func() ([]string, error){
	"register.go":   sync.OnceValues(compileGoExample),
	"register.java": sync.OnceValues(compileJavaExample),
}

// compiledDir outlives the test that fills it.
var compiledDir = filepath.Join(os.TempDir(), "fingerpost-examples-"+rand.Text())

func removeCompiledExamples() { os.RemoveAll(compiledDir) }

func compileGoExample() ([]string, error) {
	program := testenv.Executable(filepath.Join(compiledDir, "register"))
	return []string{program}, runCompiler("go", "build", "-buildvcs=false", "-ldflags=-s", "-o", program, filepath.Join(examplesDir, "register.go"))
}

// compileJavaExample does what `java register.java` does: it compiles the file and chooses its first class.
func compileJavaExample() ([]string, error) {
	path := filepath.Join(examplesDir, "register.java")
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	class := regexp.MustCompile(`(?m)^(?:\w+ )*class (\w+)`).FindSubmatch(source)
	if class == nil {
		return nil, fmt.Errorf("%s has no class", path)
	}
	const quickStart, simpleGC = "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"
	run := []string{"java", quickStart, simpleGC, "-cp", compiledDir, string(class[1])}
	return run, runCompiler("javac", "-J"+quickStart, "-J"+simpleGC, "-d", compiledDir, path)
}

func runCompiler(tool string, args ...string) error {
	if out, err := exec.Command(tool, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", tool, err, out)
	}
	return nil
}
