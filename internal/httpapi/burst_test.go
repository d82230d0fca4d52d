package httpapi

import (
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
)

// A thousand services behind one proxy each open a long poll and a watch, and read a large list, on one CPU.
func TestRestartAdmitsAllServices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := DefaultLimits(2000) // the default of http.maxWatchers
		srv := &Server{
			authenticatedReadSlots: share.NewQueue(1),
			longPollQuota:          newQuota(limits.MaxLongPolls, 0),
			watchQuota:             newQuota(limits.MaxWatches, limits.MaxWatchesPerAddress),
		}
		var services sync.WaitGroup
		for range 1000 {
			services.Go(func() {
				w := new(abortRecorder)
				c := &Call{ResponseWriter: w, srv: srv, Request: &http.Request{RemoteAddr: "10.0.0.1:1"}, Caller: auth.Principal{Method: auth.Token}}
				slotErr := c.AcquireSlot()
				time.Sleep(4 * time.Millisecond)
				c.ReleaseSlot()
				_, pollErr := srv.longPollQuota.acquire(c)
				_, watchErr := srv.watchQuota.acquire(c)
				c.WithResponseBudget(1<<20, func() { time.Sleep(time.Second) })
				if slotErr != nil || pollErr != nil || watchErr != nil || w.isAborted {
					t.Errorf("slot: %v, long poll: %v, watch: %v, aborted: %t, want no refusal", slotErr, pollErr, watchErr, w.isAborted)
				}
			})
		}
		services.Wait()
	})
}
