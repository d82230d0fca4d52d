package remoting_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"
)

// logRecorder records log entries for tests.
type logRecorder struct {
	mu      sync.Mutex
	entries []entry
	more    chan struct{} // closed and replaced when an entry comes
}

// entry is a log entry.
type entry struct {
	level slog.Level
	msg   string
	attrs map[string]string
}

func newLogRecorder() *logRecorder { return &logRecorder{more: make(chan struct{})} }

// Enabled returns true for all levels.
func (l *logRecorder) Enabled(context.Context, slog.Level) bool { return true }

// WithAttrs is not used by the package under test.
func (l *logRecorder) WithAttrs([]slog.Attr) slog.Handler { return l }

// WithGroup is not used by the package under test.
func (l *logRecorder) WithGroup(string) slog.Handler { return l }

// Handle records the entry.
func (l *logRecorder) Handle(_ context.Context, r slog.Record) error {
	e := entry{level: r.Level, msg: r.Message, attrs: map[string]string{}}
	r.Attrs(func(a slog.Attr) bool {
		e.attrs[a.Key] = a.Value.String()
		return true
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.entries = append(l.entries, e)
	close(l.more)
	l.more = make(chan struct{})
	return nil
}

// find returns the entries whose message contains part.
func (l *logRecorder) find(part string) []entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	var found []entry
	for _, e := range l.entries {
		if strings.Contains(e.msg, part) {
			found = append(found, e)
		}
	}
	return found
}

// await waits for an entry.
func (l *logRecorder) await(tb testing.TB, part string) entry {
	tb.Helper()
	late := time.After(waitTimeout)
	for {
		l.mu.Lock()
		more := l.more
		l.mu.Unlock()
		if found := l.find(part); len(found) > 0 {
			return found[0]
		}
		select {
		case <-more:
		case <-late:
			tb.Fatalf("no line %q in the log", part)
		}
	}
}

// wants checks all entries whose message contains part; there must be at least one.
func (l *logRecorder) wants(tb testing.TB, part string, attrs ...string) {
	tb.Helper()
	found := l.find(part)
	if len(found) == 0 {
		tb.Errorf("no line %q in the log", part)
	}
	for _, e := range found {
		for i := 0; i < len(attrs); i += 2 {
			if got := e.attrs[attrs[i]]; !strings.Contains(got, attrs[i+1]) {
				tb.Errorf("line %q has %s=%q, want %q in it", e.msg, attrs[i], got, attrs[i+1])
			}
		}
	}
}
