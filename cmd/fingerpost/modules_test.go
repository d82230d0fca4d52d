package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test binary would also list what only tests import, so the program is built.
func TestProgramLinksItsLibraries(t *testing.T) {
	t.Parallel()
	program := filepath.Join(t.TempDir(), "fingerpost.exe")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s", "-o", program, ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	modules, err := exec.CommandContext(t.Context(), "go", "version", "-m", program).CombinedOutput()
	if err != nil {
		t.Fatalf("go version: %v\n%s", err, modules)
	}
	for _, module := range []string{
		"github.com/go-chi/chi/v5",
		"github.com/go-playground/validator/v10",
		"github.com/coder/websocket",
		"github.com/lmittmann/tint",
	} {
		if !strings.Contains(string(modules), "\tdep\t"+module+"\t") {
			t.Errorf("the program does not link %s:\n%s", module, modules)
		}
	}
}
