package server

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/registry"
)

func TestOnlyWritePermissionsAreSavedEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := restoreFrom(t, nil, config.Legacy{})
		go w.savePeriodically(t.Context())
		crashAfter := func(d time.Duration) *registry.Snapshot {
			time.Sleep(d)
			synctest.Wait()
			return restoreFrom(t, contentOf(t, w.file.Path()), config.Legacy{}).registry.Snapshot()
		}
		register(t, w.registry, "broker-a", 0)
		w.registry.WipeWritePerm("broker-a", registry.Cause{})
		if crashAfter(time.Second).Wiped("broker-a") == nil {
			t.Error("the wipe was undone")
		}
		w.registry.RestoreWritePerm("broker-a", registry.Cause{})
		if crashAfter(time.Second).Wiped("broker-a") != nil {
			t.Error("the wipe is back")
		}
		register(t, w.registry, "broker-b", 1)
		if crashAfter(w.saveInterval()-time.Second).Group("broker-b") != nil {
			t.Error("a registration was saved before the interval had passed")
		}
		if crashAfter(time.Second).Group("broker-b") == nil {
			t.Error("a registration was not saved after the interval")
		}
	})
}
