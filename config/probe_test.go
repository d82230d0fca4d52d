package config

import (
	"strings"
	"testing"
)

func TestProbeTimeoutIsOffOrAtLeastASecond(t *testing.T) {
	for value, isValid := range map[string]bool{"0": true, "0s": true, "1s": true, "2m": true, "999ms": false, "-1s": false, "3m": false, "10": false} {
		src, _ := newSource("brokerProbe.timeout=" + value)
		_, _, err := Load(src)
		if (err == nil) != isValid || err != nil && !strings.Contains(err.Error(), "must be 0s, 1s–2m") {
			t.Errorf("%s: got %v, want valid: %t, and the range in any error", value, err, isValid)
		}
	}
}
