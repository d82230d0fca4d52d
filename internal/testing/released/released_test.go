package released

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"fingerpost/internal/testing/nstest"
)

var (
	releaseName   = flag.String("record", "", "record the release with this `name` instead of testing")
	releaseBinary = flag.String("binary", "", "the `program` of the release to record, in the root of its source")
)

// observers has a function for each file of a record. It reports what a program offers; the
// record tells it what else to look for, such as flags that are now hidden.
var observers = map[string]func(*testing.T, program, record) facts{
	"operations": observeOperations,
	"responses":  observeResponses,
	"settings":   observeSettings,
	"commands":   observeCommands,
	"metrics":    observeMetrics,
	"stored":     observeStored,
}

// ignoresRecord has the observers that report the same for every release, so that they run once.
var ignoresRecord = map[string]bool{"operations": true, "responses": true, "metrics": true}

// record is the directory that describes a release.
type record string

func (r record) path(name string) string { return filepath.Join(string(r), name) }

// facts reads one file of the record. A missing file has no facts.
func (r record) facts(t *testing.T, kind string) facts {
	t.Helper()
	text, err := os.ReadFile(r.path(kind + ".txt"))
	if !os.IsNotExist(err) {
		check(t, err)
	}
	return parseFacts(t, string(text))
}

func TestReleases(t *testing.T) {
	if *releaseName != "" {
		recordRelease(t, program(*releaseBinary), record(filepath.Join("testdata", *releaseName)))
		return
	}
	nstest.Slow(t, "builds and runs the program")
	current, releases := build(t), listedReleases(t, upgradePage)
	for kind, observe := range observers {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			var offered facts
			for _, release := range releases {
				t.Run(release.number, func(t *testing.T) {
					r := release.record()
					promised := r.facts(t, kind)
					if len(promised) == 0 {
						t.Fatalf("%s has no record of %s", r, kind)
					}
					if offered == nil || !ignoresRecord[kind] {
						offered = observe(t, current, r)
					}
					if lost := promised.without(offered).without(r.facts(t, "superseded")); len(lost) > 0 {
						t.Errorf("lost since release %s:\n%s", release.number, lost)
					}
				})
			}
		})
	}
}

func recordRelease(t *testing.T, p program, r record) {
	t.Helper()
	if err := os.Mkdir(string(r), 0o755); err != nil {
		t.Fatalf("a release is recorded once, in a new directory: %v", err)
	}
	defer func() {
		if t.Failed() {
			check(t, os.RemoveAll(string(r)))
		}
	}()

	const header = "# Written by make record. Do not edit.\n"
	writeFile(t, r.path("names.txt"), header+definedNames(t, filepath.Dir(string(p))).String())
	recordFiles(t, p, r)
	recordDefaults(t, p, r)
	for kind, observe := range observers {
		writeFile(t, r.path(kind+".txt"), header+observe(t, p, r).String())
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	check(t, err)
	return string(data)
}

func readJSON(t *testing.T, path string, into any) {
	t.Helper()
	check(t, json.Unmarshal([]byte(readFile(t, path)), into))
}

func writeJSON(t *testing.T, path string, value any) {
	t.Helper()
	text, err := json.MarshalIndent(value, "", "  ")
	check(t, err)
	writeFile(t, path, string(text)+"\n")
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte(content), 0o600))
}
