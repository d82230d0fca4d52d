package brokers

import (
	"strings"
	"testing"
)

func TestLargeKeyFiles(t *testing.T) {
	const key = "accessKey: a\nsecretKey: 'it''s'\n"
	accounts := "accounts:\n" + strings.Repeat("- accessKey: other\n  secretKey: other\n", 500)
	for name, c := range map[string]struct {
		text   string
		hasKey bool
	}{
		"many accounts":    {text: key + accounts, hasKey: true},
		"a merged key":     {text: "x: &x {accessKey: a, secretKey: it's}\n<<: *x\n" + accounts, hasKey: true},
		"a repeated field": {text: key + strings.Repeat("other: 1\n", 500), hasKey: true},
		"a repeated key":   {text: strings.Repeat(key, 500)},
		"an alias":         {text: "x: &x\n" + strings.Repeat("  other: 1\n", 500) + "<<: *x"},
		"a cycle":          {text: key + "x: &x [*x, *x]\n" + accounts, hasKey: true},
	} {
		var got Key
		allocations := testing.AllocsPerRun(1, func() { got, _ = parseKey(c.text) })
		if hasKey := got == (Key{Access: "a", Secret: "it's"}); hasKey != c.hasKey {
			t.Errorf("%s: got %q, want the key: %t", name, got, c.hasKey)
		}
		if limit := 5 * len(c.text); int(allocations) > limit {
			t.Errorf("%s: %.0f allocations, want at most %d", name, allocations, limit)
		}
	}
}
