package legacy

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSamplerKeepsFifteenMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		seconds := func() uint64 { return uint64(time.Since(start).Seconds()) }
		s := NewSampler([]Measure{{Name: "counter", Read: seconds}, {Name: "gauge", Gauge: true, Read: seconds}})
		go s.Run(t.Context())
		time.Sleep(1001 * time.Second)
		all, _ := s.Series()
		if got := all["gauge"]; got.Value != 1001 || len(got.Points) != 180 || got.Points[179] != 1000 {
			t.Errorf("gauge: %+v", got)
		}
		if got := all["counter"].Points[0]; got != 1 {
			t.Errorf("the rate is %v, want 1", got)
		}
	})
}
