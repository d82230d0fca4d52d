package brokers

import (
	"cmp"
	"math"
	"testing"
)

func TestWriteTimes(t *testing.T) {
	const stalls = "[500ms~1s]:7 [1~2s]:3 [2~3s]:1 [3~4s]:0 [4~5s]:0 [5~10s]:0 "
	unknown := math.NaN()
	for name, c := range map[string]struct {
		p99, times   string
		millis, slow float64
	}{
		"stalls":       {p99: "8.00", times: stalls + "[10s~]:0 ", millis: 8, slow: 4},
		"overflow":     {p99: "199.02", times: stalls + "[10s~]:100 ", millis: unknown, slow: 104},
		"before 4.9.4": {times: stalls + "[10s~]:0 ", millis: unknown, slow: 4},
		"just started": {p99: "0.00", times: "null", millis: unknown, slow: unknown},
	} {
		rt := Runtime{Table: map[string]string{"putLatency99": c.p99, "putMessageDistributeTime": c.times}}
		if cmp.Compare(rt.WriteMillis(), c.millis) != 0 || cmp.Compare(rt.SlowWrites(), c.slow) != 0 {
			t.Errorf("%s: %v ms and %v slow writes", name, rt.WriteMillis(), rt.SlowWrites())
		}
	}
}

func FuzzRuntimeFigures(f *testing.F) {
	f.Add("[10s~]:3 ")
	f.Add("-1")
	f.Fuzz(func(t *testing.T, text string) {
		rt := Runtime{Table: map[string]string{"putLatency99": text, "putMessageDistributeTime": text, "commitLogDiskRatio": text}}
		for _, n := range []float64{rt.Writes("10s~"), rt.WriteMillis(), rt.DiskUsed()} {
			if n < 0 || math.IsInf(n, 0) {
				t.Errorf("got %v", n)
			}
		}
	})
}
