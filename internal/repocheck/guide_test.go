package repocheck

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var guidePages = []string{"docs/other-languages.md", "docs/zh-CN/other-languages.md"}

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestGuideShowsTheExamplesUnchanged compares the programs in the guide for other languages
// with the files that TestServiceExamples runs.
func TestGuideShowsTheExamplesUnchanged(t *testing.T) {
	atRoot(t)
	var want []string
	for _, file := range []string{"service.py", "service.mjs"} {
		want = append(want, readText(t, "docs/examples/"+file))
	}
	for _, name := range guidePages {
		var got []string
		for _, b := range readPage(t, name).blocks {
			if b.language == "python" || b.language == "js" {
				got = append(got, strings.Join(b.lines, "\n")+"\n")
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s shows other programs than docs/examples has (-files +page):\n%s", name, diff)
		}
	}
}

// TestGuideInstallsTheTestedClients compares the versions that the guide installs with those
// that the scenario grpc uses.
func TestGuideInstallsTheTestedClients(t *testing.T) {
	atRoot(t)
	for _, c := range []struct{ file, version, command string }{
		{
			file:    "interop/clients/grpc-python/requirements.txt",
			version: `rocketmq-python-client==(\S+)`,
			command: "pip install rocketmq-python-client==",
		},
		{
			file:    "interop/clients/grpc-node/package.json",
			version: `"rocketmq-client-nodejs": "(\S+)"`,
			command: "npm install rocketmq-client-nodejs@",
		},
	} {
		m := regexp.MustCompile(c.version).FindStringSubmatch(readText(t, c.file))
		if m == nil {
			t.Errorf("%s names no version of the client", c.file)
			continue
		}
		for _, name := range guidePages {
			if want := c.command + m[1] + "\n"; !strings.Contains(readText(t, name), want) {
				t.Errorf("%s does not have %q", name, want)
			}
		}
	}
}

// pip does not replace a package from Git with one of the same version.
func TestClientPackagesHaveTheProgramsVersion(t *testing.T) {
	atRoot(t)
	version := strings.TrimSpace(readText(t, "cmd/fingerpost/next-version.txt"))
	for _, file := range []string{"api/python/pyproject.toml", "api/node/package.json"} {
		if !strings.Contains(readText(t, file), `"`+version+`"`) {
			t.Errorf("set the version in %s to %s", file, version)
		}
	}
}
