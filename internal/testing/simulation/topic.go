package simulation

import (
	"slices"

	"fingerpost/remoting/wire"
)

// The topics.
const (
	orders = iota // on all groups
	jobs          // begins on the first two groups; operators create, move and delete it
	topicCount
)

var topicLabels = [topicCount]string{"Orders", "Jobs"}

// topicKind is what the topic Jobs is: one of the constants, or else its message type.
type topicKind string

const (
	untyped       topicKind = ""
	orderFlag     topicKind = "order=true"
	orderConfig   topicKind = "order configuration" // in the key-value table of each node
	templateTopic topicKind = "TBW102"
	replyTopic    topicKind = clusterName + "_REPLY_TOPIC"
)

var (
	steeredKinds = []topicKind{untyped, "NORMAL", "DELAY", "TRANSACTION", "UNSPECIFIED"}
	orderedKinds = []topicKind{orderFlag, orderConfig, "FIFO", "LITE"}
	// sparedKinds declare no order, but are not known to be safe to steer.
	sparedKinds = []topicKind{templateTopic, replyTopic, "MIXED", "FUTURE"}
)

func (c cluster) kindOf(topic int) topicKind {
	if topic == jobs {
		return c.jobs
	}
	return untyped
}

func (c cluster) isSteered(topic int) bool { return slices.Contains(steeredKinds, c.kindOf(topic)) }

func (c cluster) isOrdered(topic int) bool { return slices.Contains(orderedKinds, c.kindOf(topic)) }

func (c cluster) topicName(topic int) string {
	if kind := c.kindOf(topic); kind == templateTopic || kind == replyTopic {
		return string(kind)
	}
	return topicLabels[topic]
}

func (c cluster) topicConfig(topic int) wire.TopicConfig {
	config := plainTopic(c.topicName(topic))
	switch kind := c.kindOf(topic); kind {
	case untyped, orderConfig, templateTopic, replyTopic:
	case orderFlag:
		config.Order = true
	default:
		config.Attributes = []wire.Field{{Name: "message.type", Value: string(kind)}}
	}
	return config
}

func plainTopic(name string) wire.TopicConfig {
	return wire.TopicConfig{Name: name, ReadQueues: queuesPerGroup, WriteQueues: queuesPerGroup, Perm: wire.DefaultPerm}
}
