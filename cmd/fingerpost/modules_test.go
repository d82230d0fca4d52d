package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// The build information of the test binary would also list what only tests import.
func TestProgramLinksItsLibraries(t *testing.T) {
	t.Parallel()
	requireTools(t, "go")
	list := exec.CommandContext(t.Context(), "go", "list", "-buildvcs=false", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", ".")
	modules, err := list.CombinedOutput()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, modules)
	}
	for _, module := range []string{
		"github.com/go-chi/chi/v5",
		"github.com/go-playground/validator/v10",
		"github.com/coder/websocket",
		"github.com/lmittmann/tint",
	} {
		if !slices.Contains(strings.Fields(string(modules)), module) {
			t.Errorf("the program does not link %s:\n%s", module, modules)
		}
	}
}
