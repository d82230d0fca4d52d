package server

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// changeBuffer is how many changes can wait to be logged.
const changeBuffer = 4096

// logChanges logs changes of the registry until ctx ends, if they concern operators.
// Values of keys are never logged. Changed settings are logged by logSettings.
func logChanges(ctx context.Context, r *registry.Registry, log *slog.Logger) {
	_, sub := r.Subscribe(changeBuffer)
	sub.Follow(ctx, func(c *registry.Change) {
		if c == nil {
			log.Warn("some changes were not logged because there were too many at once")
			return
		}
		logChange(log, c)
	})
}

// withCause returns a logger that adds who caused a change.
func withCause(log *slog.Logger, c registry.Cause) *slog.Logger {
	log = log.With("face", c.Face, "op", c.Action)
	switch {
	case c.Actor == "":
		return log
	case c.Face == "remoting":
		return log.With("peer", c.Actor)
	}
	return log.With("principal", c.Actor, "req_id", c.RequestID)
}

// logChange logs the headlines of a change, which the history has too. The event names what happened
// in the same words for every name, so that lines can be found and counted.
func logChange(log *slog.Logger, c *registry.Change) {
	summaries := headline.Summarize(c)
	for _, s := range summaries {
		members := c.Members
		if len(summaries) > 1 {
			members = s.Members()
		}
		logSummary(log, c, s, members)
	}
}

// logSummary logs one headline. The attributes code and err are taken from members.
func logSummary(log *slog.Logger, c *registry.Change, s *headline.Summary, members []registry.MemberChange) {
	if s.Thing() == "setting" || s.Thing() == "" {
		return // the start and the stop of the server have their own lines
	}
	level := slog.LevelInfo
	switch {
	case s.Serious:
		level = slog.LevelWarn
	case s.Minor:
		level = slog.LevelDebug
	}
	if !log.Enabled(context.Background(), level) {
		return
	}
	h := s.Headline()
	headline.Write(lang.English, c.Time, &h)
	var details []string
	for _, d := range h.Detail {
		details = append(details, d.Text)
	}
	attrs := []any{"event", s.Event(), "detail", strings.Join(details, ", ")}
	if names := s.Names(); len(names) == 1 {
		attrs = append(attrs, s.Thing(), names[0])
	} else {
		attrs = append(attrs, s.Thing()+"s", names[:min(len(names), maxNamesPerLine)])
	}
	if len(members) > 0 && members[0].Code != "" {
		attrs = append(attrs, "code", members[0].Code)
	}
	if len(members) == 1 && members[0].OfProbe() && members[0].After.Probe.Detail != "" {
		attrs = append(attrs, "err", members[0].After.Probe.Detail)
	}
	log = withCause(log.With("revision", c.Revision), c.Cause)
	log.Log(context.Background(), level, h.What.Text, attrs...)
	if len(s.Members()) > 1 {
		logRemovals(log, level, s.Members(), c.Cause)
	}
}

// logRemovals logs each removed member, because a headline about several lacks their addresses and reasons.
func logRemovals(log *slog.Logger, level slog.Level, members []registry.MemberChange, cause registry.Cause) {
	for _, m := range members {
		if m.After != nil {
			continue
		}
		message := fmt.Sprintf("Member %d of %s went offline", m.ID, m.Broker)
		detail := m.Before.Addr + ", " + lang.English.Format(headline.Departure(&m, cause))
		log.Log(context.Background(), level, message, "event", "memberLeft", "detail", detail, "broker", m.Broker)
	}
}

// maxNamesPerLine is how many names one line has.
const maxNamesPerLine = 100
