package server

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestChangesDuringAGracefulStop(t *testing.T) {
	for name, x := range map[string]struct {
		change    func(*registry.Registry)
		wantWiped bool
	}{
		"a wipe is saved":                   {change: func(r *registry.Registry) { r.WipeWritePerm("a", registry.Cause{}) }, wantWiped: true},
		"a broker that was sent away stays": {change: func(r *registry.Registry) { r.Sweep(time.Second, registry.Cause{}) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			start := func() *node {
				n := nodeWith(t, map[string]string{"enableShutdownGracefully": "true", "shutdownWaitTimeSeconds": "200"})
				n.ownsDataDir = true
				n.initRegistry(registry.Options{})
				n.loadWarmRestartFile(dir, true)
				_ = n.scheduleFinalSave()
				return n
			}
			n := start()
			register(t, n.registry, "a", 0)
			n.stopSteps.add("the last request", func(context.Context) error { x.change(n.registry); return nil })
			if err := n.stop(true); err != nil {
				t.Fatal(err)
			}
			if !x.wantWiped && n.registry.Snapshot().Member("a", 0) != nil {
				t.Fatal("the broker has not expired")
			}
			if s := start().registry.Snapshot(); s.Member("a", 0) == nil || (s.Wiped("a") != nil) != x.wantWiped {
				t.Errorf("%s: restored %v with the wipe %v", name, s.Groups(), s.Wiped("a"))
			}
		})
	}
}
