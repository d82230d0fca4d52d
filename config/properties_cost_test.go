package config

import (
	"strings"
	"testing"
)

func TestContinuedLinesAreJoinedOnce(t *testing.T) {
	const lines = 10_000
	text := "key=" + strings.Repeat("x\\\n", lines) + "y\n"

	var joined string
	allocations := testing.AllocsPerRun(3, func() { joined, _, _ = logicalLine(text) })
	if allocations > lines/10 {
		t.Errorf("%v allocations for %d lines, want no copy for each line", allocations, lines)
	}
	if want := "key=" + strings.Repeat("x", lines) + "y"; joined != want {
		t.Errorf("the joined line has %d bytes, want %d", len(joined), len(want))
	}
}

func TestRepeatedKeyIsReplacedInOnePass(t *testing.T) {
	const repeats = 1_000
	text := strings.Repeat("a=1\n#\n", repeats)

	var changed string
	toParse := testing.AllocsPerRun(3, func() { parseProperties(text) })
	toSet := testing.AllocsPerRun(3, func() { changed, _ = setProperty(text, "a", new("2")) })
	if toSet-toParse > repeats/2 {
		t.Errorf("%v allocations for %d repeats, want no copy for each repeat", toSet-toParse, repeats)
	}
	if want := strings.Repeat("#\n", repeats-1) + "a=2\n#\n"; changed != want {
		t.Errorf("got %q", changed)
	}
}

func TestNumberOfPropertiesIsLimited(t *testing.T) {
	full := strings.Repeat("a\n", maxProperties)
	if _, err := parseProperties(full + "# a comment\n"); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := parseProperties(full + "a\n"); err == nil || err.Error() != "line 65537: more than 65536 settings" {
		t.Errorf("above the limit: %v", err)
	}
}

func TestNearestKeyIsCheap(t *testing.T) {
	var nearest string
	allocations := testing.AllocsPerRun(10, func() { nearest, _ = Nearest("LISTEN_PROT") })
	if most := 5 * len(settings); int(allocations) > most || nearest != "listenPort" {
		t.Errorf("%q after %v allocations, want listenPort after at most %d", nearest, allocations, most)
	}
}
