package overview

import (
	"fmt"
	"maps"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/topicname"
	"fingerpost/registry"
)

// HasUnreadableQueues reports whether an application's topic has write queues on a broker beyond its read queues.
// Producers choose among the former and consumers divide the latter, so some messages are never consumed.
func HasUnreadableQueues(s *registry.Snapshot, t *registry.Topic, q registry.QueueData) bool {
	if q.WriteQueues <= q.ReadQueues || q.Perm&registry.PermRead == 0 || WriteOnly(t) {
		return false
	}
	g := s.Group(q.Broker)
	return takesWrites(s, t.Name, q) && !g.Members[0].Service && topicname.IsNormal(t.Name, g.Name, g.Cluster)
}

// findUnreadableQueues returns one finding for all such topics. It takes none of them down, and the route does not
// tell whether anybody sends to them.
func (f *facts) findUnreadableQueues() []finding {
	var names firstNames
	topics, brokers := 0, make(map[string]bool)
	for _, a := range f.stats.alike {
		isAffected := false
		for _, q := range a.Queues() {
			if HasUnreadableQueues(f.Snapshot, a.Topic, q) {
				isAffected, brokers[q.Broker] = true, true
			}
		}
		if isAffected {
			topics += a.n
			names.add(a.names...)
		}
	}
	if topics == 0 {
		return nil
	}
	x := api.Incident{
		ID: unreadableQueues, Level: warn, Kind: unreadableQueues, BrokerNames: slices.Sorted(maps.Keys(brokers)), TopicNames: names,
		Effect: lang.Say("There are more write queues than read queues. Messages in the extra queues are stored, but not consumed."),
		Help:   f.raiseReadQueues(f.Snapshot.Topic(names[0])),
	}
	x.What = lang.Say("Consumers cannot read some queues of {topics} on {broker}", "topics", topics, "broker", all(x.BrokerNames))
	return []finding{{Incident: x}}
}

// raiseReadQueues returns the advice. A console adds its command for the topic's first broker that needs it and has a master.
func (f *facts) raiseReadQueues(t *registry.Topic) api.Sentence {
	if !f.isMirror {
		return raiseReadQueuesAnywhere()
	}
	for _, q := range t.Queues() {
		master := f.Group(q.Broker).Addr(0)
		if master == "" || !HasUnreadableQueues(f.Snapshot, t, q) {
			continue
		}
		command := fmt.Sprintf("fingerpost topics put %s --broker %s --queues %d", convert.ShellWord(t.Name), convert.ShellWord(q.Broker), q.WriteQueues)
		return lang.Say("Raise the read queues to the number of write queues. For {topic} on {broker}, run “{command}”.",
			"topic", t.Name, "broker", q.Broker, "command", command)
	}
	return raiseReadQueuesAnywhere()
}

func raiseReadQueuesAnywhere() api.Sentence {
	return lang.Say("Raise the read queues to the number of write queues. See docs/console.md#change-a-group-or-a-queue.")
}

// linkToUnreadableQueues makes that finding the cause of the groups whose messages wait in those queues.
func (f *facts) linkToUnreadableQueues(found []finding) {
	at := slices.IndexFunc(found, func(x finding) bool { return x.Kind == unreadableQueues })
	if at < 0 || f.traffic == nil {
		return
	}
	waiting := make(map[string]bool)
	for i := range f.traffic.Groups {
		g := &f.traffic.Groups[i]
		waiting[g.Group] = g.Cause != nil && g.Cause.Code == unreadableQueues && slices.Contains(found[at].BrokerNames, g.Cause.BrokerName)
	}
	for i := range found {
		if x := &found[i]; len(x.Groups) == 1 && waiting[x.Groups[0]] {
			x.causeID = unreadableQueues
		}
	}
}
