package topicplan

import (
	"cmp"
	"maps"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/registry"
)

const (
	typeAttribute = "message.type"
	normalType    = "NORMAL"
	fifoType      = "FIFO"
	liteType      = "LITE"
	priorityType  = "PRIORITY"
	defaultQueues = 8
)

// MessageType returns the message type of a topic. Brokers treat one without a type as NORMAL.
func MessageType(c brokers.TopicConfig) string {
	return cmp.Or(c.Attributes[typeAttribute], normalType)
}

// Equal reports whether two configurations have the same effect. It ignores the order flag, which
// brokers overwrite from ORDER_TOPIC_CONFIG when they register.
func Equal(a, b brokers.TopicConfig) bool {
	return sameQueues(a, b) && a.Perm == b.Perm && a.SysFlag == b.SysFlag &&
		maps.Equal(effectiveAttributes(a), effectiveAttributes(b))
}

func sameQueues(a, b brokers.TopicConfig) bool {
	return a.ReadQueues == b.ReadQueues && a.WriteQueues == b.WriteQueues
}

func writable(c brokers.TopicConfig) bool { return c.Perm&registry.PermWrite != 0 }

func readable(c brokers.TopicConfig) bool { return c.Perm&registry.PermRead != 0 }

// openQueues returns the number of queues that producers choose from; c is nil without the topic.
func openQueues(c *brokers.TopicConfig) int32 {
	if c == nil || !writable(*c) {
		return 0
	}
	return c.WriteQueues
}

// expectsPending reports whether a topic is meant for delayed messages or transactions. Only proxies
// enforce the type, so other topics can have them too.
func expectsPending(c brokers.TopicConfig) bool {
	return slices.Contains([]string{"DELAY", "TRANSACTION", "MIXED"}, MessageType(c))
}

// effectiveAttributes returns the attributes without the default message type.
func effectiveAttributes(c brokers.TopicConfig) map[string]string {
	attributes := maps.Clone(c.Attributes)
	if MessageType(c) == normalType {
		delete(attributes, typeAttribute)
	}
	return attributes
}

// withSettings returns a configuration in which only the named settings are replaced.
func withSettings(c brokers.TopicConfig, s api.TopicSettings) brokers.TopicConfig {
	if s.ReadQueueNums != nil {
		c.ReadQueues = *s.ReadQueueNums
	}
	if s.WriteQueueNums != nil {
		c.WriteQueues = *s.WriteQueueNums
	}
	if s.Perm != nil {
		c.Perm = c.Perm&^registry.PermReadWrite | *s.Perm // keeps the inherit and priority bits
	}
	if s.MessageType != "" && s.MessageType != MessageType(c) {
		attributes := make(map[string]string)
		maps.Copy(attributes, c.Attributes)
		attributes[typeAttribute] = s.MessageType
		c.Attributes = attributes
	}
	return c
}

// firstHidden returns the first queue whose messages a change takes from consumers. It is at least
// before.Queues() if there is none.
func firstHidden(before, after brokers.TopicConfig) int32 {
	if readable(before) && !readable(after) {
		return 0
	}
	return after.Queues()
}

// Update returns what to send to the broker. It leaves out the attributes that the broker already
// has, because some cannot be set twice.
func (s Step) Update() brokers.TopicConfig {
	update := *s.After
	if before := s.Broker.Config; before != nil {
		update.Attributes = maps.Clone(update.Attributes)
		maps.DeleteFunc(update.Attributes, func(name, value string) bool { return before.Attributes[name] == value })
	}
	return update
}
