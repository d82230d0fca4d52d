package legacy

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"fingerpost/remoting/wire"
)

// A request that classifyRequest does not know follows the rule for settings, so a closed class of its own would
// not refuse it. A test of package remoting keeps the table in SECURITY.md complete.
func TestEveryRequestHasTheClassOfItsSender(t *testing.T) {
	page, err := os.ReadFile("../../SECURITY.md")
	rows := regexp.MustCompile("(?m)^\\| `(client|broker|admin)` \\| ([0-9, ]+) \\|").FindAllStringSubmatch(string(page), -1)
	if len(rows) != 3 {
		t.Fatalf("SECURITY.md has %d rows of senders, want 3: %v", len(rows), err)
	}

	for _, row := range rows {
		for digits := range strings.SplitSeq(row[2], ", ") {
			number, _ := strconv.Atoi(digits)
			code := wire.RequestCode(number)
			want := row[1]
			if code == wire.UpdateNamesrvConfig || code == wire.GetNamesrvConfig {
				want = configClass.String()
			}
			if class, _ := classifyRequest(code); class.String() != want {
				t.Errorf("request %d has the class %s, want %s: add it to classifyRequest in accessrules.go", code, class, want)
			}
		}
	}
}
