package overview

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestPromptSleepsOnlyWhenTheBudgetIsUsedUp(t *testing.T) {
	for used, want := range map[time.Duration]time.Duration{
		budgetBurst:                       0,
		budgetBurst + 20*time.Millisecond: 200 * time.Millisecond,
		time.Minute:                       maxDiagnosisAge,
	} {
		synctest.Test(t, func(t *testing.T) {
			s, began := newFixture(t, registry.Options{}), time.Now()
			s.w.Prompt().budgetUsed = used
			s.unregister("c", 0)
			d := s.w.Prompt()
			if slept := time.Since(began); slept != want || len(d.findings) != 1 {
				t.Errorf("with %s used: %d findings after %s, want 1 after %s", used, len(d.findings), slept, want)
			}
			if d.budgetUsed < budgetBurst || d.budgetUsedAt(began.Add(20*time.Second)) != 0 {
				t.Errorf("with %s used: %s stays used, want a full budget that frees itself in 20 s", used, d.budgetUsed)
			}
		})
	}
}

func TestSetWithoutMasterIsCheckedAgainOnlyWhenItChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		s.unregister("a", 0)
		s.w.Current()
		s.unregister("c", 0)
		if got := s.w.OfflineBrokersOfTopic("OnlyC"); !slices.Equal(got, []string{"c"}) || !s.w.lossRecords["a"].isSettled {
			t.Errorf("OnlyC was on %q; a is settled: %t", got, s.w.lossRecords["a"].isSettled)
		}
		s.register("c", 0, "OnlyC")
		if got := s.w.OfflineBrokersOfTopic("OnlyC"); len(got) > 0 {
			t.Errorf("%q is still offline", got)
		}
		s.register("a", 0, "Both1", "Both2")
		if got := s.w.LostBrokersByTopic()["OnlyA"]; !slices.Equal(got, []string{"a"}) {
			t.Errorf("the master returned without OnlyA, which has lost %q", got)
		}
	})
}
