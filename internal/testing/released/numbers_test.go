package released

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	root            = "../../../"
	upgradePage     = "docs/upgrade.md"
	nextVersionFile = "cmd/fingerpost/next-version.txt"
)

// release is a row of the table of releases, which .ci/releases reads too.
type release struct{ number, commit string }

var releaseRow = regexp.MustCompile("(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\| `([0-9a-f]+)` \\|\r?$")

// listedReleases returns the releases in the table of a page, oldest first.
func listedReleases(t *testing.T, page string) (releases []release) {
	t.Helper()
	for _, row := range releaseRow.FindAllStringSubmatch(readFile(t, root+page), -1) {
		releases = append(releases, release{number: row[1], commit: row[2]})
	}
	if len(releases) == 0 {
		t.Fatalf("%s has no table of releases", page)
	}
	return releases
}

// record returns the record of the release, which is named after its tag, or after its commit if it has no tag.
func (r release) record() record {
	tagged := filepath.Join("testdata", "v"+r.number)
	if _, err := os.Stat(tagged); err == nil {
		return record(tagged)
	}
	return record(filepath.Join("testdata", r.commit))
}

// parseNumber returns the three parts of a version number.
func parseNumber(t *testing.T, number string) (parts []int) {
	t.Helper()
	for text := range strings.SplitSeq(number, ".") {
		part, err := strconv.Atoi(text)
		check(t, err)
		parts = append(parts, part)
	}
	if len(parts) != 3 {
		t.Fatalf("%q is not a version number such as 1.2.3", number)
	}
	return parts
}

func TestTableListsTheRecords(t *testing.T) {
	releases := listedReleases(t, upgradePage)
	var listed, recorded []record
	for _, r := range releases {
		listed = append(listed, r.record())
	}
	slices.Sort(listed)
	entries, err := os.ReadDir("testdata")
	check(t, err)
	for _, entry := range entries {
		if entry.IsDir() {
			recorded = append(recorded, record(filepath.Join("testdata", entry.Name())))
		}
	}
	if !slices.Equal(listed, recorded) {
		t.Errorf("the releases in %s need the records %v, but there are %v", upgradePage, listed, recorded)
	}
	if chinese := listedReleases(t, "docs/zh-CN/upgrade.md"); !slices.Equal(chinese, releases) {
		t.Errorf("the Chinese table has %v, the English one %v", chinese, releases)
	}
}

func TestNextVersionIsAboveTheReleases(t *testing.T) {
	next := strings.TrimSpace(readFile(t, root+nextVersionFile))
	var numbers []string
	for _, r := range listedReleases(t, upgradePage) {
		numbers = append(numbers, r.number)
	}
	numbers = append(numbers, next)
	for i, number := range numbers[1:] {
		if before := numbers[i]; slices.Compare(parseNumber(t, number), parseNumber(t, before)) <= 0 {
			t.Errorf("%s is not above %s: the table in %s must ascend, and %s must be above its last row",
				number, before, upgradePage, nextVersionFile)
		}
	}

	var sections []string
	for _, heading := range regexp.MustCompile(`(?m)^## (\S+)`).FindAllStringSubmatch(readFile(t, root+"CHANGELOG.md"), -1) {
		sections = append(sections, heading[1])
	}
	slices.Reverse(sections)
	if !slices.Equal(sections, numbers) {
		t.Errorf("CHANGELOG.md has sections for %v, want %v", sections, numbers)
	}
	for _, page := range []string{upgradePage, "docs/zh-CN/upgrade.md"} {
		if !strings.Contains(readFile(t, root+page), "`"+next+"-dev`") {
			t.Errorf("%s does not say that a build from the source is %s-dev", page, next)
		}
	}
}
