package overview

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestAdviceOnReadingFromASlaveFitsItsVersion(t *testing.T) {
	const v497, v533 = 407, 479
	for version, want := range map[int]string{
		v497: "can read from a slave.",
		v533: "can read from a slave. The slave also needs slaveReadEnable=true.",
		0:    "can read from a slave. On RocketMQ 5, the slave also needs slaveReadEnable=true.",
	} {
		withFakeClock(t, func(s *fixture) {
			slave := registry.Registration{MemberInfo: s.Snapshot().Member("a", 1).MemberInfo}
			slave.PeerVersion = version
			if _, err := s.Register(slave, nil, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
			s.unregister("a", 0)
			if got := s.w.Now(lang.English).Note.Text; got != "Without a master, consumers may stall too. Only some of them "+want {
				s.t.Errorf("the note for version %d is %q, want %v", version, got, want)
			}
			s.register("d", 0, "OnlyA")
			if got := s.w.Now(lang.English).Incidents[0].Effect.Text; !strings.HasSuffix(got, "Only some consumers "+want) {
				s.t.Errorf("the effect for version %d is %q, want %v", version, got, want)
			}
		})
	}
}

func TestOnlyTheFirstBrokerIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &fixture{Registry: registry.New(registry.Options{}), t: t}
		s.w = New(s.Registry)
		const first = "Ready. Waiting for the first broker."
		wantText(t, s.w.Now(lang.English), first)
		s.register("c", 0, "OnlyC")
		s.unregister("c", 0)
		s.w.Forget("c")
		wantText(t, s.w.Now(lang.English), "Ready. No broker is registered now.")
		time.Sleep(historyRetention + time.Minute)
		wantText(t, s.w.Now(lang.English), first)
	})
}
