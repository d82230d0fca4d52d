package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// registerWithTopic registers the master d with one topic beside TBW102.
func (s *fixture) registerWithTopic(topic string, config registry.TopicConfig) {
	s.t.Helper()
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "Cluster", Name: "d", Addr: "10.0.0.4:10911",
		Timeout: time.Hour,
	}}
	reg.Topics.Add("TBW102", queues(4, 4, 7))
	reg.Topics.Add(topic, config)
	if _, err := s.Register(reg, nil, registry.Cause{}); err != nil {
		s.t.Fatal(err)
	}
}

func queues(read, write, perm int32) registry.TopicConfig {
	return registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: read, WriteQueues: write, Perm: perm}}
}

func TestWhichQueueCountsAreAFinding(t *testing.T) {
	for name, c := range map[string]struct {
		topic     string
		config    registry.TopicConfig
		isFinding bool
	}{
		"more write queues":               {topic: "T", config: queues(8, 16, 6), isFinding: true},
		"no read queue on one broker":     {topic: "OnlyC", config: queues(0, 4, 6), isFinding: true},
		"shrinking in the right order":    {topic: "T", config: queues(16, 8, 6)},
		"read-only":                       {topic: "T", config: queues(8, 16, 4)},
		"write-only by its permission":    {topic: "T", config: queues(8, 16, 2)},
		"write-only by its read queues":   {topic: "T", config: queues(0, 16, 6)},
		"a system topic":                  {topic: "RMQ_SYS_TRACE_TOPIC", config: queues(1, 2, 6)},
		"the topic named after a cluster": {topic: "Cluster", config: queues(1, 2, 7)},
	} {
		t.Run(name, func(t *testing.T) {
			withFakeClock(t, func(s *fixture) {
				s.registerWithTopic(c.topic, c.config)
				got := s.w.Now(lang.English).Incidents
				if isFinding := len(got) > 0 && got[0].Kind == kindUnreadableQueues; isFinding != c.isFinding {
					s.t.Errorf("the incidents are %+v; want unreadable queues: %t", got, c.isFinding)
				}
			})
		})
	}
}

func TestUnreadableQueuesOnANode(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.registerWithTopic("Secret", queues(8, 16, 6))
		wantText(s.t, s.want(6, 6, 6, "unreadable-queues warn 0 d"),
			"Consumers cannot read some queues of 1 topic on d\n", "docs/console.md#change-a-group-or-a-queue")
		wantHidden(s.t, s.w.Current().Render(Viewer{}), "Secret")

		time.Sleep(10 * time.Second)
		synctest.Wait()
		then := time.Now()
		time.Sleep(time.Second)
		s.registerWithTopic("Secret", queues(16, 16, 6))
		s.want(6, 6, 6)
		past := s.w.OverviewAt(s.w.Current(), then, Viewer{})
		wantText(s.t, past, "Raise the read queues")
		wantHidden(s.t, past, "Secret")
	})
}

func TestUnreadableQueuesAndTheirGroupAreOneProblem(t *testing.T) {
	inConsole(t, func() NameServerReports { return NameServerReports{} }, func(s *fixture) {
		s.registerWithTopic("T", queues(8, 16, 6))
		cause := &api.GroupCause{
			Code: kindUnreadableQueues, BrokerName: "d", What: lang.Say("Messages wait"),
			Help: lang.Say("Raise them."),
		}
		a := s.withTraffic(Traffic{ConsumerGroups: []api.ConsumerGroup{{Group: "g", Attention: "stuck-queues", Lag: 9, Cause: cause}}}, true)
		wantText(s.t, a, "some queues of 1 topic on d\nAs a result, messages wait for 1 group.\n",
			"“fingerpost topics put T --broker d --queues 16”")
	})
}
