package simulation

import (
	"slices"
	"testing"
)

func TestShrinkKeepsOnlyWhatFails(t *testing.T) {
	s := schedule{
		cluster: cluster{slaves: []int{1, 2, 1}, shared: true, jobs: orderFlag},
		faults: []fault{
			{at: 10, kind: kill, on: "c1", lasts: 20},
			{at: 70, kind: powerOff, on: "b0", lasts: 90, diskLost: true},
			{at: 80, kind: deleteTopic},
		},
	}
	isLongOutage := func(f fault) bool { return f.kind == powerOff && f.lasts >= 40 }
	got := shrink(s, func(s schedule) bool { return slices.ContainsFunc(s.faults, isLongOutage) })
	const want = `schedule{
	cluster: cluster{slaves: []int{0, 0}},
	faults: []fault{
		{at: 10, kind: powerOff, on: "b0", lasts: 40},
	},
}`
	if got.String() != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
