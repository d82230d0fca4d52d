package server

import (
	"bufio"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

func TestLogForms(t *testing.T) {
	for _, c := range []struct{ form, want string }{
		{"auto", `"msg":"hello","took":"1.5s"}`}, // no terminal
		{"json", `"msg":"hello","took":"1.5s"}`},
		{"text", "INF hello took=1.5s"},
	} {
		o := nstest.NewOutput()
		cfg := config.Default("", "")
		cfg.LogFormat = c.form
		var level slog.LevelVar
		log, end := newLog(o, &cfg, &level)
		log.Debug("too little")
		log.Info("hello", "took", 1500*time.Millisecond)
		level.Set(slog.LevelError)
		log.Warn("too little now")
		end()
		if got := o.String(); !strings.Contains(got, c.want) || strings.Contains(got, "too little") || strings.Contains(got, "\x1b") {
			t.Errorf("%s: %q, want %q, without colours or lines below the level", c.form, got, c.want)
		}
	}
}

// If the log's destination blocks, as a paused terminal or a full pipe does, the server waits once and then drops lines.
func TestLogWithAReaderThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		defer r.Close()
		log, end := newLog(w, &config.Config{LogLevel: "info", LogFormat: "json"}, new(slog.LevelVar))
		defer end()
		began := time.Now()
		log.Info("one")
		log.Info("two")
		log.Info("three")
		if took := time.Since(began); took != logWriteTimeout {
			t.Errorf("the server waited for %v, want %v", took, logWriteTimeout)
		}
		lines := bufio.NewScanner(r)
		for _, want := range []string{"one", `"count":2`, "four"} {
			if !lines.Scan() || !strings.Contains(lines.Text(), want) {
				t.Errorf("got %q, %v, want %s", lines.Text(), lines.Err(), want)
			}
			synctest.Wait()
			if want != "one" {
				go log.Info("four")
			}
		}
	})
}

func TestIsTerminal(t *testing.T) {
	f, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if isTerminal(f) || isTerminal(nstest.NewOutput()) {
		t.Error("isTerminal is true for a file or a buffer, want false")
	}
}

// Who changed a setting is always logged, regardless of log.level and of the limit on repeated lines.
func TestChangedSettingsAreAlwaysLogged(t *testing.T) {
	b := nstest.NewOutput()
	log, closeLog := newLog(b, &config.Config{LogLevel: "error", LogFormat: "json"}, new(slog.LevelVar))
	defer closeLog()
	log.Warn("something else")
	const changes = 3 * maxRepeatsPerWindow
	for range changes {
		logSettingChanges(log, config.Change{
			Keys:  []registry.ConfigChange{{Key: "needWaitForService", Before: "false", After: "true"}},
			Cause: registry.Cause{Face: "remoting", Action: "updateConfig", Actor: "10.0.0.1:5"},
		})
	}
	lines := parseLogLines(t, b)
	if len(lines) != changes {
		t.Fatalf("%d lines: %s, want %d lines", len(lines), b, changes)
	}
	if l := lines[0]; l["level"] != "INFO" || l["msg"] != "setting changed" || l["key"] != "needWaitForService" || l["from"] != "false" || l["to"] != "true" || l["peer"] != "10.0.0.1:5" {
		t.Errorf("got %v, want an INFO line that 10.0.0.1:5 changed needWaitForService from false to true", l)
	}
}

func TestNamesCannotForgeLinesOfTheTextLog(t *testing.T) {
	output := nstest.NewOutput()
	log, end := newLog(output, &config.Config{LogLevel: "info", LogFormat: logFormatText}, new(slog.LevelVar))
	const name = "订单\x1b[2J\nFORGED"
	log.With("peer", name).Info(name+" came online", "broker", name, "topics", []string{name}, "zone", "a\nb")
	end()
	got := output.String()
	if strings.Count(got, "\n") != 1 || strings.Contains(got, "\x1b") || !strings.Contains(got, "订单·[2J·FORGED came online") {
		t.Errorf("got %q, want one line without control characters", got)
	}
}
