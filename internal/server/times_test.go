package server

import (
	"strconv"
	"testing"
	"time"

	"fingerpost/config"
)

// The manual tells by its default how a time is written.
func TestTimesNeedAUnitIfTheirDefaultHasOne(t *testing.T) {
	defaults := config.Default(t.TempDir(), t.TempDir())
	for _, key := range []string{"brokerProbe.timeout", "drain.timeout", "shutdown.grace", "scanNotActiveBrokerInterval"} {
		setting, found := config.Find(key)
		if !found {
			t.Fatalf("%s is no setting", key)
		}
		text := setting.Format(&defaults)
		_, notNumber := strconv.Atoi(text)
		_, notTime := time.ParseDuration(text)
		if hasUnit := notNumber != nil && notTime == nil; hasUnit != (setting.Type() == "duration") {
			t.Errorf("%s has the type %s and the default %s", key, setting.Type(), text)
		}
	}
}
