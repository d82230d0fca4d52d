package overview

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestAnotherFailureDoesNotHideALostZone(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		for i := range 8 {
			info := registry.MemberInfo{
				Cluster: "Cluster", Name: fmt.Sprint("z", i), Addr: fmt.Sprint("127.0.0.1:", i+1), Timeout: time.Second,
				Zone: fmt.Sprint("az-", min(i, 1)), HasZone: true, Source: registry.FromREST,
			}
			if _, err := s.Register(registry.Registration{MemberInfo: info}, nil, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		s.Sweep(time.Hour, registry.Cause{})
		wantText(s.t, s.w.Now(lang.English), "z0 went offline in zone az-0", "7 of 7 broker sets went offline in zone az-1: z1, z2 and 5 more",
			"They are no longer in the routes", "They registered over REST.", "“fingerpost brokers forget NAME”",
			"must keep sending heartbeats. If it was retired, run “fingerpost brokers forget z0”")
	})
}
