package server

import (
	"strconv"
	"testing"
	"time"

	"fingerpost/config"
)

// Readers of the manual infer from a setting's default whether its value takes a unit.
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
			t.Errorf("%s has the type %s and the default %s, want a unit in the default if and only if the type is duration",
				key, setting.Type(), text)
		}
	}
}
