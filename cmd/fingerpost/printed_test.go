package main

import (
	"strings"
	"testing"
)

// The output of -p can serve as the settings file, where any massExpiry setting turns the detection on.
func TestPrintedSettingsTurnNothingOn(t *testing.T) {
	t.Parallel()
	for env, want := range map[string]int{
		"FINGERPOST_LEGACY_FORMS=false":   0,
		"FINGERPOST_MASS_EXPIRY_SHARE=50": 1,
		"FINGERPOST_LEGACY_FORMS=true":    4,
	} {
		status, out, log := runCommand(t, t.TempDir(), []string{env}, "-p")
		if status != 0 || strings.Count(out, "\nmassExpiry.") != want || !strings.Contains(out, "\n#remotingProtection=") {
			t.Errorf("%s: want %d massExpiry settings, got status %d, %s%s", env, want, status, log, out)
		}
	}
}
