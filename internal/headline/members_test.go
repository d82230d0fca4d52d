package headline

import (
	"testing"
	"time"

	"fingerpost/registry"
)

func TestZoneOfASetIsNewsOnlyIfItsMasterMoves(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	for i, step := range []struct {
		id      int64
		zone    string
		isMinor bool
	}{
		{id: 0, zone: "east"},
		{id: 1, zone: "west"},
		{id: 0, zone: "east", isMinor: true},
		{id: 1, zone: "west", isMinor: true},
		{id: 0, zone: "north"},
	} {
		member := registry.MemberInfo{
			Cluster: "c", Name: "a", ID: step.id, Addr: []string{"a0", "a1"}[step.id],
			Timeout: time.Minute, Zone: step.zone, HasZone: true,
		}
		if _, err := n.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		if got := n.summaries(); len(got) != 1 || got[0].Minor != step.isMinor {
			t.Errorf("step %d: got %+v, want one summary with Minor %t", i, got, step.isMinor)
		}
	}
}
