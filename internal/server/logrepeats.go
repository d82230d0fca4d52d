package server

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"time"

	"fingerpost/internal/auth"
)

// A port scanner, a health probe or a rejected broker can cause the same log line again and again. For each message and
// remote address, only maxRepeatsPerWindow lines are logged per repeatWindow. The number of suppressed lines is logged when the
// window ends. Debug lines and lines about authenticated callers are never suppressed.
const (
	maxRepeatsPerWindow = 10
	repeatWindow        = time.Minute
	// maxLineKinds bounds the number of [lineKind] values that are counted separately. Further kinds share one counter.
	maxLineKinds = 1000
	// reservedLineKinds counters are kept free for lines other than broker removals. Removals are
	// counted per broker, so a mass removal could otherwise use up all maxLineKinds counters.
	reservedLineKinds = 200
	// maxProxiedLineKinds is the number of counters from which on further callers behind a proxy share one. A fleet
	// with a revoked token could otherwise use up all counters, and hide the removals of brokers.
	maxProxiedLineKinds = 100
)

// repeatLimiter is a [slog.Handler] that rate limits repeated lines.
type repeatLimiter struct {
	slog.Handler
	// summaries logs the numbers of suppressed lines. It inherits only the attribute "face", because
	// others, such as the caller, need not be true of all lines that are counted together.
	summaries slog.Handler
	counts    *repeatCounts
}

type repeatCounts struct {
	mu     sync.Mutex
	byKind map[lineKind]lineCount // counts of the current window; the first logged line starts a window
}

// lineKind identifies the lines that are counted together.
type lineKind struct {
	level          slog.Level
	messageOrEvent string
	remoteHost     string // address without port, or ""
	broker         string // only for removalEvents
}

// removalEvents are the log events that report a broker's removal. They are counted per broker, so
// that every broker is still logged when a whole zone fails.
var removalEvents = map[string]bool{"brokerLeft": true, "masterLeft": true, "slaveLeft": true, "memberLeft": true}

type lineCount struct {
	total     int
	summaries slog.Handler // that of the latest line
}

func newRepeatLimiter(next slog.Handler) *repeatLimiter {
	return &repeatLimiter{
		Handler:   next,
		summaries: next,
		counts:    &repeatCounts{byKind: make(map[lineKind]lineCount)},
	}
}

// WithAttrs returns a handler that shares the counts.
func (h *repeatLimiter) WithAttrs(attrs []slog.Attr) slog.Handler {
	summaries := h.summaries
	for _, a := range attrs {
		if a.Key == "face" {
			summaries = summaries.WithAttrs([]slog.Attr{a})
		}
	}
	return &repeatLimiter{Handler: h.Handler.WithAttrs(attrs), summaries: summaries, counts: h.counts}
}

// WithGroup returns a handler that shares the counts.
func (h *repeatLimiter) WithGroup(name string) slog.Handler {
	return &repeatLimiter{
		Handler:   h.Handler.WithGroup(name),
		summaries: h.summaries.WithGroup(name),
		counts:    h.counts,
	}
}

// Handle logs a line unless it is suppressed as a repeat.
func (h *repeatLimiter) Handle(ctx context.Context, r slog.Record) error {
	switch {
	// The logging code raised this line's level so that it is always logged. Restore the real level.
	case r.Level >= alwaysLogLevelBoost+slog.LevelDebug:
		r.Level -= alwaysLogLevelBoost
	case r.Level >= slog.LevelInfo && h.counts.shouldSuppress(r, h.summaries):
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

// kindOf returns the kind of a line, and whether the line is about an authenticated caller, or about one behind a trusted
// proxy, whose port is logged as 0. It sees only the line's own attributes, not those of its logger.
func kindOf(r slog.Record) (k lineKind, isAuthenticated, isProxied bool) {
	k = lineKind{level: r.Level, messageOrEvent: r.Message}
	r.Attrs(func(a slog.Attr) bool {
		switch a.Key {
		case "peer", "addr":
			host, port, err := net.SplitHostPort(a.Value.String())
			if err != nil {
				host = a.Value.String()
			}
			k.remoteHost = host
			isProxied = port == "0"
		case "event": // count by event, because the message varies with broker and topic names
			k.messageOrEvent = a.Value.String()
		case "broker":
			k.broker = a.Value.String()
		case "principal":
			name := a.Value.String() // "" if the credential, the origin or the host name was refused
			isAuthenticated = name != "" && name != auth.AnonymousName
		}
		return true
	})

	if !removalEvents[k.messageOrEvent] {
		k.broker = ""
	}
	return k, isAuthenticated, isProxied
}

// shouldSuppress counts a line and reports whether it exceeds the limit.
func (c *repeatCounts) shouldSuppress(r slog.Record, summaries slog.Handler) bool {
	kind, isAuthenticated, isProxied := kindOf(r)
	if isAuthenticated {
		return false
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.byKind) == 0 {
		time.AfterFunc(repeatWindow, c.endWindow)
	}

	if _, seen := c.byKind[kind]; !seen && isProxied && len(c.byKind) >= maxProxiedLineKinds {
		kind.remoteHost = ""
	}
	if _, seen := c.byKind[kind]; !seen && len(c.byKind) >= maxLineKinds-reservedLineKinds {
		kind.broker = ""
	}
	if _, seen := c.byKind[kind]; !seen && len(c.byKind) >= maxLineKinds {
		kind = lineKind{level: kind.level, messageOrEvent: "lines of many different kinds"}
	}

	total := c.byKind[kind].total + 1
	c.byKind[kind] = lineCount{total: total, summaries: summaries}
	return total > maxRepeatsPerWindow
}

// endWindow ends the window and logs how many lines were suppressed.
func (c *repeatCounts) endWindow() {
	c.mu.Lock()
	countsByKind := c.byKind
	c.byKind = make(map[lineKind]lineCount)
	c.mu.Unlock()

	for kind, count := range countsByKind {
		if count.total <= maxRepeatsPerWindow {
			continue
		}

		r := slog.NewRecord(time.Now(), kind.level, kind.messageOrEvent, 0)
		if kind.remoteHost != "" {
			r.AddAttrs(slog.String("peer", kind.remoteHost))
		}
		if kind.broker != "" {
			r.AddAttrs(slog.String("broker", kind.broker))
		}
		r.AddAttrs(slog.Int("repeated", count.total-maxRepeatsPerWindow), slog.Duration("within", repeatWindow))
		_ = count.summaries.Handle(context.Background(), r)
	}
}
