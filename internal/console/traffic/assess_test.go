package traffic

import (
	"errors"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

func TestVerdictsAreSteady(t *testing.T) {
	keepsUp := func(s, _ int64) (int64, int64) { return s, s }
	halfStands := func(s, queue int64) (int64, int64) { return s, s * (queue / 2) }
	for name, c := range map[string]struct {
		workload workload
		want     string
	}{
		"level lag": {want: "fine", workload: onOrders(func(s, _ int64) (int64, int64) { return 15 + s/2, s / 2 })},
		"too slow":  {want: "falling-behind", workload: onOrders(func(s, _ int64) (int64, int64) { return 15 + s, s / 2 })},
		"one bad message": {want: "fine", workload: workload{flows: map[string]flow{
			"orders":   func(s, _ int64) (int64, int64) { return min(125, 12*s), min(125, 12*s) },
			"%RETRY%g": func(s, queue int64) (int64, int64) { return s / 60 * (queue / 3), s / 60 * (queue / 3) },
		}}},
		"all retried":           {want: "failing", workload: workload{flows: map[string]flow{"orders": keepsUp, "%RETRY%g": keepsUp}}},
		"one client broadcasts": {want: "stuck", workload: workload{flows: map[string]flow{"orders": halfStands}, broadcastsAt: 80}},
		"topic of another client": {want: "stuck", workload: workload{
			flows: map[string]flow{"orders": halfStands, "bills": keepsUp}, listed: []string{"bills"},
		}},
	} {
		c.workload.play(t, 10*time.Minute, func(t *testing.T, second int64, g api.ConsumerGroup) {
			if second >= 150 && g.State != c.want {
				t.Fatalf("%s, second %d: got %s, want %s", name, second, g.State, c.want)
			}
		})
	}
}

func TestBacklogDoesNotEndAStuckIncident(t *testing.T) {
	w := workload{flows: map[string]flow{
		"orders": func(s, _ int64) (int64, int64) { return s, 0 },
		"bulk":   func(s, _ int64) (int64, int64) { return 900 * min(1, s/300), 5 * max(0, s-300) },
	}}
	w.play(t, 8*time.Minute, func(t *testing.T, second int64, g api.ConsumerGroup) {
		if second >= 180 && g.State != "stuck" {
			t.Fatalf("second %d: %s", second, g.State)
		}
	})
}

func TestHolderIsNotMarkedUnlessItIsConnected(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		one := b.add("one", 0, "orders").orders(500, 100)
		one.assigned = map[string]brokers.Assignment{"c1": {queueOn("one"): 0}}
		b.stay(3 * time.Minute)
		one.set(func() { one.errs["connections"] = errors.New("timeout") })
		b.stay(time.Minute)
		if g := b.group("g"); g.State != "stuck" || g.StuckHosts != nil {
			t.Errorf("got %+v", g.ConsumerGroup)
		}
	})
}

func TestElectedMasterHasNoErrorOfItsPredecessor(t *testing.T) {
	run(t, func(t *testing.T, b *bed) {
		b.add("one", 0, "orders").orders(100, 100).errs["runtime"] = errors.New("connection reset")
		b.add("one", 1, "orders").orders(100, 100)
		b.stay(roundInterval)
		b.remove("one")
		b.stay(roundInterval)
		elected := registry.MemberInfo{Cluster: "c", Name: "one", Addr: "one:1", Timeout: time.Hour}
		if _, err := b.reg.Register(registry.Registration{MemberInfo: elected, Topics: registry.Topics{}}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		b.stay(roundInterval)
		if got := b.Brokers(t.Context())[0]; got.State != "ok" || got.Error != "" || got.Version == "" {
			t.Errorf("got %+v", got)
		}
	})
}

func TestUnevenTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		flows map[string]flow
		want  string
	}{
		"too slow for its bursts": {want: "falling-behind", flows: map[string]flow{
			"orders": func(s, _ int64) (int64, int64) { return 3000 * (s/120 + 1), 5 * s },
		}},
		"too slow beside a shrinking backlog": {want: "falling-behind", flows: map[string]flow{
			"orders": func(s, _ int64) (int64, int64) { return 50 * s, 5 * s },
			"bulk":   func(s, _ int64) (int64, int64) { return 1_000_000, s },
		}},
		"some retries, and then no traffic": {flows: map[string]flow{
			"orders":   func(s, _ int64) (int64, int64) { return 10 * min(s, 300), 10 * min(s, 300) },
			"%RETRY%g": func(s, _ int64) (int64, int64) { return 2 * min(max(0, s-10), 300), 2 * min(max(0, s-10), 300) },
		}},
	} {
		workload{flows: c.flows}.play(t, 15*time.Minute, func(t *testing.T, second int64, g api.ConsumerGroup) {
			if second >= 400 && g.Attention != c.want {
				t.Fatalf("%s, second %d: got %q, want %q", name, second, g.Attention, c.want)
			}
		})
	}
}
