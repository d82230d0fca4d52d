package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/testing/nstest"
)

// TestDocs runs every block of commands in the English pages and expects each command to
// succeed. A block that it must not run has a comment that names the test that runs it, or
// the reason why none does. internal/repocheck checks that the Chinese pages have the
// same blocks.
//
//	<!-- run by TestGoClient -->
//	<!-- not run: needs a broker; scenario cluster -->
//
// The scripts in deploy/check take blocks from the pages by name:
//
//	<!-- run by deploy/check: debian -->

// shellBlock is a block of commands in a page.
type shellBlock struct {
	page, at string // at is page:line
	mark     string // the comment above it
	text     string
}

var (
	runBy  = regexp.MustCompile(`^run by (?:(Test\w+)|deploy/check: ([a-z-]+))$`)
	notRun = regexp.MustCompile(`^not run: (.+)$`)
	// reasons are the valid reasons for not running a block.
	reasons = regexp.MustCompile(`^(?:needs (?:Docker|Kubernetes|systemd|root|other hosts|the network|make|a build|a browser)|needs Alertmanager; .+|needs (?:a broker|a Java NameServer); scenario (\w+))$`)
)

// docPages are the pages with commands.
func docPages(t *testing.T) []string {
	t.Helper()
	all := []string{"../../README.md", "../../CONTRIBUTING.md"}
	for _, pattern := range []string{"../../docs/*.md", "../../docs/examples/*.md", "../../deploy/*.md", "../../deploy/*/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, found...)
	}
	return slices.DeleteFunc(all, func(name string) bool { return strings.Contains(name, ".zh-CN.") })
}

// shellBlocks returns the blocks of commands of a page.
func shellBlocks(t *testing.T, name string) (all []shellBlock) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	page := strings.TrimPrefix(filepath.ToSlash(name), "../../")
	var b *shellBlock
	fence, above, n := "", "", 0 // above is the last line with something in it
	for line := range strings.Lines(string(text)) {
		n++
		line = strings.TrimRight(line, "\r\n")
		trimmed := strings.TrimSpace(line)
		switch {
		case fence != "" && trimmed == fence:
			if b != nil {
				all = append(all, *b)
			}
			fence, b, above = "", nil, ""
		case fence != "":
			if b != nil {
				b.text += line + "\n"
			}
		case strings.HasPrefix(trimmed, "```"):
			fence = "```"
			if slices.Contains([]string{"sh", "bash", "shell", "console"}, trimmed[3:]) {
				b = &shellBlock{page: page, at: fmt.Sprintf("%s:%d", page, n), mark: comment(above)}
			}
		case trimmed != "":
			above = trimmed
		}
	}
	return all
}

// comment returns the text of a line that is an HTML comment, else "".
func comment(line string) string {
	in, ok := strings.CutPrefix(line, "<!-- ")
	in, closed := strings.CutSuffix(in, " -->")
	if !ok || !closed {
		return ""
	}
	return in
}

func TestEveryBlockIsRunOrSaysWhyNot(t *testing.T) {
	t.Parallel()
	scenarios, tests, deployed := interopScenarios(t), testNames(t), deployBlocks(t)
	blocks := 0
	for _, name := range docPages(t) {
		for _, b := range shellBlocks(t, name) {
			blocks++
			if m := runBy.FindStringSubmatch(b.mark); m != nil {
				if m[1] != "" && !slices.Contains(tests, m[1]) {
					t.Errorf("%s: there is no test %s in this package", b.at, m[1])
				}
				if m[2] != "" && !slices.Contains(deployed, m[2]) {
					t.Errorf("%s: no script in deploy/check runs the block %s", b.at, m[2])
				}
				continue
			}
			m := notRun.FindStringSubmatch(b.mark)
			if m == nil {
				continue // TestDocs runs it
			}
			why := reasons.FindStringSubmatch(m[1])
			if why == nil {
				t.Errorf("%s: %q is not a valid reason; see cmd/fingerpost/docs_test.go", b.at, m[1])
			} else if why[1] != "" && !slices.Contains(scenarios, why[1]) {
				t.Errorf("%s: make interop has no scenario %s", b.at, why[1])
			}
		}
	}
	if blocks == 0 {
		t.Error("found no blocks of commands")
	}
}

// interopScenarios returns the scenarios of make interop.
func interopScenarios(t *testing.T) (names []string) {
	t.Helper()
	text, err := os.ReadFile("../../interop/scenarios/run.py")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`\((\w+), (?:"|\(|tuple)`).FindAllStringSubmatch(string(text), -1) {
		names = append(names, m[1])
	}
	if len(names) == 0 {
		t.Fatal("found no scenarios of make interop")
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// deployBlocks returns the names of the blocks that the scripts in deploy/check run.
func deployBlocks(t *testing.T) (names []string) {
	t.Helper()
	scripts, _ := filepath.Glob("../../deploy/check/*.sh") // the patterns are valid
	nested, _ := filepath.Glob("../../deploy/check/*/*.sh")
	for _, script := range slices.Concat(scripts, nested) {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`\b(?:block|follow) ([a-z-]+)`).FindAllStringSubmatch(string(text), -1) {
			names = append(names, m[1])
		}
	}
	return names
}

// testNames returns the names of the tests in this package.
func testNames(t *testing.T) (names []string) {
	t.Helper()
	files, err := filepath.Glob("*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(?m)^func (Test\w+)\(`).FindAllStringSubmatch(string(text), -1) {
			names = append(names, m[1])
		}
	}
	return names
}

// TestDocs runs the commands of the pages, each page in its own shell and against its own server.
func TestDocs(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "curl", "sed", "grep", "openssl")
	for _, name := range docPages(t) {
		if filepath.ToSlash(name) == restGuide {
			continue // TestRESTGuide runs it against an empty node
		}
		var run []shellBlock
		for _, b := range shellBlocks(t, name) {
			if !runBy.MatchString(b.mark) && !notRun.MatchString(b.mark) {
				run = append(run, b)
			}
		}
		if len(run) == 0 {
			continue
		}
		t.Run(run[0].page, func(t *testing.T) {
			t.Parallel()
			k := newPageShell(t)
			for _, b := range run {
				put(t, filepath.Join(k.home, "block"), b.text)
				said := len(k.errors.String())
				if status, out := k.run(`bad=0; trap 'echo "exit status $? of: $BASH_COMMAND" >&2; bad=1' ERR; . ~/block; trap - ERR; (exit $bad)`); status != 0 {
					t.Errorf("%s: the commands fail (to exclude them, see cmd/fingerpost/docs_test.go)\n%s\n%s\n%s",
						b.at, b.text, out, k.errors.String()[said:])
				}
			}
		})
	}
}

// newPageShell returns a shell with everything that the pages assume: the program on the path and
// at its default addresses, two brokers with the topics of the examples, and a properties file. A
// server that a page starts exits as soon as it is ready.
func newPageShell(t *testing.T) *docShell {
	k := newDocShell(t)
	broker := registerBrokers(t, k.remoting)
	for _, topic := range []string{"TBW102", "Orders", "QuickStartTopic", "Bridged"} {
		broker.Topic(topic, 8)
	}
	broker.Body.DataVersion.Counter++
	if _, err := nstest.Must(broker.Register()); err != nil {
		t.Fatal(err)
	}
	at, err := url.Parse(k.base)
	if err != nil {
		t.Fatal(err)
	}
	put(t, filepath.Join(k.home, "namesrv.properties"), "orderMessageEnable=true\n")
	put(t, filepath.Join(k.home, "etc/fingerpost/fingerpost.properties"), "orderMessageEnable=true\n")
	// fail-with-body makes curl fail for an error status.
	put(t, filepath.Join(k.home, ".curlrc"), fmt.Sprintf("connect-to = \"127.0.0.1:8876:%[1]s\"\nconnect-to = \"localhost:8876:%[1]s\"\nno-progress-meter\nfail-with-body\n", at.Host))
	bin := filepath.Join(k.home, "bin")
	if err := os.Rename(filepath.Join(bin, "fingerpost"), filepath.Join(bin, "program")); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"fingerpost": asDocumented, "go": goAsDocumented} {
		put(t, filepath.Join(bin, name), strings.NewReplacer("HTTP", at.Host, "REMOTING", k.remoting).Replace(text))
		if err := os.Chmod(filepath.Join(bin, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if status, out := k.run("cd && export FINGERPOST_HTTP_LISTEN=" + at.Host); status != 0 {
		t.Fatal(out)
	}
	return k
}

// asDocumented wraps the program: it replaces the addresses of the pages. A server uses free
// ports and a file of its own, and exits when it is ready.
const asDocumented = `#!/usr/bin/env bash
args=()
for a; do
  a=${a//localhost:8876/HTTP} a=${a//127.0.0.1:8876/HTTP}
  a=${a//localhost:9876/REMOTING} a=${a//127.0.0.1:9876/REMOTING}
  args+=("${a//\/etc\/fingerpost/$HOME/etc/fingerpost}")
done
case ${1-} in
  '' | -* | serve) ;;
  *) exec program "${args[@]}" ;;
esac
log=$(mktemp "$HOME/serve-XXXXXX")
program "${args[@]}" --bind-address=127.0.0.1 --listen-port=0 --http-listen=127.0.0.1:0 --kv-config-path="$log.json" 2>"$log" &
until grep -q '"msg":"serving"' "$log"; do
  kill -0 $! 2>/dev/null || { wait $!; status=$?; cat "$log" >&2; exit $status; }
  sleep 0.05
done
kill -TERM $!
wait $!
`

// goAsDocumented replaces the go command, which would build the program again.
const goAsDocumented = `#!/usr/bin/env bash
case "$*" in
  'test ./...') exit 0 ;; # already running
  'install ./cmd/fingerpost') exit 0 ;; # already on the path
  'env GOPATH') echo "$HOME/go"; exit 0 ;;
  'run ./cmd/fingerpost'*) shift 2; exec fingerpost "$@" ;;
esac
echo "go $*: not run here; see cmd/fingerpost/docs_test.go" >&2
exit 1
`
