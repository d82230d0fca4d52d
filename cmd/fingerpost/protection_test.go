package main

import (
	"strings"
	"testing"
)

// remotingProtection=on refuses more than an unset one, so it is never shown as the default.
func TestGivenProtectionIsShown(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]bool{"on": true, "": false} {
		status, out, log := runCommand(t, t.TempDir(), []string{"FINGERPOST_REMOTING_PROTECTION=" + value}, "config")
		if status != 0 || strings.Contains(out, "remotingProtection") != want {
			t.Errorf("%q: status %d, %s%s", value, status, log, out)
		}
	}
}
