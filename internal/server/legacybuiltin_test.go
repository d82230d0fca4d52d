package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fingerpost/config"
)

func TestShownPeersIntervalIsInEffect(t *testing.T) {
	setting, _ := config.Find("peers.interval")
	shown, err := time.ParseDuration(setting.Format(new(config.Config)))
	if err != nil {
		t.Fatal(err)
	}
	body := startGuarded(t, "peers="+startGuarded(t).remoting).expect(200, "GET peers", "")
	if !strings.Contains(body, fmt.Sprintf(`"intervalMillis":%d}`, shown.Milliseconds())) {
		t.Errorf("the interval is not %s: %s", shown, body)
	}
}
