package traffic

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"fingerpost/api"
)

// report sets an entry of the runtime information.
func (f *fake) report(name string, value float64) {
	f.set(func() { f.runtime[name] = strconv.FormatFloat(value, 'f', -1, 64) })
}

func (b *bed) broker() api.BrokerTraffic { return b.Brokers(b.t.Context())[0] }

func TestFullDiskRefusesUntilMessagesAreStored(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one, end := b.add("one", 0, "orders"), 0.0
		one.report("putTps", 5)
		for i, phase := range []struct {
			used, perRound float64
			want           string
		}{
			{used: 0.93, perRound: 100}, // a raised limit
			{used: 0.92, want: diskFull},
			{used: 0.88, want: diskFull},
			{used: 0.88, perRound: 100},
			{used: 0.88},
			{used: 0.92, want: diskFull},
			{used: 0.84},
		} {
			one.report("commitLogDiskRatio", phase.used)
			for range 3 {
				end += phase.perRound
				one.report("commitLogMaxOffset", end)
				b.stay(roundInterval)
			}
			if got := b.broker().Refusal; got != phase.want {
				t.Errorf("phase %d: got %q, want %q", i, got, phase.want)
			}
		}
	})
}

func TestIdleBrokerWithAFreedDisk(t *testing.T) {
	for version, want := range map[string]string{"4.9.7": "", "5.3.3": diskFull} {
		run(t, func(t *testing.T, b *bed) {
			one := b.add("one", 0, "orders")
			one.version = version
			for _, used := range []float64{0.92, 0.88} {
				one.report("commitLogDiskRatio", used)
				b.stay(time.Minute)
			}
			if got := b.broker().Refusal; got != want {
				t.Errorf("%s: got %q, want %q", version, got, want)
			}
		})
	}
}

func TestSlowWrites(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		one.report("putTps", 5)
		for i, phase := range []struct {
			millis float64
			lasts  time.Duration
			want   bool
		}{
			{millis: 4000, lasts: time.Minute},
			{millis: 900, lasts: 2 * time.Minute},
			{millis: 4000, lasts: 2 * time.Minute, want: true},
			{millis: 2, lasts: 20 * time.Second},
		} {
			one.report("putLatency99", phase.millis)
			if b.stay(phase.lasts); b.broker().SlowWrites != phase.want {
				t.Errorf("phase %d: want %v", i, phase.want)
			}
		}
	})
}

func TestReplication(t *testing.T) {
	for name, c := range map[string]struct {
		slaveAt func(master float64) float64
		err     error
		want    string
	}{
		"in step":          {slaveAt: func(m float64) float64 { return m }, want: inSync},
		"a moment behind":  {slaveAt: func(m float64) float64 { return m - 10 }, want: inSync},
		"far behind":       {slaveAt: func(m float64) float64 { return m / 2 }, want: lagging},
		"copies nothing":   {slaveAt: func(float64) float64 { return 0 }, want: stalled},
		"ahead, and still": {slaveAt: func(float64) float64 { return 1e9 }, want: stalled},
		"does not respond": {slaveAt: func(m float64) float64 { return m }, err: errors.New("timeout"), want: unreachable},
	} {
		run(t, func(t *testing.T, b *bed) {
			one, slave, end := b.add("one", 0, "orders"), b.add("one", 1), 50_000.0
			one.report("putTps", 5)
			one.report("putLatency99", 3000)
			play := func(rounds int, slaveAt func(float64) float64) {
				for range rounds {
					end += 1000
					one.report("commitLogMaxOffset", end)
					slave.report("commitLogMaxOffset", slaveAt(end))
					b.stay(roundInterval)
				}
			}
			slave.err = c.err
			if play(2, c.slaveAt); b.broker().Slaves[0].Replication != "" && b.broker().Slaves[0].Replication != inSync {
				t.Errorf("%s: at once %+v", name, b.broker().Slaves)
			}
			if play(6, c.slaveAt); b.broker().Slaves[0].Replication != c.want {
				t.Errorf("%s: got %+v", name, b.broker().Slaves)
			}
			slave.set(func() { slave.err = nil })
			end += 2e9
			play(5, func(m float64) float64 { return m })
			if got := b.broker(); got.Slaves[0].Replication != inSync || got.SlowWrites != (c.want == inSync) {
				t.Errorf("%s: after the recovery %+v", name, got)
			}
		})
	}
}

func TestFailedWrites(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one, failed := b.add("one", 0, "orders"), 5000.0
		one.report("putTps", 5)
		for _, phase := range []struct {
			name     string
			perRound float64
			rounds   int
			want     string
		}{
			{name: "old failures", rounds: 4},
			{name: "one burst", perRound: 500, rounds: 1},
			{name: "calm", rounds: 8},
			{name: "a few failures", perRound: 1, rounds: 4},
			{name: "calm again", rounds: 8},
			{name: "lasting failures", perRound: 20, rounds: 3, want: storeFailing},
			{name: "recovery", rounds: 6},
		} {
			for range phase.rounds {
				failed += phase.perRound
				one.report("putMessageFailedTimes", failed)
				b.stay(roundInterval)
			}
			if got := b.broker().Refusal; got != phase.want {
				t.Errorf("%s: got %q, want %q", phase.name, got, phase.want)
			}
		}
	})
}
