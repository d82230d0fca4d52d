package overview

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/warmfile"
)

// saveAndLoad returns m as the next process reads it from the warm restart file.
func saveAndLoad(t interface{ Fatal(...any) }, m *SavedState) *SavedState {
	var data bytes.Buffer
	if err := warmfile.Encode(&data, warmfile.File{Day: new(ToWarmFile(*m))}); err != nil {
		t.Fatal(err)
	}
	file, err := warmfile.Decode(data.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return new(FromWarmFile(*file.Day))
}

// The exported fields of the working types are stored; the unexported fields are derived or temporary.
func TestEveryFieldOfTheDayIsStored(t *testing.T) {
	allFields := cmp.Exporter(func(reflect.Type) bool { return true })
	for name, want := range map[string]*SavedState{
		"every field filled": nstest.Filled[*SavedState](t),
		"nil maps":           {},
		"an empty map":       {MissingTopics: map[string]expectedTopics{}},
	} {
		if diff := cmp.Diff(want, saveAndLoad(t, want), allFields); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// Reconciling takes a step for each absent member beyond the vacancies.
func TestSavedSurplusLeavesNoNegativeVacancies(t *testing.T) {
	for surplus, want := range map[int]int{0: 2, 1: 1, 1 << 30: 0} {
		state := FromWarmFile(warmfile.Day{
			Members:      []warmfile.MemberInfo{{Name: "a"}, {Name: "a", ID: 1}},
			MemberCounts: map[string]warmfile.MemberCount{"a": {Surplus: surplus}},
		})
		if got := state.toLossRecords()["a"].vacancies; got != want {
			t.Errorf("a surplus of %d leaves %d vacancies, want %d", surplus, got, want)
		}
	}
}

// The file does not tell an empty list from none, and the dashboard cannot show an incident whose brokerNames are null.
func TestRestoredIncidentWithoutBrokersHasAnEmptyList(t *testing.T) {
	var facts diagnosisFacts
	facts.server.Peers = []peers.Report{{Peer: api.Peer{Peer: "ns2:9876", State: peers.Unreachable}}}
	frame := &historyFrame{Incidents: []api.Incident{facts.findPeerProblems()[0].Incident}}

	restored := saveAndLoad(t, &SavedState{Overviews: overviewHistory{Frames: []*historyFrame{frame}}})
	if diff := cmp.Diff([]string{}, restored.Overviews.Frames[0].Incidents[0].BrokerNames); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
