package static

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers lists the folders from the top; "." holds the entry points. A module may import from its
// own layer and from those below it.
var layers = []string{".", "app", "views", "ui", "lib", "vendor"}

var (
	// importPath matches static and dynamic imports, and re-exports.
	importPath     = regexp.MustCompile(`\b(?:from|import|import\s*\()\s*['"](\.\.?/[^'"]+)['"]`)
	dynamicImport  = regexp.MustCompile(`\bimport\s*\(\s*([^)]*?)[\s,]*\)`)
	literalPath    = regexp.MustCompile(`^['"]\.\.?/[^'"]+['"]$`)
	commentPattern = regexp.MustCompile(`(?m)^\s*//.*|/\*\*\s(?s:.*?)\*/`)
)

// layerOf returns the index of a module's layer, or -1.
func layerOf(module string) int {
	folder, _, _ := strings.Cut(path.Dir(module), "/")
	return slices.Index(layers, folder)
}

// viewOf returns "kv" for views/kv.js and its parts in views/kv/, and "" outside of views.
func viewOf(module string) string {
	rest, ok := strings.CutPrefix(module, "views/")
	if !ok {
		return ""
	}
	name, _, _ := strings.Cut(rest, "/")
	return strings.TrimSuffix(name, ".js")
}

func importsOf(module, code string) []string {
	var targets []string
	for _, m := range importPath.FindAllStringSubmatch(code, -1) {
		targets = append(targets, path.Join(path.Dir(module), m[1]))
	}
	return targets
}

// importFaults checks the imports of a dashboard. Types that JSDoc imports must follow the
// layers too, but load nothing and so cannot form a cycle.
func importFaults(all map[string]string) []string {
	var faults []string
	graph := make(map[string][]string)
	for module, text := range all {
		if path.Ext(module) != ".js" || strings.HasPrefix(module, "vendor/") {
			continue
		}
		if layerOf(module) < 0 {
			faults = append(faults, module+" is in no layer")
		}
		for _, target := range importsOf(module, text) {
			from, to := viewOf(module), viewOf(target)
			switch {
			case layerOf(target) < layerOf(module):
				faults = append(faults, fmt.Sprintf("%s imports %s from a higher layer", module, target))
			case from != "" && to != "" && from != to:
				faults = append(faults, fmt.Sprintf("%s imports %s of another view", module, target))
			}
		}
		code := commentPattern.ReplaceAllString(text, "")
		for _, m := range dynamicImport.FindAllStringSubmatch(code, -1) {
			if !literalPath.MatchString(m[1]) {
				faults = append(faults, fmt.Sprintf("%s imports %s, which is not a literal relative path", module, m[1]))
			}
		}
		graph[module] = importsOf(module, code)
	}
	slices.Sort(faults)
	return append(faults, cycles(graph)...)
}

func cycles(graph map[string][]string) []string {
	var found []string
	visited := make(map[string]bool)
	var visit func(module string, trail []string)
	visit = func(module string, trail []string) {
		if start := slices.Index(trail, module); start >= 0 {
			found = append(found, "import cycle: "+strings.Join(trail[start:], " → ")+" → "+module)
		}
		if visited[module] {
			return
		}
		visited[module] = true
		for _, target := range graph[module] {
			visit(target, append(trail, module))
		}
	}
	for _, module := range slices.Sorted(maps.Keys(graph)) {
		visit(module, nil)
	}
	return found
}

func TestImportsPointOneWay(t *testing.T) {
	for _, fault := range importFaults(files(t)) {
		t.Error(fault)
	}
}

func TestPlantedImportFaultsAreFound(t *testing.T) {
	sound := map[string]string{
		"views/kv.js":  "import { useDraft } from './kv/value.js';",
		"lib/live.js":  "import { Store } from './store.js';",
		"lib/store.js": "import { Topic } from './model.js';",
		"lib/model.js": "/** @typedef {import('./store.js').Store} Store */",
	}
	if faults := importFaults(sound); len(faults) > 0 {
		t.Fatalf("faults before any was planted: %q", faults)
	}
	tests := map[string]struct{ module, code, want string }{
		"cycle":            {module: "lib/store.js", code: "import { say } from './live.js';", want: "import cycle"},
		"dynamic cycle":    {module: "lib/model.js", code: "import('./live.js');", want: "import cycle"},
		"cycle in a view":  {module: "views/kv/value.js", code: "import '../kv.js';", want: "import cycle"},
		"view to shell":    {module: "views/new.js", code: "import {\n  App,\n} from '../app/shell.js';", want: "higher layer"},
		"dynamic upwards":  {module: "ui/new.js", code: "import(\n  \"../views/kv.js\"\n);", want: "higher layer"},
		"re-export":        {module: "lib/new.js", code: "export * from '../ui/atoms.js';", want: "higher layer"},
		"view to view":     {module: "views/new.js", code: "import KV from './kv.js';", want: "another view"},
		"dynamic sideways": {module: "views/topic.js", code: "import('./topics/data.js');", want: "another view"},
		"computed path":    {module: "ui/new.js", code: "import(`../views/${name}.js`);", want: "not a literal"},
		"unknown folder":   {module: "misc/new.js", want: "no layer"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			all := maps.Clone(sound)
			all[test.module] += test.code
			found := slices.ContainsFunc(importFaults(all), func(fault string) bool {
				return strings.Contains(fault, test.module) && strings.Contains(fault, test.want)
			})
			if !found {
				t.Errorf("want %q for %s, got %q", test.want, test.module, importFaults(all))
			}
		})
	}
}
