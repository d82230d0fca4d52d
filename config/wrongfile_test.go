package config

import (
	"strings"
	"testing"
)

// logAsSettings is a log with this many lines.
type logAsSettings struct {
	File
	lines int
}

func (f logAsSettings) Load() ([]byte, string, error) {
	return []byte(strings.Repeat("INFO started\n", f.lines)), "", nil
}

func TestWrongFileIsNotCheckedToItsEnd(t *testing.T) {
	for lines, wantsStop := range map[int]bool{maxProblems: false, 2 * maxProblems: true} {
		open := func(string, func([]byte) error) File { return logAsSettings{lines: lines} }
		_, _, err := Load(Source{Home: t.TempDir(), Open: open})
		if err == nil {
			t.Fatal("a log was accepted")
		}
		problems, hasStopped := strings.Count(err.Error(), "unknown setting"), strings.Contains(err.Error(), "stopped after")
		if problems != maxProblems || hasStopped != wantsStop {
			t.Errorf("%d lines: %d problems, stopped: %t", lines, problems, hasStopped)
		}
	}
}
