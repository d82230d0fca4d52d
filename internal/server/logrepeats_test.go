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
	"fingerpost/registry"
)

// parseLogLines returns the lines of a JSON log.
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

func newLimitedLog(level slog.Level) (*slog.Logger, *repeatLimiter, *nstest.Output) {
	b := nstest.NewOutput()
	f := newRepeatLimiter(slog.NewJSONHandler(b, &slog.HandlerOptions{Level: level}))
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
		if n := len(parseLogLines(t, b)); n != maxRepeatsPerWindow+1 {
			t.Errorf("%d lines at once, want %d", n, maxRepeatsPerWindow+1)
		}
		time.Sleep(repeatWindow)
		synctest.Wait()
		lines := parseLogLines(t, b)
		last := lines[len(lines)-1]
		if len(lines) != maxRepeatsPerWindow+2 || last["msg"] != "no such topic" || last["repeated"] != 100_000.0-maxRepeatsPerWindow || last["face"] != "remoting" || last["level"] != "WARN" {
			t.Errorf("%d lines, the last %v, want %d lines that end with a warning that counts the repeats",
				len(lines), last, maxRepeatsPerWindow+2)
		}
		peer.Warn("no such topic", "topic", "again")
		if lines = parseLogLines(t, b); lines[len(lines)-1]["topic"] != "again" {
			t.Error("a later line is held back")
		}
		f.counts.endWindow()
		if n := len(parseLogLines(t, b)); n != maxRepeatsPerWindow+3 {
			t.Errorf("%d lines in the end, want %d", n, maxRepeatsPerWindow+3)
		}
	})
}

// Many lines about one remote host, even from different ports, do not suppress lines about another host.
func TestFloodOfOnePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for i := range 100 {
			log.Warn("no request", "peer", fmt.Sprint("10.0.0.1:", i+1))
		}
		log.Warn("no request", "peer", "10.0.0.2:1")
		f.counts.endWindow()
		lines := parseLogLines(t, b)
		if len(lines) != maxRepeatsPerWindow+2 || lines[maxRepeatsPerWindow]["peer"] != "10.0.0.2:1" {
			t.Errorf("%d lines, the last but one %v, want %d lines and the peer 10.0.0.2:1",
				len(lines), lines[len(lines)-2], maxRepeatsPerWindow+2)
		}
		if last := lines[len(lines)-1]; last["peer"] != "10.0.0.1" || last["repeated"] != 100.0-maxRepeatsPerWindow {
			t.Errorf("the last line is %v, want %d repeats from 10.0.0.1", last, 100-maxRepeatsPerWindow)
		}
	})
}

// Callers behind a proxy are logged with the port 0.
func TestFloodOfManyCallersLeavesRoomForRemovals(t *testing.T) {
	for name, x := range map[string]struct{ callers, port, wantLines int }{
		"few behind a proxy":  {callers: 50, wantLines: 50},
		"many behind a proxy": {callers: 1000, wantLines: maxProxiedLineKinds + maxRepeatsPerWindow},
		"many direct callers": {callers: 500, port: 4000, wantLines: 500},
	} {
		log, _, b := newLimitedLog(slog.LevelInfo)
		for i := range x.callers {
			log.Warn("invalid credential", "addr", fmt.Sprintf("10.0.%d.%d:%d", i/256, i%256, x.port))
		}
		for i := range 100 {
			log.Warn("a broker left", "event", "brokerLeft", "broker", i)
		}

		if n := strings.Count(b.String(), "invalid credential"); n != x.wantLines {
			t.Errorf("%s: %d lines about callers, want %d", name, n, x.wantLines)
		}
		if n := strings.Count(b.String(), "brokerLeft"); n != 100 {
			t.Errorf("%s: %d of 100 removals are logged", name, n)
		}
	}
}

// Lines about authenticated callers are never suppressed.
func TestChangesAreAlwaysLogged(t *testing.T) {
	log, f, b := newLimitedLog(slog.LevelInfo)
	for range 100 {
		log.Info("audit", "principal", "anonymous", "addr", "10.0.0.1")
		log.Info("audit", "principal", "", "addr", "10.0.0.1") // a wrong token, or a page of another origin
	}
	for range 100 {
		log.Info("audit", "principal", "token:ops", "addr", "10.0.0.1")
	}
	f.counts.endWindow()
	if n := len(parseLogLines(t, b)); n != maxRepeatsPerWindow+100+1 {
		t.Errorf("%d lines, want %d", n, maxRepeatsPerWindow+100+1)
	}
}

func TestSlowLinesAreNotHeldBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for range 50 {
			log.Warn("now and then")
			time.Sleep(repeatWindow / maxRepeatsPerWindow)
		}
		f.counts.endWindow()
		if n := len(parseLogLines(t, b)); n != 50 {
			t.Errorf("got %d lines, want 50", n)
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
		t.Errorf("got %d lines, want 100", n)
	}
}

func TestFloodClosedTellsWhatItHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for range maxRepeatsPerWindow + 3 {
			log.Error("it fails")
		}
		f.counts.endWindow()
		f.counts.endWindow()
		lines := parseLogLines(t, b)
		if len(lines) != maxRepeatsPerWindow+1 || lines[maxRepeatsPerWindow]["repeated"] != 3.0 {
			t.Errorf("%d lines: %v, want %d lines that end with 3 repeats", len(lines), lines[len(lines)-1], maxRepeatsPerWindow+1)
		}
	})
}

// Messages beyond maxLineKinds share one counter, which bounds the memory.
func TestFloodOfDifferentTexts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, f, b := newLimitedLog(slog.LevelInfo)
		for i := range 10 * maxLineKinds {
			log.Warn(fmt.Sprint("text ", i))
		}
		if n := len(parseLogLines(t, b)); n > maxLineKinds+maxRepeatsPerWindow {
			t.Errorf("%d lines, want at most %d", n, maxLineKinds+maxRepeatsPerWindow)
		}
		time.Sleep(repeatWindow)
		synctest.Wait()
		lines := parseLogLines(t, b)
		if last := lines[len(lines)-1]; last["repeated"] != float64(9*maxLineKinds-maxRepeatsPerWindow) {
			t.Errorf("the last line is %v, want %d repeats", last, 9*maxLineKinds-maxRepeatsPerWindow)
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
	f := newRepeatLimiter(slog.NewJSONHandler(b, nil))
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
	if len(lines) != maxRepeatsPerWindow+1 || g["repeated"] != 4000.0-maxRepeatsPerWindow {
		t.Errorf("%d lines, the last %v, want %d lines that end with %d repeats",
			len(lines), lines[len(lines)-1], maxRepeatsPerWindow+1, 4000-maxRepeatsPerWindow)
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
			t.Errorf("the last of %d lines is %v, want at most %d lines that end with the full disk",
				len(lines), last, maxLineKinds)
		}
	})
}

func logWipe(log *slog.Logger, cause registry.Cause) {
	logChange(log, &registry.Change{Cause: cause, WritePerms: []registry.WritePermChange{{Op: registry.OpWiped, Broker: "a"}}})
}

func TestChangesOverRemotingAreCountedForEachHost(t *testing.T) {
	log, limiter, output := newLimitedLog(slog.LevelInfo)
	for port := range maxRepeatsPerWindow + 2 {
		logWipe(log, registry.Cause{Face: protocolRemoting, Action: "wipeWritePerm", Actor: fmt.Sprint("10.0.0.1:", port)})
	}
	logWipe(log, registry.Cause{Face: protocolRemoting, Action: "wipeWritePerm", Actor: "10.0.0.2:1"})
	limiter.counts.endWindow()
	last := parseLogLines(t, output)[maxRepeatsPerWindow:]
	if len(last) != 2 || last[0]["peer"] != "10.0.0.2:1" || last[1]["peer"] != "10.0.0.1" || last[1]["repeated"] != 2.0 {
		t.Errorf("the log ends with %v, want the wipe of 10.0.0.2 and 2 repeats of 10.0.0.1", last)
	}
}

func TestCountOfSeveralCallersNamesNone(t *testing.T) {
	for _, cause := range []registry.Cause{
		{Face: protocolRemoting, Action: "registerBroker"},
		{Face: "rest", Action: "registerMember", RequestID: "r1"},
	} {
		log, limiter, output := newLimitedLog(slog.LevelInfo)
		for i := range maxRepeatsPerWindow + 2 {
			cause.Actor = fmt.Sprint("caller-", i)
			member := registry.MemberChange{Op: registry.OpRejected, Broker: "a", After: &registry.MemberInfo{Name: "a"}}
			logChange(log, &registry.Change{Cause: cause, Members: []registry.MemberChange{member}})
		}
		limiter.counts.endWindow()
		summary := parseLogLines(t, output)[maxRepeatsPerWindow]
		namesCaller := summary["peer"] != nil || summary["principal"] != nil || summary["req_id"] != nil
		if summary["repeated"] != 2.0 || summary["face"] != cause.Face || namesCaller {
			t.Errorf("got %v, want 2 repeats over %s without a caller", summary, cause.Face)
		}
	}
}
