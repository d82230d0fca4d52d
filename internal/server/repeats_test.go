package server

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
)

// parseLogLines are the lines of a JSON log.
func parseLogLines(t *testing.T, b *nstest.Output) []map[string]any {
	t.Helper()
	var lines []map[string]any
	for l := range strings.Lines(b.String()) {
		var m map[string]any
		if err := json.Unmarshal([]byte(l), &m); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, m)
	}
	return lines
}

func newLimitedLog(level slog.Level) (*slog.Logger, *repeatHandler, *nstest.Output) {
	b := nstest.NewOutput()
	f := newRepeatHandler(slog.NewJSONHandler(b, &slog.HandlerOptions{Level: level}))
	return slog.New(f), f, b
}

func TestFloodIsHeldBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		peer := log.With("face", "remoting")
		for i := range 100_000 {
			peer.Warn("no such topic", "topic", i)
		}
		log.Info("something else")
		if n := len(parseLogLines(t, b)); n != repeatBurst+1 {
			t.Errorf("%d lines at once", n)
		}
		time.Sleep(repeatWindow)
		synctest.Wait()
		lines := parseLogLines(t, b)
		last := lines[len(lines)-1]
		if len(lines) != repeatBurst+2 || last["msg"] != "no such topic" || last["repeated"] != 100_000.0-repeatBurst || last["face"] != "remoting" || last["level"] != "WARN" {
			t.Errorf("%d lines, the last %v", len(lines), last)
		}
		peer.Warn("no such topic", "topic", "again")
		if lines = parseLogLines(t, b); lines[len(lines)-1]["topic"] != "again" {
			t.Error("a later line is held back")
		}
		f.counts.endWindow()
		if n := len(parseLogLines(t, b)); n != repeatBurst+3 {
			t.Errorf("%d lines in the end", n)
		}
	})
}

// A peer that causes many lines, over whatever connections, hides no line about another.
func TestFloodOfOnePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for i := range 100 {
			log.Warn("no request", "peer", fmt.Sprint("10.0.0.1:", i+1))
		}
		log.Warn("no request", "peer", "10.0.0.2:1")
		f.counts.endWindow()
		lines := parseLogLines(t, b)
		if len(lines) != repeatBurst+2 || lines[repeatBurst]["peer"] != "10.0.0.2:1" {
			t.Errorf("%d lines, the last but one %v", len(lines), lines[len(lines)-2])
		}
		if last := lines[len(lines)-1]; last["peer"] != "10.0.0.1" || last["repeated"] != 100.0-repeatBurst {
			t.Errorf("the last line is %v", last)
		}
	})
}

// Strangers cannot hide what is done with a valid credential, nor can many changes.
func TestChangesAreAlwaysLogged(t *testing.T) {
	log, f, b := newLimitedLog(slog.LevelInfo)
	for range 100 {
		log.Info("audit", "principal", "anonymous", "addr", "10.0.0.1")
	}
	for range 100 {
		log.Info("audit", "principal", "token:ops", "addr", "10.0.0.1")
	}
	f.counts.endWindow()
	if n := len(parseLogLines(t, b)); n != repeatBurst+100+1 {
		t.Errorf("%d lines", n)
	}
}

func TestSlowLinesAreNotHeldBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for range 50 {
			log.Warn("now and then")
			time.Sleep(repeatWindow / repeatBurst)
		}
		f.counts.endWindow()
		if n := len(parseLogLines(t, b)); n != 50 {
			t.Errorf("%d lines of 50", n)
		}
	})
}

func TestDebugLinesAreNotHeldBack(t *testing.T) {
	log, f, b := newLimitedLog(slog.LevelDebug)
	for range 100 {
		log.Debug("route")
	}
	f.counts.endWindow()
	if n := len(parseLogLines(t, b)); n != 100 {
		t.Errorf("%d lines of 100", n)
	}
}

func TestFloodClosedTellsWhatItHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for range repeatBurst + 3 {
			log.Error("it fails")
		}
		f.counts.endWindow()
		f.counts.endWindow()
		lines := parseLogLines(t, b)
		if len(lines) != repeatBurst+1 || lines[repeatBurst]["repeated"] != 3.0 {
			t.Errorf("%d lines: %v", len(lines), lines[len(lines)-1])
		}
	})
}

// Texts that never repeat do not fill the memory.
func TestFloodOfDifferentTexts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for i := range 10 * maxLineKinds {
			log.Warn(fmt.Sprint("text ", i))
		}
		f.counts.mu.Lock()
		n := len(f.counts.kinds)
		f.counts.mu.Unlock()
		if n > maxLineKinds+1 {
			t.Errorf("%d texts are remembered", n)
		}
		if n := len(parseLogLines(t, b)); n > maxLineKinds+repeatBurst {
			t.Errorf("%d lines", n)
		}
		time.Sleep(repeatWindow)
		synctest.Wait()
		lines := parseLogLines(t, b)
		if last := lines[len(lines)-1]; last["repeated"] != float64(9*maxLineKinds-repeatBurst) {
			t.Errorf("the last line is %v", last)
		}
		log.Warn("text of now")
		if lines = parseLogLines(t, b); lines[len(lines)-1]["msg"] != "text of now" {
			t.Error("a text is held back after the flood")
		}
		f.counts.endWindow()
	})
}

func TestFloodFromManySides(t *testing.T) {
	b := nstest.NewOutput()
	f := newRepeatHandler(slog.NewJSONHandler(b, nil))
	log := slog.New(f).WithGroup("g")
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 500 {
				log.Warn("same")
			}
		})
	}
	wg.Wait()
	f.counts.endWindow()
	lines := parseLogLines(t, b)
	g, _ := lines[len(lines)-1]["g"].(map[string]any)
	if len(lines) != repeatBurst+1 || g["repeated"] != 4000.0-repeatBurst {
		t.Errorf("%d lines, the last %v", len(lines), lines[len(lines)-1])
	}
}

func TestFloodOfRemovalsLeavesRoomForOtherLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		defer f.counts.endWindow()
		for i := range 10 * maxLineKinds {
			log.Warn("a broker went offline", "event", "brokerLeft", "broker", fmt.Sprint("b", i))
		}
		log.Warn("the disk is full")
		lines := parseLogLines(t, b)
		if last := lines[len(lines)-1]; last["msg"] != "the disk is full" || len(lines) > maxLineKinds {
			t.Errorf("the last of %d lines is %v", len(lines), last)
		}
	})
}
