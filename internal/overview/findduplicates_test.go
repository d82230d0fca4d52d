package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestOnlyBrokersThatKeepReplacingEachOtherAreDuplicates(t *testing.T) {
	for _, test := range []struct {
		hosts                   string
		isElection, isDuplicate bool
	}{{hosts: "xyzw"}, {hosts: "xyx"}, {hosts: "xyxyx", isElection: true}, {hosts: "xyxy", isDuplicate: true}} {
		synctest.Test(t, func(t *testing.T) {
			s := newFixture(t, registry.Options{})
			for i, host := range test.hosts {
				m := registry.MemberInfo{Cluster: "Cluster", Name: "d", Addr: string(host) + ":1", Timeout: time.Hour}
				if test.isElection {
					m.Version.State = int64(i)
				}
				if _, err := s.Register(registry.Registration{MemberInfo: m}, nil, registry.Cause{}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(15 * time.Second)
			}
			if test.isDuplicate {
				wantText(t, s.want(5, 5, 5, "duplicate-id bad 0 d"), "x:1", "y:1")
				time.Sleep(maxTakeoverGap)
			}
			s.want(5, 5, 5)
		})
	}
}
