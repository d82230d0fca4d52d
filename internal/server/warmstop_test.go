package server

import (
	"context"
	"testing"
	"testing/synctest"

	"fingerpost/registry"
)

func TestWipeDuringAGracefulStopIsSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		start := func() *node {
			n := nodeWith(t, map[string]string{"enableShutdownGracefully": "true"})
			n.ownsDataDir = true
			n.initRegistry(registry.Options{})
			n.loadWarmRestartFile(dir, true)
			_ = n.scheduleFinalSave()
			return n
		}
		n := start()
		register(t, n.registry, "a", 0)
		n.stopSteps.add("the last request", func(context.Context) error {
			n.registry.WipeWritePerm("a", registry.Cause{})
			return nil
		})
		if err := n.stop(true); err != nil {
			t.Fatal(err)
		}
		if s := start().registry.Snapshot(); s.Member("a", 0) == nil || s.Wiped("a") == nil {
			t.Errorf("restored %v with the wipe %v", s.Groups(), s.Wiped("a"))
		}
	})
}
