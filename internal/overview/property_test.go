package overview

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// cluster is the broker sets of the random histories, with their members and topics.
var cluster = []struct {
	name    string
	members int64
	topics  []string
}{
	{name: "a", members: 2, topics: []string{"OnlyA", "Both1", "Both2"}},
	{name: "b", members: 2, topics: []string{"OnlyB", "Both1", "Both2"}},
	{name: "c", members: 1, topics: []string{"OnlyC"}},
	{name: "d", members: 3, topics: []string{"Both2", "-Archive"}},
}

// history applies a random sequence of failures.
type history struct {
	*fixture
	random *rand.Rand
	peer   string // the peer whose routes clients get
	steps  []string
}

func (h *history) step() {
	set := cluster[h.random.IntN(len(cluster))]
	id := h.random.Int64N(set.members)
	isThere := h.Snapshot().Member(set.name, id) != nil
	action := h.random.IntN(12)
	h.steps = append(h.steps, fmt.Sprintf("%d on %s/%d", action, set.name, id))
	switch {
	case action < 3 && isThere:
		h.unregister(set.name, id)
	case action == 3 && isThere:
		h.suspend(set.name, id)
	case action == 4:
		h.WipeWritePerm(set.name, registry.Cause{})
	case action == 5:
		h.RestoreWritePerm(set.name, registry.Cause{})
	case action == 6:
		h.register(set.name, id) // without its store
	case action == 7:
		time.Sleep(40 * time.Second) // brokers become late
	case action == 8:
		h.peer = []string{"", "", "", peerAhead}[h.random.IntN(4)]
	case action == 9:
		h.w.Forget(set.name)
	case action == 10:
		h.w.SetTraffic(&Traffic{
			At:             time.Now(),
			Brokers:        []api.BrokerTraffic{{BrokerName: set.name, Refusal: []string{"", "overloaded"}[h.random.IntN(2)]}},
			ConsumerGroups: []api.ConsumerGroup{{Group: "g", Attention: "stuck", MissingBrokers: []string{"a"}}},
		})
	default:
		h.register(set.name, id, set.topics...)
	}
	time.Sleep(maxDiagnosisAge)
}

// repair brings everything back.
func (h *history) repair() {
	h.peer = ""
	time.Sleep(maxTrafficAge)
	for _, set := range cluster {
		for id := range set.members {
			h.register(set.name, id, set.topics...)
		}
		h.RestoreWritePerm(set.name, registry.Cause{})
	}
}

// contradiction returns how the views of a diagnosis disagree, or "". before is the previous diagnosis.
func contradiction(d, before *Diagnosis) string {
	a := d.Render(Viewer{Language: lang.English, MayListTopics: true})
	isReassuring := strings.HasPrefix(a.Answer.Text, "All topics") || strings.HasPrefix(a.Answer.Text, "Ready")
	isHealthy := d.CheckHasBrokers() == nil && d.CheckTopics() == nil && d.CheckBrokers() == nil
	switch {
	case isReassuring != (len(a.Incidents) == 0):
		return "the headline does not fit the cards"
	case !isHealthy && len(a.Incidents) == 0:
		return "no card says why a check fails"
	case (d.CheckTopics() != nil) != (a.Reach.Unwritable()+a.Reach.Unreadable() > 0):
		return "the check of topics does not fit their counts"
	case (a.Reach.UnwritableSince != nil) != (a.Reach.Unwritable() > 0):
		return "the time since when topics are not writable does not fit their count"
	case strings.ContainsAny(string(a.Text())+string(d.Render(Viewer{Language: lang.Chinese}).Text()), "{}"):
		return "a sentence lacks a value"
	}
	starts := startTimesOf(before.findings)
	for i, x := range d.findings {
		if began, lasts := starts[x.ID]; lasts && !began.Equal(x.Since.Time) {
			return x.ID + " has a new start time"
		}
		if x.What.Template == "" || x.Effect.Template == "" || x.Help.Template == "" {
			return x.ID + " lacks a sentence"
		}
		if x.causeID != "" && !slices.ContainsFunc(d.findings[:i], func(cause finding) bool { return cause.ID == x.causeID }) {
			return x.ID + " comes before its cause"
		}
	}
	return contradictionOnMap(d, a)
}

func contradictionOnMap(d *Diagnosis, a *Rendered) string {
	offline := 0
	for _, c := range a.Clusters {
		for _, set := range c.Sets {
			isNamed := slices.ContainsFunc(a.Incidents, func(x api.Incident) bool {
				return slices.Contains(x.BrokerNames, set.BrokerName)
			})
			if set.State != stateHealthy && !isNamed && d.routeSourcePeer == "" {
				return "no card is about " + set.BrokerName
			}
			for _, m := range set.Members {
				if m.State == kindBrokerSetOffline {
					offline++
				}
			}
		}
	}
	if offline != len(d.OfflineBrokerLabels()) {
		return fmt.Sprintf("the map has %d offline brokers, and the metric %d", offline, len(d.OfflineBrokerLabels()))
	}
	return ""
}

func TestViewsNeverContradictEachOther(t *testing.T) {
	seeds := uint64(80)
	if testing.Short() {
		seeds = 8
	}
	for seed := range testenv.Seeds(seeds) {
		synctest.Test(t, func(t *testing.T) {
			// With an empty order configuration, no suspension steers Both2.
			orders := map[string]string{"Both1": "a:4;b:4"}
			if seed%2 == 1 {
				orders["Both2"] = ""
			}
			h := &history{fixture: newOrderedFixture(t, orders), random: rand.New(rand.NewPCG(seed, 0))}
			h.timeout = time.Minute
			h.w.SetRouteSource(func() string { return h.peer })
			h.repair()
			before := h.w.Current()
			for range 40 {
				h.step()
				d := h.w.Current()
				if why := contradiction(d, before); why != "" {
					t.Fatalf("seed %d, after %q: %s\n%s", seed, h.steps, why, h.w.Now(lang.English).Text())
				}
				before = d
			}
			h.repair()
			if len(h.w.Now(lang.English).Incidents) > 0 || len(h.w.lossRecords) > 0 {
				t.Fatalf("seed %d: %d records after recovery, want no records or incidents:\n%s",
					seed, len(h.w.lossRecords), h.w.Now(lang.English).Text())
			}
		})
	}
}
