package released

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// nameSources says where the code defines the names that scripts and alerts match. They are read from the source,
// because a running program shows most of them only during a fault. TestSameAsExporter in package console protects
// the metrics rocketmq_brokeruntime_*, whose names are computed.
var nameSources = []struct {
	kind, files, pattern string
}{
	{"console metric", "internal/console/*.go", `(?:gauge|counter)\(\s*"(\w+)",`},
	{"error code", "handlers/*.go", `"([a-z0-9-]+)": +\{\s*(?:status: +)?http\.Status`},
	{"log event", "internal/headline/*.go", `newEvent\(\s*"(\w+)"`},
	{"log event", "internal/server/*.go", `"event", "(\w+)"`},
}

// definedNames reports the names that the source code below a directory defines.
func definedNames(t *testing.T, dir string) facts {
	t.Helper()
	names := facts{}
	for _, source := range nameSources {
		files, err := filepath.Glob(filepath.Join(dir, source.files))
		check(t, err)
		var code strings.Builder
		for _, file := range files {
			if !strings.HasSuffix(file, "_test.go") {
				code.WriteString(readFile(t, file))
			}
		}

		matches := regexp.MustCompile(source.pattern).FindAllStringSubmatch(code.String(), -1)
		if len(matches) == 0 {
			t.Fatalf("%s defines no %s: correct nameSources", filepath.Join(dir, source.files), source.kind)
		}
		for _, match := range matches {
			names.add(source.kind + " " + match[1])
		}
	}
	return names
}

func TestReleasedNamesStay(t *testing.T) {
	promised := parseFacts(t, readFile(t, "testdata/names-0.16.0.txt"))
	for _, release := range listedReleases(t, upgradePage) {
		for name := range release.record().facts(t, "names") {
			promised.add(name)
		}
	}

	if lost := promised.without(definedNames(t, root)); len(lost) > 0 {
		t.Errorf("users' scripts and alerts match these names, so restore them. If they have only moved, correct nameSources:\n%s", lost)
	}
}
