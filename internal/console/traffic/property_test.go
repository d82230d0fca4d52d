package traffic

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
)

// flow returns the broker offset and the consumer offset of one of four queues.
type flow func(second, queue int64) (end, position int64)

// workload is what group g consumes, by topic.
type workload struct {
	flows        map[string]flow
	pulls        bool
	broadcastsAt int64    // from which second the broker reports that mode; 0 for never
	listed       []string // the topics that the broker reports; nil for all

	isOnline func(second int64) bool // nil for always
}

// play runs the workload, and looks at the group every five seconds.
func (w workload) play(t *testing.T, d time.Duration, look func(t *testing.T, second int64, g api.ConsumerGroup)) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, slices.Sorted(maps.Keys(w.flows))...)
		one.online("g", w.listed...)
		clients := one.conns["g"].Clients
		for second := int64(0); second <= int64(d.Seconds()); second += 5 {
			for topic, f := range w.flows {
				var ends, positions [4]int64
				for queue := range ends {
					ends[queue], positions[queue] = f(second, int64(queue))
				}
				one.topic(topic, ends[:]...)
				one.commit(topic, "g", positions[:]...)
			}
			one.set(func() {
				conn := one.conns["g"]
				conn.Push, conn.Pull, conn.Broadcasting = !w.pulls, w.pulls, w.broadcastsAt > 0 && second >= w.broadcastsAt
				conn.Clients = clients
				if w.isOnline != nil && !w.isOnline(second) {
					conn.Clients, conn.Push = nil, false
				}
				one.delay = w.oldest(second)
			})
			look(t, second, b.group("g").ConsumerGroup)
			if sleep(5 * time.Second); second == 0 {
				sleep(2 * time.Second) // so that no change falls into a round
			}
		}
	})
}

// oldest returns the age of the first waiting message in the first queue of orders.
func (w workload) oldest(second int64) time.Duration {
	_, position := w.flows["orders"](second, 0)
	for stored := range second {
		if end, _ := w.flows["orders"](stored, 0); end > position {
			return time.Duration(second-stored) * time.Second
		}
	}
	return 0
}

func onOrders(f flow) workload { return workload{flows: map[string]flow{"orders": f}} }

func healthyWorkloads(r *rand.Rand) map[string]workload {
	between := func(low, high int64) int64 { return low + r.Int64N(high-low+1) }
	rate, start, job := between(1, 50), between(0, 120), between(10, 50)
	period, work, checkpoint := between(60, 200), between(60, 500), between(20, 400)
	jobTime := between(10, 150)
	sent := func(second int64) int64 { return rate * max(0, second-start) }
	batch := func(s, _ int64) (int64, int64) {
		return min(1, sent(s)) * 5 * rate * work, 5 * min(sent(s), rate*work)
	}
	periodic := onOrders(func(s, _ int64) (int64, int64) { return sent(s), sent(s - s%checkpoint) })
	periodic.pulls = true
	return map[string]workload{
		"periodic commits": periodic,
		"long jobs":        onOrders(func(s, _ int64) (int64, int64) { return sent(s), sent(s - jobTime) }),
		"minutes per job":  onOrders(func(s, _ int64) (int64, int64) { return rate * (s + work), rate * s }),
		"jobs of uneven length": onOrders(func(s, queue int64) (int64, int64) {
			return sent(s), sent(s - jobTime*(queue+5)/8)
		}),
		"bursts": onOrders(func(s, _ int64) (int64, int64) {
			return rate * job * (s/period + 1), rate * (job*(s/period) + min(job, s%period))
		}),
		"backlog of another topic": {flows: map[string]flow{"bulk": batch, "orders": func(s, _ int64) (int64, int64) {
			if s < start+work {
				return sent(s), 0
			}
			return sent(s), sent(s)
		}}},
		"rare retries": {flows: map[string]flow{
			"orders":   func(s, _ int64) (int64, int64) { return 125 * (s/period + 1), 125 * (s/period + 1) },
			"%RETRY%g": func(s, _ int64) (int64, int64) { return s / job, s / job },
		}},
	}
}

// haltedAt returns the workload with the first queues of orders standing still from a second on.
func (w workload) haltedAt(halt, queues int64) workload {
	healthy := w.flows["orders"]
	w.flows = maps.Clone(w.flows)
	w.flows["orders"] = func(second, queue int64) (end, position int64) {
		if end, position = healthy(second, queue); queue < queues {
			_, position = healthy(min(second, halt), queue)
		}
		return end, position
	}
	return w
}

func TestPropertyOnlyFaultyConsumersNeedAttention(t *testing.T) {
	for seed := range testenv.Seeds(4) {
		r := rand.New(rand.NewPCG(seed, 0))
		halt := 630 + r.Int64N(120) // after any backlog
		for name, w := range healthyWorkloads(r) {
			w.play(t, 15*time.Minute, func(t *testing.T, second int64, g api.ConsumerGroup) {
				if g.Attention != "" {
					t.Fatalf("seed %d, %s, second %d: %s", seed, name, second, g.Reason)
				}
			})
			due := time.Duration(halt)*time.Second + 2*windowLength
			if w.pulls {
				due += maxCheckpointAge
			}
			for fault, queues := range map[string]int64{"poison message": 1, "stopped consumer": 4} {
				w.haltedAt(halt, queues).play(t, due+windowLength, func(t *testing.T, second int64, g api.ConsumerGroup) {
					if second >= int64(due.Seconds()) && g.State != "stuck" {
						t.Fatalf("seed %d, %s with a %s, second %d: %s", seed, name, fault, second, g.State)
					}
				})
			}
		}
	}
}
