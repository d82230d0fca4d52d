package cli

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Layouts of the times that people type and that Fingerpost prints. Seconds may have a fraction.
var (
	clockLayouts    = []string{"15:04", time.TimeOnly}
	yearlessLayouts = []string{"1-2", "1-2 15:04", "1-2 15:04:05", time.Stamp}
	dateLayouts     = []string{
		"2006-1-2", "2006-1-2 15:04", "2006-1-2 15:04:05", "2006-1-2T15:04", "2006-1-2T15:04:05",
		"2006-1-2 15:04 -0700", "2006-1-2 15:04:05 -0700", "2006-1-2 15:04:05Z07:00", "2006-1-2T15:04Z07:00",
	}
)

var (
	daysAndRest = regexp.MustCompile(`^(\d{1,4})d(\d.*)?$`)
	shortUnits  = strings.NewReplacer(" ", "", "ago", "", "days", "d", "day", "d", "min", "m")
)

// timeParam converts a time to RFC 3339 or a duration, the forms that servers of all releases take. It leaves
// anything else, such as a revision, for the server to judge.
func timeParam(typed string, now time.Time) string {
	if t, ok := parseMoment(typed, now); ok {
		return t.Format(time.RFC3339Nano)
	}
	duration := shortUnits.Replace(typed)
	if parts := daysAndRest.FindStringSubmatch(duration); parts != nil {
		days, _ := strconv.Atoi(parts[1]) // the pattern allows only digits
		duration = strconv.Itoa(24*days) + "h" + parts[2]
	}
	if d, err := time.ParseDuration(duration); err == nil && d >= 0 {
		return duration
	}
	return typed
}

// parseMoment reads a time in now's time zone. Without a date or a year, it is the latest such time.
func parseMoment(typed string, now time.Time) (t time.Time, ok bool) {
	parse := func(layouts []string) bool {
		for _, layout := range layouts {
			if parsed, err := time.ParseInLocation(layout, strings.TrimSpace(typed), now.Location()); err == nil {
				t = parsed
				return true
			}
		}
		return false
	}
	on := func(year int, month time.Month, day int) time.Time {
		return time.Date(year, month, day, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), now.Location())
	}
	var latest, previous time.Time
	switch year, month, day := now.Date(); {
	case parse(dateLayouts):
		return t, true
	case parse(clockLayouts):
		latest, previous = on(year, month, day), on(year, month, day-1)
	case parse(yearlessLayouts):
		latest, previous = on(year, t.Month(), t.Day()), on(year-1, t.Month(), t.Day())
	default:
		return t, false
	}
	if latest.After(now) {
		return previous, true
	}
	return latest, true
}
