package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestSetThatNeverHadAMasterKeepsItsSince(t *testing.T) {
	for name, step := range map[string]func(*fixture){
		"writes are stopped": func(s *fixture) { s.WipeWritePerm("d", registry.Cause{}) },
		"the slave leaves":   func(s *fixture) { s.unregister("d", 1) },
		"another slave is forgotten": func(s *fixture) {
			s.register("d", 2, "OnlyD")
			s.unregister("d", 2)
			s.w.Forget("d")
		},
	} {
		withFakeClock(t, func(s *fixture) {
			slave := registry.Registration{MemberInfo: registry.MemberInfo{
				Cluster: "Cluster", Name: "d", ID: 1, Addr: "127.0.0.1:1", Timeout: time.Hour, Acting: registry.ActingOff,
			}}
			for _, topic := range []string{"TBW102", "OnlyD"} {
				slave.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
			}
			if _, err := s.Register(slave, nil, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
			before := s.w.Current().TopicCounts.UnwritableSince
			time.Sleep(time.Minute)
			synctest.Wait()
			step(s)
			if after := s.w.Current().TopicCounts.UnwritableSince; !after.Equal(before.Time) {
				s.t.Errorf("%s: since moved from %v to %v, want it unchanged", name, before, after)
			}
		})
	}
}

func TestOrderedTopicIsUnwritableSinceItsFirstFailure(t *testing.T) {
	suspend := func(s *fixture, broker string) { s.suspend(broker, 0) }
	leave := func(s *fixture, broker string) { s.unregister(broker, 0) }
	for name, c := range map[string]struct {
		order   string
		fail    func(*fixture, string)
		isWiped bool // producers that follow an order configuration ignore a wipe
		failing []string
		want    time.Duration // after the first failure
	}{
		"two leave":                  {order: "x:4;y:4", fail: leave, failing: []string{"x", "y"}},
		"all leave":                  {order: "x:4;y:4", fail: leave, failing: []string{"x", "y", "z"}},
		"an unlisted one goes first": {order: "x:4;y:4", fail: leave, failing: []string{"z", "x", "y"}, want: time.Minute},
		"two are suspended":          {order: "x:4;y:4", fail: suspend, failing: []string{"x", "y"}},
		"after a wipe":               {order: "x:4;y:4", fail: suspend, failing: []string{"x", "y"}, isWiped: true},
		"FIFO, two are suspended":    {fail: suspend, failing: []string{"x", "y"}},
		"FIFO, all leave":            {fail: leave, failing: []string{"x", "y", "z"}, want: 2 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				orders := make(map[string]string)
				if c.order != "" {
					orders["Declared"] = c.order
				}
				s := newOrderedFixture(t, orders)
				defer s.run(s.w)()
				for _, broker := range []string{"x", "y", "z"} {
					s.declare(broker, registry.TopicConfig{Attributes: "message.type=FIFO"})
				}
				if c.isWiped {
					s.WipeWritePerm("y", registry.Cause{})
				}
				time.Sleep(time.Minute)
				want := time.Now().Add(c.want)
				for _, broker := range c.failing {
					c.fail(s, broker)
					time.Sleep(time.Minute)
				}
				if got := s.w.Current().TopicCounts.UnwritableSince; got == nil || !got.Equal(want) {
					t.Errorf("unwritable since %v, want %v", got, want)
				}
			})
		})
	}
}
