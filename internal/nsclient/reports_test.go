package nsclient

import (
	"encoding/json"
	"testing"
)

func FuzzDecodeReports(f *testing.F) {
	f.Add(`[{"addr":"127.0.0.1:10911","probe":"suspended","reason":"no-response"}]`)
	f.Add(`[{"addr":"a","lastSeen":"2026-01-02T03:04:05Z","expiresAt":"2026-01-02T11:06:05.5+08:00"}]`)
	f.Add(`[{"addr":"a"},null,{"addr":"a","probe":"responding"}]`)
	f.Add(`[{"addr":"a"},`)
	f.Fuzz(func(t *testing.T, value string) {
		reports := decodeReports(value)
		if len(reports) > 0 && !json.Valid([]byte(value)) {
			t.Fatalf("invalid JSON gave %v", reports)
		}
		for addr, want := range reports {
			if text, err := json.Marshal([]MemberReport{want}); err != nil || len(text) > maxReportBytes {
				continue // no server sends it
			}
			got, found := decodeReports(EncodeReports([]MemberReport{want}))[addr]
			hasSameTimes := got.LastSeen.Equal(want.LastSeen) && got.ExpiresAt.Equal(want.ExpiresAt)
			if !found || got.Addr != addr || got.Probe != want.Probe || got.Reason != want.Reason || !hasSameTimes {
				t.Errorf("the report of %q changed from %+v to %+v", addr, want, got)
			}
		}
	})
}
