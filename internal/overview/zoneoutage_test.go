package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/headline"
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

func TestGradualLossOfAZoneDoesNotHideAnotherZone(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		s.stopInZone(0, "234")
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		s.stopInZone(0, "567")
		s.register("d", 0, "Both1")
		s.register("d", 1, "Both1")
		s.unregister("d", 0)
		s.wantCards("warn 0 6 of 10 broker sets lost the master in zone east", "warn 0 d lost its master")
	})
}

// crashInZone removes members without a known reason, which is how a standalone console sees planned stops too.
func (s *fixture) crashInZone(id int64, digits string) {
	s.t.Helper()
	for _, digit := range digits {
		if _, err := s.Remove("z"+string(digit), id, registry.Claim{Force: true}, registry.Cause{Action: headline.ActionMirror}); err != nil {
			s.t.Fatal(err)
		}
	}
}

func TestCrashDoesNotHideAmongPlannedStops(t *testing.T) {
	for _, pause := range []time.Duration{0, 10 * time.Minute} {
		withFakeClock(t, func(s *fixture) {
			s.registerZone("east")
			for _, digits := range []string{"234", "567"} {
				time.Sleep(pause)
				synctest.Wait()
				s.stopInZone(0, digits)
				s.stopInZone(1, digits)
			}
			s.crashInZone(0, "9")
			s.wantCards("warn 0 6 of 10 broker sets went offline in zone east:", "warn 0 z9 lost its master")
			time.Sleep(time.Second)
			s.stopInZone(1, "9")
			s.wantCards("warn 0 6 of 10 broker sets went offline in zone east:", "warn 0 z9 went offline")
		})
	}
}

func TestHarmfulLossDoesNotHideAmongHarmlessOnes(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("east")
		s.crashInZone(1, "234567")
		s.crashInZone(0, "2345670")
		s.wantCards("bad 1 z0 lost its master", "warn 0 6 of 10 broker sets went offline in zone east:")
	})
}

func TestMixedCausesInAZoneDoNotHideAnotherZone(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		s.stopInZone(1, "234")
		s.crashInZone(1, "567")
		s.unregister("a", 1)
		s.wantCards("warn 0 A slave of a", "warn 0 6 of 10 broker sets lost a slave in zone west")
	})
}

func TestFewLossesOfEachKindMergeOnlyIfTheZoneIsEmpty(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		for i := range 7 {
			for id := range 2 {
				reg := registry.Registration{MemberInfo: registry.MemberInfo{
					Cluster: "Cluster", Name: fmt.Sprint("z", i), ID: int64(id), Addr: fmt.Sprintf("127.0.%d.%d:1", i, id),
					Timeout: time.Hour, Zone: []string{"east", "west"}[(i+id)%2], HasZone: true,
				}}
				if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
					t.Fatal(err)
				}
			}
		}
		s.crashInZone(0, "024")
		s.crashInZone(1, "135")
		s.wantCards("warn 0 z0", "warn 0 z2", "warn 0 z4", "warn 0 A slave of z1", "warn 0 A slave of z3", "warn 0 A slave of z5")
		s.crashInZone(0, "6")
		s.wantCards("warn 0 4 of 7 broker sets lost the master in zone east, and 3 more lost a slave")
	})
}

func TestSuddenOutageIsOneCardEvenIfSomeBrokersUnregister(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		s.stopInZone(1, "0123")
		s.crashInZone(1, "456789")
		s.unregister("a", 1)
		s.wantCards("warn 0 A slave of a", "warn 0 10 of 10 broker sets lost a slave in zone west")
	})
}

func TestCrashDoesNotCompleteACardOfPlannedStops(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		s.stopInZone(1, "01234")
		s.crashInZone(1, "9")
		s.unregister("a", 1)
		const slave = "warn 0 A slave of "
		s.wantCards(slave+"a", slave+"z9", slave+"z0", slave+"z1", slave+"z2", slave+"z3", slave+"z4")
	})
}

func TestLossesLeftOutOfAZonesCardDoNotHideAnotherZone(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("east")
		s.crashInZone(1, "234567")
		s.crashInZone(0, "23456701")
		for _, name := range []string{"d", "e", "f", "g"} {
			s.register(name, 0, "Only"+name)
			s.register(name, 1, "Only"+name)
			s.unregister(name, 0)
		}
		s.wantCards("bad 1 d lost", "bad 1 e lost", "bad 1 f lost", "bad 1 g lost", "bad 1 z0 lost", "bad 1 z1 lost",
			"warn 0 6 of 10 broker sets went offline in zone east:")
	})
}

func TestFewCrashesJoinStopsOnlyIfTheZoneIsSuddenlyEmpty(t *testing.T) {
	const slave = "warn 0 A slave of "
	for name, test := range map[string]struct {
		stopped, crashed string
		pause            time.Duration
		want             []string
	}{
		"sudden":     {stopped: "01234567", crashed: "89", want: []string{"warn 0 10 of 10"}},
		"one crash":  {stopped: "012345678", crashed: "9", want: []string{"warn 0 9 of 10", slave + "z9"}},
		"a survivor": {stopped: "0123456", crashed: "89", want: []string{"warn 0 7 of 10", slave + "z8", slave + "z9"}},
		"later": {
			stopped: "01234567", crashed: "89", pause: 10 * time.Minute,
			want: []string{"warn 0 8 of 10", slave + "z8", slave + "z9"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFakeClock(t, func(s *fixture) {
				s.registerZone("west")
				for _, digits := range []string{test.stopped[:4], test.stopped[4:]} {
					s.stopInZone(1, digits)
					time.Sleep(test.pause)
					synctest.Wait()
				}
				s.crashInZone(1, test.crashed)
				s.wantCards(test.want...)
			})
		})
	}
}

func TestSinglePlannedStopsComeLastInTheirLevel(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerZone("west")
		for _, name := range []string{"z0", "z9"} {
			reg := registry.Registration{MemberInfo: s.Snapshot().Member(name, 0).MemberInfo}
			reg.Version.Counter++
			reg.Topics.Add("Both1", queues(4, 4, 6))
			reg.Topics.Add("More-"+name, queues(4, 4, 6))
			if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		s.stopInZone(0, "0123")
		s.wantCards("bad 2 z0", "bad 1 z1", "warn 0 z2", "warn 0 z3")
		s.crashInZone(0, "89")
		s.wantCards("bad 1 z9", "bad 2 z0", "bad 1 z1", "warn 0 z8", "warn 0 z2", "warn 0 z3")
	})
}
