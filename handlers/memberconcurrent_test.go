package handlers

import (
	"net/http"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// The registry reads the clock before it takes its lock, which lets another request overtake the first.
func TestOvertakenRegistrationGetsItsOwnResult(t *testing.T) {
	const path = v1 + "/brokers/b/members/0"
	var overtake atomic.Pointer[func()]
	now := func() time.Time {
		if strings.Contains(string(debug.Stack()), "registry.Conditional.Register") {
			if send := overtake.Swap(nil); send != nil {
				(*send)()
			}
		}
		return time.Now()
	}
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Now: now}) })
	var otherStatus atomic.Int64
	overtake.Store(new(func() {
		otherStatus.Store(int64(e.admin("PUT", path, `{"clusterName":"c","brokerAddr":"127.0.0.1:2"}`).StatusCode))
	}))

	var got api.Registered
	e.admin("PUT", path, `{"clusterName":"c","brokerAddr":"127.0.0.1:1"}`).wantStatus(t, http.StatusOK).decode(t, &got)
	expectEqual(t, "address", got.BrokerAddr, "127.0.0.1:1")
	expectEqual(t, "status of the other request", otherStatus.Load(), int64(http.StatusCreated))
}
