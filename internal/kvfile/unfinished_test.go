package kvfile

import (
	"strings"
	"testing"
)

// Each search for a token may read the whole rest of the text, so only one search may fail to find an end.
func TestAnUnfinishedTokenEndsTheSearch(t *testing.T) {
	const table = `{configTable: /* a comment */ {'n': {}}}`
	if got, err := Decode([]byte(table)); len(got) != 1 {
		t.Errorf("got %v, %v, want one namespace", got, err)
	}

	for _, part := range []string{`/* "" `, `'a:\`} {
		rest := strings.Repeat(part, 100)
		if searches := len(lenientToken.FindAllString(rest, -1)); searches != 1 {
			t.Errorf("%q repeated takes %d searches, want 1", part, searches)
		}
		if got, err := Decode([]byte(table + rest)); err == nil {
			t.Errorf("%q after a table is read as %v, want an error", part, got)
		}
	}
}
