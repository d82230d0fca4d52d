package main

import (
	"path/filepath"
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

func TestPrintedSettingsAreEscaped(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "printed.properties")
	for value, want := range map[string]string{
		`C:\users\new`: `C:\\users\\new`,
		`D:\`:          `D:\\`,
		`/数据/a b`:      `/数据/a b`,
	} {
		_, printed, log := runCommand(t, dir, nil, "-p", "--data-dir="+value)
		put(t, file, printed)
		_, reprinted, secondLog := runCommand(t, dir, nil, "-p", "-c", file)
		line := "\ndataDir=" + want + "\n"
		if !strings.Contains(printed, line) || !strings.Contains(reprinted, line) {
			t.Errorf("want %q twice, got\n%s%s\nand from that file\n%s%s", line, log, printed, secondLog, reprinted)
		}
	}
}
