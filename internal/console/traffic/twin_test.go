package traffic

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"fingerpost/internal/console/brokers"
	"fingerpost/internal/testing/testenv"
)

// twins are two groups that get the same messages. Only the first has a fault, until the repair.
type twins struct {
	broker        *fake
	fault         string
	period, batch int64 // seconds between two batches, and their messages in each of two queues
	retryEvery    int64 // one message in so many needs a retry without any fault
	stops         bool  // whether the repair is to stop the producer and, once nothing waits, the consumers
	restartAt     int64 // when the broker is away for half a minute

	second, sent int64
	groups       [2]twin
}

// twin has the offsets of one group.
type twin struct {
	name                     string
	positions                [2]int64
	failed                   []int64 // in each step
	retries, consumedRetries int64
}

const (
	faultAt, repairAt = 60, 420 // in seconds
	retryDelaySteps   = 2
)

func (w *twins) step() {
	isRepaired := w.second >= repairAt
	if w.second%w.period == 0 && !(w.stops && isRepaired) {
		w.sent += w.batch
	}
	w.broker.topic("orders", w.sent, w.sent)
	for i := range w.groups {
		fault := ""
		if i == 0 && w.second >= faultAt && !isRepaired {
			fault = w.fault
		}
		w.stepGroup(&w.groups[i], fault)
	}
	w.broker.set(func() { w.broker.hangs = w.second >= w.restartAt && w.second < w.restartAt+30 })
	w.second += int64(disturbanceStep.Seconds())
	sleep(disturbanceStep)
}

func (w *twins) stepGroup(g *twin, fault string) {
	isStopped := w.stops && w.second > repairAt
	isDown := isStopped || fault == "offline" || fault == "crash loop" && w.second%150 < 20
	before := g.positions[0] + g.positions[1]
	switch fault {
	case "poison message":
		g.positions[1] = w.sent
	case "slow":
		next := min(w.sent, g.positions[0]+max(1, w.batch/w.period))
		g.positions = [2]int64{next, next}
	case "", "failing":
		g.positions = [2]int64{w.sent, w.sent}
	}
	consumed := g.positions[0] + g.positions[1]
	failed := consumed/w.retryEvery - before/w.retryEvery
	switch {
	case fault == "failing":
		failed = consumed - before
	case isStopped: // retries that were scheduled earlier still fall due
		failed = 1
	}
	if g.failed = append(g.failed, failed); len(g.failed) > retryDelaySteps {
		g.retries += g.failed[len(g.failed)-1-retryDelaySteps]
	}
	var conn *brokers.Connections
	if !isDown {
		g.consumedRetries = g.retries
		conn = &brokers.Connections{Push: true, Clients: []brokers.Client{javaClient(g.name, "10.0.0.9:5")}}
	}
	w.broker.commit("orders", g.name, g.positions[:]...)
	w.broker.topic("%RETRY%"+g.name, g.retries)
	w.broker.commit("%RETRY%"+g.name, g.name, g.consumedRetries)
	w.broker.set(func() { w.broker.conns[g.name] = conn })
}

// After a repair, and once the window has passed, a group has the verdict of a twin that never had the fault.
func TestPropertyIncidentLeavesNoTrace(t *testing.T) {
	const settledAt = repairAt + int64((windowLength+3*roundInterval)/time.Second)
	for seed := range testenv.Seeds(3) {
		for _, fault := range []string{"poison message", "crash loop", "offline", "slow", "failing"} {
			for _, traffic := range []string{"steady", "batches", "stopped"} {
				t.Run(fmt.Sprintf("%d/%s/%s", seed, fault, traffic), func(t *testing.T) {
					r := rand.New(rand.NewPCG(seed, 0))
					w := &twins{
						fault: fault, period: 5, batch: 200 + r.Int64N(200), retryEvery: 10 + r.Int64N(90), stops: traffic == "stopped",
						restartAt: settledAt + 60 + r.Int64N(60), groups: [2]twin{{name: "g"}, {name: "twin"}},
					}
					if traffic == "batches" {
						w.period = 5 * (12 + r.Int64N(12))
					}
					run(t, func(t *testing.T, b *bed) { w.compare(t, b, settledAt) })
				})
			}
		}
	}
}

func (w *twins) compare(t *testing.T, b *bed, settledAt int64) {
	w.broker = b.add("one", 0, "orders", "%RETRY%g", "%RETRY%twin")
	w.step()
	b.stay(2 * time.Second) // so that no change falls into a round
	wasReported := false
	for w.second < w.restartAt+300 {
		w.step()
		g, twin := b.group("g").ConsumerGroup, b.group("twin").ConsumerGroup
		wasReported = wasReported || g.Attention != ""
		differs := w.second >= settledAt && (g.State != twin.State || g.Attention != twin.Attention)
		if differs || twin.Attention != "" {
			t.Fatalf("second %d: the group is %s (%s), and its twin %s (%s)", w.second, g.State, g.Reason, twin.State, twin.Reason)
		}
	}
	if !wasReported {
		t.Error("the fault was never reported")
	}
}
