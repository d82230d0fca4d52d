package legacy

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDNSListKeepsAddressesWhileLookupsFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		steps := []struct {
			answer, all, local string
			err                error
			healthy            bool
		}{
			{answer: "127.0.0.2 ::ffff:127.0.0.1 127.0.0.2", all: "127.0.0.1:1;127.0.0.2:1", local: "127.0.0.1:1", healthy: true},
			{err: errors.New("timeout"), all: "127.0.0.1:1;127.0.0.2:1", local: "127.0.0.1:1"},
			{answer: "", all: "127.0.0.1:1;127.0.0.2:1", local: "127.0.0.1:1"},
			{answer: "2001:db8::1", all: "[2001:db8::1]:1", healthy: true},
			{answer: "127.0.1.1 192.0.2.1 ::ffff:127.0.0.1 ::1", all: "192.0.2.1:1", healthy: true},
		}
		began := time.Now()
		list := NewDNSList("names.example:1", slog.New(slog.DiscardHandler))
		list.lookup = func(context.Context, string, string) (ips []netip.Addr, err error) {
			step := steps[time.Since(began)/dnsInterval]
			for ip := range strings.FieldsSeq(step.answer) {
				ips = append(ips, netip.MustParseAddr(ip))
			}
			return ips, step.err
		}
		go list.Run(t.Context())
		for i, step := range steps {
			if i > 0 {
				time.Sleep(dnsInterval)
			}
			synctest.Wait()
			all, local := list.Addresses()
			if strings.Join(all, ";") != step.all || strings.Join(local, ";") != step.local || (list.Check() == nil) != step.healthy {
				t.Errorf("step %d: %v, local %v, check %v", i, all, local, list.Check())
			}
		}
	})
}
