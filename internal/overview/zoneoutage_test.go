package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// registerZone registers z0 to z9, with their masters in the zone east. Only z0 and z1 have topics of their own.
func (s *fixture) registerZone(zoneOfSlaves string) {
	for i := range 10 {
		for id, zone := range []string{"east", zoneOfSlaves} {
			reg := registry.Registration{MemberInfo: registry.MemberInfo{
				Cluster: "Cluster", Name: fmt.Sprint("z", i), ID: int64(id), Addr: fmt.Sprintf("127.0.%d.%d:1", i, id),
				Timeout: time.Hour, Zone: zone, HasZone: true,
			}}
			reg.Topics.Add("TBW102", queues(4, 4, 7))
			reg.Topics.Add("Both1", queues(4, 4, 6))
			if i < 2 {
				reg.Topics.Add(fmt.Sprint("Only", i), queues(4, 4, 6))
			}
			if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

func (s *fixture) stopInZone(id int64, digits string) {
	for _, digit := range digits {
		s.unregister("z"+string(digit), id)
	}
}

// wantCards compares the beginning of each incident's "level topics title".
func (s *fixture) wantCards(want ...string) {
	s.t.Helper()
	var got []string
	for _, x := range s.w.Now(lang.English).Incidents {
		got = append(got, fmt.Sprintf("%s %d %s", x.Level, x.Topics, x.What.Text))
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		s.t.Errorf("incidents %q, want %q", got, want)
	}
}

func TestZoneOutageIsOneIncident(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("east")
		s.register("c", 0, "OnlyC", "C2", "C3")
		s.unregister("c", 0)
		s.stopInZone(1, "9")
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		s.stopInZone(0, "01237")
		s.stopInZone(1, "0123456")
		s.stopInZone(0, "456")
		s.wantCards("bad 2 7 of 10 broker sets went offline in zone east, and 1 more lost", "bad 3 c went offline", "warn 0 A slave of z9")

		o, levels := s.w.Now(lang.English), make(map[string]string)
		for _, set := range o.Clusters[0].Sets {
			levels[set.BrokerName] = set.Level
		}
		if levels["z0"] != levelBad || levels["z2"] != levelWarn || levels["z8"] != levelOK {
			t.Errorf("the sets do not keep their own levels: %v", levels)
		}
		for i, want := range []string{"bad 7 broker sets went offline", "warn z7 lost its master", "warn z9 lost a slave"} {
			if got := o.News[i].Level + " " + o.News[i].What.Text; !strings.HasPrefix(got, want) {
				t.Errorf("headline %d is %q, want %q", i, got, want)
			}
		}
	})
}

func TestZoneOutageOfSetsThatSpanZones(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		s.stopInZone(0, "23456")
		s.wantCards("warn 0 z2", "warn 0 z3", "warn 0 z4", "warn 0 z5", "warn 0 z6")
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		s.stopInZone(0, "7")
		s.stopInZone(1, "9")
		s.wantCards("warn 0 6 of 10 broker sets lost the master in zone east", "warn 0 A slave of z9 went offline in zone west")
	})
}

func TestDeadMasterDoesNotHideAmongTheSlavesOfItsZone(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("east")
		s.stopInZone(1, "012345")
		s.stopInZone(0, "9")
		s.wantCards("warn 0 z9 lost its master", "warn 0 6 of 10 broker sets lost a slave")
	})
}

func TestLaterStopOfASlaveKeepsTheHeadlineOfItsMaster(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.unregister("a", 0)
		s.WipeWritePerm("b", registry.Cause{})
		time.Sleep(15 * time.Second)
		s.unregister("a", 1)
		wantText(t, s.w.Now(lang.English), "  a lost its master", "  a went offline")
	})
}
