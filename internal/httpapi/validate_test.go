package httpapi

import (
	"slices"
	"strings"
	"testing"
)

func TestPathOfAnOrdinaryKeyIsExact(t *testing.T) {
	got := splitFieldPath("Body.topicConfigTable[a[0]b].attributes[message.type]")
	if want := []string{"topicConfigTable", "a[0]b", "attributes", "message.type"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKeyThatLooksLikeALongPathIsCutShort(t *testing.T) {
	got := splitFieldPath("Body.attributes[a]" + strings.Repeat(".a", 1_000) + "]")
	if len(got) > 16 || got[0] != "attributes" {
		t.Errorf("%d names that begin with %q, want at most 16 that begin with attributes", len(got), got[0])
	}
}
