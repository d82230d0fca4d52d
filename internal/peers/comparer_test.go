package peers

import (
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestWritePermWithoutAMasterIsNotReported(t *testing.T) {
	reg := registry.New(registry.Options{})
	for _, member := range []registry.MemberInfo{
		{Name: "live", Addr: "a:1"},
		{Name: "stopped", ID: 1, Addr: "b:1", Acting: registry.ActingOff},
		{Name: "acting", ID: 1, Addr: "c:1", Acting: registry.ActingOn},
	} {
		mustRegister(t, reg, member, topicWith("Orders", registry.PermReadWrite))
	}
	x := &comparer{opts: Options{Registry: reg}}

	wiped := map[string]any{"perm": int32(4)}
	for name, tt := range map[string]struct {
		broker     string
		there      map[string]any
		isReported bool
	}{
		"a stopped master":    {"stopped", wiped, false},
		"a live master":       {"live", wiped, true},
		"an acting master":    {"acting", wiped, true},
		"the read permission": {"stopped", map[string]any{"perm": int32(0)}, true},
		"a mapping too":       {"stopped", map[string]any{"perm": int32(4), "mappingEpoch": int64(1)}, true},
	} {
		got := x.filterForReport([]api.PeerDifference{{
			Kind:       KindRoute,
			Topic:      "Orders",
			BrokerName: tt.broker,
			Here:       map[string]any{"perm": int32(6)},
			There:      tt.there,
		}})
		if (len(got) == 1) != tt.isReported {
			t.Errorf("%s: reported %v, want a report: %v", name, got, tt.isReported)
		}
	}
}
