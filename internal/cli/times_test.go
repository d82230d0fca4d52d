package cli

import (
	"strings"
	"testing"
	"time"
)

var newYear = time.Date(2027, time.January, 1, 3, 0, 0, 0, time.FixedZone("", 8*3600))

func TestTimesAsPeopleTypeThem(t *testing.T) {
	for typed, want := range map[string]string{
		"2:30":                          "2027-01-01T02:30:00+08:00",
		"03:00":                         "2027-01-01T03:00:00+08:00",
		"22:30":                         "2026-12-31T22:30:00+08:00",
		"22:30:15":                      "2026-12-31T22:30:15+08:00",
		"12-31 22:30":                   "2026-12-31T22:30:00+08:00",
		"01-01":                         "2027-01-01T00:00:00+08:00",
		"Jan  1 02:30:15.250":           "2027-01-01T02:30:15.25+08:00",
		"2026-12-30":                    "2026-12-30T00:00:00+08:00",
		"2026-12-30 22:30":              "2026-12-30T22:30:00+08:00",
		"2026-12-30T22:30:15":           "2026-12-30T22:30:15+08:00",
		"2026-12-30 22:30:15 +0000":     "2026-12-30T22:30:15Z",
		"2026-12-30T22:30:15.000+01:00": "2026-12-30T22:30:15.000+01:00",
		"1d":                            "24h",
		"1d12h":                         "24h12h",
		"2 days":                        "48h",
		"18 min ago":                    "18m",
		"02-29":                         "2024-02-29T00:00:00+08:00",
		"12/30/2026, 22:30:00":          "2026-12-30T22:30:00+08:00",
		"2026/12/05 22:30:00":           "2026-12-05T22:30:00+08:00",
		"12/12/2026":                    "2026-12-12T00:00:00+08:00",
		"05/12/2026":                    "05/12/2026",
		"30 seconds":                    "30s",
		"10mins":                        "10m",
		"1 hour 5 minutes ago":          "1h5m",
		"10ms":                          "10ms",
	} {
		if got := timeParam(typed, newYear); got != want {
			t.Errorf("%q becomes %q, want %q", typed, got, want)
		}
	}
	for _, typed := range []string{"", "10m", "1d2mq3ad.9", "25:00", "2026-02-30", "-1d", "last week"} {
		if got := timeParam(typed, newYear); got != typed {
			t.Errorf("%q becomes %q, want it left to the server", typed, got)
		}
	}
}

func TestStatusShowsTheEndOfAMinute(t *testing.T) {
	for typed, want := range map[string]string{"02:33": "2027-01-01T02:33:59.999+08:00", "02:33:00": "2027-01-01T02:33:00+08:00", "1d": "24h"} {
		if got := atParam(typed, newYear); got != want {
			t.Errorf("%q becomes %q, want %q", typed, got, want)
		}
	}
}

func TestOtherTimeZoneOfTheServerIsNamed(t *testing.T) {
	for typed, wantsWarning := range map[string]bool{"2026-12-30 22:30 +0800": true, "2026-12-30 22:30 +0000": false, "10m": false} {
		var stderr strings.Builder
		warnOfOtherZone(&Env{Stderr: &stderr}, typed, []byte("Ready.\n# 2026-12-30 14:30:00 +0000\n"))
		if (stderr.Len() > 0) != wantsWarning {
			t.Errorf("%q: got %q", typed, stderr.String())
		}
	}
}

func FuzzTimeParam(f *testing.F) {
	f.Add("22:30")
	f.Add("1d12h")
	f.Fuzz(func(t *testing.T, typed string) {
		if once := timeParam(typed, newYear); timeParam(once, newYear) != once {
			t.Errorf("%q becomes %q, which is converted again", typed, once)
		}
	})
}
