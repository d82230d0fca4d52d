package server

import (
	"net/http"
	"strings"
	"testing"
)

func TestBrokersGetTheConfiguredTimeout(t *testing.T) {
	for want, flags := range map[string]map[string]string{
		"120000": nil,
		"180000": {"brokerChannelExpiredTime": "180000"},
	} {
		s := startLive(t, flags)
		s.broker("a")
		got := strings.ReplaceAll(s.request("GET", "/api/v1/brokers/a", "", http.StatusOK), " ", "")
		if !strings.Contains(got, `"heartbeatTimeoutMillis":`+want) {
			t.Errorf("got %s, want a timeout of %s", got, want)
		}
	}
}
