package consolehttp

import (
	"fmt"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/texttable"
)

// mqadmin writes the commands for what the console does not do. The dashboard offers the same ones in
// static/ui/groupcommands.js.
type mqadmin struct {
	table       *texttable.Table
	nameServers string
	brokers     []api.BrokerTraffic
}

// noteCommands adds the commands that help with a group's trouble.
func (m mqadmin) noteCommands(g *api.ConsumerGroupDetail) {
	if topic, queue, ok := worstStuckQueue(g); ok {
		m.noteStuckQueue(g.Group, topic, queue)
	}
	retries := g.Retrying > 0 || g.RetriesPerSecond != nil && *g.RetriesPerSecond > 0
	if len(g.Consumers) > 0 && (g.Attention != "" || retries) {
		notef(m.table, "to see which client fails or hangs, compare the status of each:")
		for _, client := range g.Consumers {
			m.note("consumerStatus", "-g", g.Group, "-i", client.ClientID)
		}
	}
	if g.DeadLetters > 0 {
		notef(m.table, "to find a dead letter by its key:")
		m.note("queryMsgByKey", "-t", convert.DLQPrefix+g.Group, "-k", "KEY")
	}
}

func (m mqadmin) noteStuckQueue(group string, topic api.ConsumedTopic, q api.ConsumedQueue) {
	first := q.End - q.Lag
	notef(m.table, "to see the first message that waits in a stuck queue:")
	m.note("queryMsgByOffset", "-t", topic.Topic, "-b", q.BrokerName, "-i", q.QueueID, "-o", first)

	at := slices.IndexFunc(m.brokers, func(b api.BrokerTraffic) bool { return b.BrokerName == q.BrokerName })
	if at >= 0 && canSkipOne(m.brokers[at]) {
		notef(m.table, "to skip only that message, which the group then never consumes:")
		m.note("resetOffsetByTime", "-g", group, "-t", topic.Topic, "-s", "now", "-b", m.brokers[at].BrokerAddr, "-q", q.QueueID, "-o", first+1)
		notef(m.table, "  do not run it if the broker has useServerSideResetOffset=false: it would rewind all of the topic's queues there")
	}
	notef(m.table, "to skip the entire backlog of %s in all queues, which loses %s and any that arrive until then:",
		topic.Topic, counted(topic.Lag, "message", "messages"))
	m.note("resetOffsetByTime", "-g", group, "-t", topic.Topic, "-s", "now")
}

// note adds one command.
func (m mqadmin) note(command string, args ...any) {
	words := []string{"sh bin/mqadmin", command, "-n", convert.ShellWord(m.nameServers)}
	for _, arg := range args {
		words = append(words, convert.ShellWord(fmt.Sprint(arg)))
	}
	notef(m.table, "  %s", strings.Join(words, " "))
}

// worstStuckQueue returns the stuck queue with the largest lag.
func worstStuckQueue(g *api.ConsumerGroupDetail) (topic api.ConsumedTopic, queue api.ConsumedQueue, ok bool) {
	if g.Attention != "stuck" && g.Attention != "stuck-queues" {
		return topic, queue, false
	}
	for _, t := range g.Topics {
		for _, q := range t.Queues {
			if q.Stuck && q.Lag > queue.Lag {
				topic, queue, ok = t, q, true
			}
		}
	}
	return topic, queue, ok
}

// canSkipOne reports whether a master resets the offset of a single queue, as it does by default from
// 5.2.0 on. An older broker ignores the queue and the offset, and rewinds the group to the oldest messages.
func canSkipOne(b api.BrokerTraffic) bool {
	var major, minor int
	if _, err := fmt.Sscanf(b.Version, "%d.%d", &major, &minor); err != nil || b.Issue != nil {
		return false
	}
	return major > 5 || major == 5 && minor >= 2
}
