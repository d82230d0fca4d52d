package peers

import (
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func detailIn(l lang.Language, op registry.Op, detail string) string {
	view := convert.View{Snapshot: registry.New(registry.Options{}).Snapshot(), Language: l}
	set, _ := view.Changes(&registry.Change{Peers: []registry.PeerChange{{Op: op, Detail: detail}}}, nil, 1)
	return set.Changes[0].Detail
}

func TestEventsTranslateEveryDifference(t *testing.T) {
	for _, kind := range DifferenceKinds {
		for difference, chinese := range map[string]string{onlyHere: "仅存在于本服务器", onlyThere: "仅存在于对端", valueDiffers: "不一致"} {
			detail := describeDifference(&api.PeerDifference{Kind: kind, Topic: "Orders", Difference: difference}) + "; and 9995 more"
			if got := detailIn(lang.English, registry.OpDiverged, detail); got != detail {
				t.Errorf("the English detail is %q, want %q", got, detail)
			}

			want := "Orders " + chinese + "; 及另外 9995 个"
			if got := detailIn(lang.Chinese, registry.OpDiverged, detail); !strings.HasSuffix(got, want) {
				t.Errorf("%q is translated as %q, want the ending %q", detail, got, want)
			}
		}
	}
}

func TestEventsKeepOtherDetails(t *testing.T) {
	for detail, op := range map[string]registry.Op{
		NoteOtherCluster:        registry.OpDiverged,
		"kv app a; {b} differs": registry.OpDiverged,
		"route to host differs": registry.OpUnreachable,
	} {
		if got := detailIn(lang.Chinese, op, detail); got != detail {
			t.Errorf("the detail is %q, want %q", got, detail)
		}
	}
}
