package overview

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestRewordedTemplatesAreCurrent(t *testing.T) {
	placeholder := regexp.MustCompile(`\{\w+\}`)
	placeholders := func(template string) []string {
		return slices.Sorted(slices.Values(placeholder.FindAllString(template, -1)))
	}
	for former, current := range rewordedTemplates() {
		if !lang.Chinese.Has(current) {
			t.Errorf("want %q in the catalogue", current)
		}
		if !slices.Equal(placeholders(former), placeholders(current)) {
			t.Errorf("%q and %q differ in their placeholders, want the same", former, current)
		}
	}
}

func TestRememberUpdatesEverySavedTemplate(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.unregister("c", 0)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		saved, err := json.Marshal(s.w.StateToSave())
		if err != nil {
			s.t.Fatal(err)
		}
		for former, current := range rewordedTemplates() {
			saved = bytes.ReplaceAll(saved, templateField(current), templateField(former))
		}
		if !bytes.Contains(saved, templateField("Nobody can write or read {topics}.")) {
			s.t.Fatal("no incident was saved, want one with the former template")
		}
		var m SavedState
		if err := json.Unmarshal(saved, &m); err != nil {
			s.t.Fatal(err)
		}

		next := New(registry.New(registry.Options{}))
		next.Restore(&m)
		state := next.StateToSave()
		state.Overviews.Frames = state.Overviews.Frames[:len(m.Overviews.Frames)] // without the gap that the restart adds
		restored, err := json.Marshal(state)
		if err != nil {
			s.t.Fatal(err)
		}
		for former, current := range rewordedTemplates() {
			got, want := bytes.Count(restored, templateField(current)), bytes.Count(saved, templateField(former))
			if got != want {
				s.t.Errorf("%q occurs %d times, want %d", current, got, want)
			}
		}
	})
}

func templateField(template string) []byte { return []byte(`"template":` + strconv.Quote(template)) }

// No finding has these sentences any more, but the saved history of earlier releases may.
func TestRetiredTemplatesKeepTheirTranslations(t *testing.T) {
	for _, template := range []string{
		"{broker} lost their masters",
		"{broker} lost its master while writes to {broker2} were stopped",
		"{broker} lost their masters while writes to {broker2} were stopped",
		"{broker} went offline while writes to {broker2} were stopped",
		"Restart the broker on {host}, or allow writes to {broker}.",
		"Restart the broker on {host}.",
		"Restart the broker at {addr}, which registered over REST and must keep sending heartbeats. Forget it if it is no longer needed.",
		"No heartbeat from {brokers}: {broker}",
		"The first is expiring {left}. At risk: {topics}.",
		"Check that they are running and can reach this server.",
		"The masters of {broker} are suspended",
		"This server needs attention",
		"Free disk space, or shorten message retention with fileReservedTime.",
	} {
		if !lang.Chinese.Has(template) {
			t.Errorf("want %q in the catalogue", template)
		}
	}
}
