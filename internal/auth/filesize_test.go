package auth

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestMemoryForATokensFileDoesNotDependOnItsSeparators(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	allocatedFor := func(pair string) uint64 {
		put(t, file, strings.Repeat(pair, 1<<17))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		ListTokens(file)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}

	limit := 3 * allocatedFor("##") / 2
	for _, pair := range []string{"\n\n", "a "} {
		if got := allocatedFor(pair); got > limit {
			t.Errorf("a file full of %q takes %d bytes, want at most %d", pair, got, limit)
		}
	}
}

func TestATokensLineHasAtMostFiveFields(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	five := "\napp registrar " + hashOf("secret") + " brokers topics"
	put(t, file, five)
	if listed, err := ListTokens(file); len(listed) != 1 {
		t.Errorf("with five fields: got %v, %v, want the token", listed, err)
	}

	put(t, file, five+" six seven")
	if _, err := ListTokens(file); err == nil || !strings.Contains(err.Error(), "line 2: want: name role") {
		t.Errorf("with seven fields: got %v, want an error for line 2", err)
	}
}
