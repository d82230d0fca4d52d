package overview

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"fingerpost/internal/text/lang"
)

func TestRecentEventsListOrCountEveryOutage(t *testing.T) {
	const outage = "c went offline"
	outageLine := regexp.MustCompile(outage + ".*")
	for count, want := range map[int][]string{
		1: {outage},
		2: {outage, outage},
		3: {outage + " (similar earlier events not listed: 1)", outage},
		9: {outage + " (similar earlier events not listed: 7)", outage},
	} {
		withFakeClock(t, func(s *fixture) {
			s.register("c", 0, "OnlyC")
			for range count {
				time.Sleep(15 * time.Second)
				s.unregister("c", 0)
				time.Sleep(15 * time.Second)
				s.register("c", 0, "OnlyC")
			}
			if got := outageLine.FindAllString(string(s.w.Now(lang.English).Text()), -1); !slices.Equal(got, want) {
				t.Errorf("after %d outages: got %q, want %q", count, got, want)
			}
		})
	}
}
