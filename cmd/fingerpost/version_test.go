package main

import (
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
)

// The format is that of every release. Tests are built without a version, as by go run.
func TestVersion(t *testing.T) {
	t.Parallel()
	want := regexp.MustCompile(`^fingerpost ` + regexp.QuoteMeta(strings.TrimSpace(nextVersion)) +
		`-dev \((commit-unknown|[0-9a-f]{12})\) go.+ \w+/\w+, compatible with Apache RocketMQ 5\.\d+\.\d+\n$`)
	if status, stdout, _ := runCommand(t, t.TempDir(), nil, "version"); status != 0 || !want.MatchString(stdout) {
		t.Errorf("exit status %d, %q", status, stdout)
	}
}

func TestIdentifyBuild(t *testing.T) {
	t.Parallel()
	next := strings.TrimSpace(nextVersion)
	checkout := func(moduleVersion string) *debug.BuildInfo {
		return &debug.BuildInfo{
			Main:     debug.Module{Version: moduleVersion},
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}},
		}
	}
	for name, c := range map[string]struct {
		version, commit string
		info            *debug.BuildInfo
		want            string
	}{
		"no information":     {want: next + "-dev unknown"},
		"go run":             {info: &debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}, want: next + "-dev unknown"},
		"go build":           {info: checkout("v0.0.0-20260101000000-0123456789ab"), want: next + "-dev 0123456789ab"},
		"at the tag":         {info: checkout("v" + next), want: next + " 0123456789ab"},
		"changed since":      {info: checkout("v" + next + "+dirty"), want: next + "-dev 0123456789ab"},
		"only a commit":      {commit: "abcdef0", want: next + "-dev abcdef0"},
		"the linker decides": {version: "7.0.0-rc.1", commit: "abcdef0", info: checkout("v" + next), want: "7.0.0-rc.1 abcdef0"},
	} {
		if gotVersion, gotCommit := identifyBuild(c.version, c.commit, c.info); gotVersion+" "+gotCommit != c.want {
			t.Errorf("%s: %s %s, want %s", name, gotVersion, gotCommit, c.want)
		}
	}
}
