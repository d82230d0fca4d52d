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

func (f *fake) reportSlowWrites(n int) {
	times := "[<=0ms]:2000 [1~2s]:" + strconv.Itoa(n) + " [2~3s]:0 [3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0 "
	f.set(func() { f.runtime["putMessageDistributeTime"] = times })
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

func TestDiskOfAnUnreadBrokerIsNotJudged(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders")
		for _, used := range []float64{0.85, 0.86, 0.92} {
			one.report("consumeQueueDiskRatio", used)
			b.stay(2 * runtimeInterval)
			if got := b.broker(); (got.HighDiskUsed != nil) != (used > 0.85) || (b.FullDisks() != nil) != (used > 0.9) {
				t.Errorf("at %v: %+v", used, got)
			}
		}
		one.set(func() { one.err = errors.New("timeout") })
		b.stay(2 * roundInterval)
		if got := b.broker(); got.HighDiskUsed != nil || got.Refusal != "" || b.FullDisks() != nil {
			t.Errorf("full disks %q, broker %+v", b.FullDisks(), got)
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
			slow  int
			lasts time.Duration
			want  bool
		}{
			{slow: 4, lasts: time.Minute},
			{lasts: 2 * time.Minute},
			{slow: 4, lasts: 2 * time.Minute, want: true},
			{lasts: 20 * time.Second},
		} {
			one.report("putLatency99", 8)
			one.reportSlowWrites(phase.slow)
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
			one.reportSlowWrites(100)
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
			if got := b.broker(); got.Slaves[0].Replication != inSync || !got.SlowWrites {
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
			count    int64
		}{
			{name: "old failures", rounds: 4},
			{name: "one burst", perRound: 500, rounds: 1},
			{name: "calm", rounds: 8},
			{name: "a few failures", perRound: 1, rounds: 4},
			{name: "calm again", rounds: 8},
			{name: "lasting failures", perRound: 20, rounds: 3, want: storeFailing, count: 60},
			{name: "recovery", rounds: 6},
		} {
			for range phase.rounds {
				failed += phase.perRound
				one.report("putMessageFailedTimes", failed)
				b.stay(roundInterval)
			}
			if got := b.broker(); got.Refusal != phase.want || got.FailedWrites != phase.count {
				t.Errorf("%s: got %q and %d failed writes", phase.name, got.Refusal, got.FailedWrites)
			}
		}
	})
}
