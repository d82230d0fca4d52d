package simulation

import "testing"

func TestDrainExcusesAWarmRestartOnlyIfABrokerMayBeLost(t *testing.T) {
	drained := fault{at: 20, kind: drain, on: nodeName(1), lasts: 60}
	for other, isExcused := range map[fault]bool{
		{at: 0, kind: drain, on: nodeName(0), lasts: 10}:         false,
		{at: 10, kind: stop, on: nodeName(0), lasts: 5}:          false,
		{at: 30, kind: stop, on: "b0", lasts: 5}:                 true,
		{at: 30, kind: cut, on: nodeName(1), to: "b0", lasts: 5}: true,
	} {
		s := schedule{faults: []fault{drained, other}}
		if got := s.hasOtherFault(1, drained.at, drained.at+drained.lasts); got != isExcused {
			t.Errorf("%+v: excused is %t, want %t", other, got, isExcused)
		}
	}
}
