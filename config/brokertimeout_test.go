package config

import (
	"strings"
	"testing"
)

func TestBrokerTimeoutIsTwoToTenMinutes(t *testing.T) {
	for value, isValid := range map[string]bool{"120000": true, "600000": true, "119999": false, "600001": false, "180": false} {
		src, _ := newSource("brokerChannelExpiredTime=" + value)
		_, _, err := Load(src)
		if (err == nil) != isValid || err != nil && !strings.Contains(err.Error(), "brokerProbe.timeout") {
			t.Errorf("%s: got %v, want valid: %t, and advice in any error", value, err, isValid)
		}
	}
}

func TestRegisterPeriodIsAcceptedWithAWarning(t *testing.T) {
	src, _ := newSource("registerNameServerPeriod=30000")
	_, warnings, err := Load(src)
	if err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], "the broker's file") {
		t.Errorf("got %q and %v, want one warning that names the broker's file", warnings, err)
	}
}
