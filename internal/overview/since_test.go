package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
)

func TestSetThatNeverHadAMasterKeepsItsSince(t *testing.T) {
	for name, step := range map[string]func(*scene){
		"writes are stopped": func(s *scene) { s.WipeWritePerm("d", registry.Cause{}) },
		"the slave leaves":   func(s *scene) { s.leave("d", 1) },
		"another slave is forgotten": func(s *scene) {
			s.come("d", 2, "OnlyD")
			s.leave("d", 2)
			s.w.Forget("d")
		},
	} {
		inTime(t, func(s *scene) {
			slave := registry.Registration{MemberInfo: registry.MemberInfo{
				Cluster: "Cluster", Name: "d", ID: 1, Addr: "127.0.0.1:1", Timeout: time.Hour, Acting: registry.ActingOff,
			}}
			for _, topic := range []string{"TBW102", "OnlyD"} {
				slave.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
			}
			if _, err := s.Register(slave, nil, registry.Cause{}); err != nil {
				s.t.Fatal(err)
			}
			before := s.w.Current().Reach.UnwritableSince
			time.Sleep(time.Minute)
			synctest.Wait()
			step(s)
			if after := s.w.Current().Reach.UnwritableSince; !after.Equal(before.Time) {
				s.t.Errorf("%s: since moved from %v to %v", name, before, after)
			}
		})
	}
}
