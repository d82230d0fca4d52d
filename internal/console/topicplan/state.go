package topicplan

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Request is a change of a topic.
type Request struct {
	Topic string
	// Delete deletes the topic. Otherwise it gets the Settings.
	Delete   bool
	Settings api.TopicSettings
	// Cluster limits a deletion to the brokers of one cluster; "" means all.
	Cluster string
	// CreateOnly rejects the request if any broker has the topic.
	CreateOnly bool
	// Force overrides findings with the severity [Risk].
	Force  bool
	DryRun bool
	// Cause is who asks, for the history.
	Cause registry.Cause
	// Language is that of the findings.
	Language lang.Language
	// Offline are the members that left the routes. OfflineHolders names the brokers that left with
	// the topic.
	Offline        []registry.MemberInfo
	OfflineHolders []string
}

// Selects reports whether the request names a broker or its cluster.
func (r *Request) Selects(b *Broker) bool {
	if len(r.Settings.BrokerNames) > 0 {
		return slices.Contains(r.Settings.BrokerNames, b.Name)
	}
	return slices.Contains(r.Settings.ClusterNames, b.Cluster)
}

// HidesQueues reports whether consumers lose access to queues of a broker with this configuration.
func (r *Request) HidesQueues(before brokers.TopicConfig) bool {
	return r.Delete || firstHidden(before, withSettings(before, r.Settings)) < before.Queues()
}

// NeedsQueues reports whether a plan needs [Broker.Queues] and [Broker.Subscribers] of a broker with
// this configuration.
func (r *Request) NeedsQueues(before brokers.TopicConfig, servers []*Server) bool {
	hasOrder := slices.ContainsFunc(servers, func(s *Server) bool { return s.Order != "" })
	return r.HidesQueues(before) || hasOrder || MessageType(before) == fifoType
}

// State is what brokers and name servers hold of a topic.
type State struct {
	Brokers []*Broker // sorted by name
	Servers []*Server
	// System is whether brokers reserve the name of the topic for themselves.
	System bool
}

// Broker is the state of a topic on one master.
type Broker struct {
	Name, Cluster, Addr string
	// Listed is whether a route lists the topic on this broker, or did until it went offline.
	Listed bool
	// Offline is whether the whole broker set has left the routes.
	Offline bool
	// HasSlave is whether the master has a slave, which may be offline.
	HasSlave bool
	// Wiped is whether name servers withhold a write permission that the broker itself grants.
	Wiped bool
	// RefusesWrites is whether producers cannot write to the broker for any reason, whatever the topic's permission.
	RefusesWrites bool
	// Err is why the fields below are unknown.
	Err error

	brokers.TopicState
	// Queues has the offsets of all read and write queues.
	Queues []brokers.QueueEnds
	// Subscribers are the consumer groups of the topic, including those without consumer offsets.
	Subscribers []string
	// MoreSubscribers is whether Subscribers may lack online groups.
	MoreSubscribers bool
	// RetryTopics are deleted along with the topic.
	RetryTopics []brokers.RetryTopic
	// Admission is read only if [Opened] returns any broker.
	Admission Admission
}

// holds reports whether the broker has the topic, as far as is known.
func (b *Broker) holds() bool { return b.Config != nil || (b.Err != nil && b.Listed) }

// groups returns the consumer groups of the topic, with or without consumer offsets, sorted by name.
func (b *Broker) groups() []brokers.GroupPositions { return withGroups(b.Offsets, b.Subscribers) }

// withGroups adds the named groups that have no offsets, and sorts all by name.
func withGroups(offsets []brokers.GroupPositions, names []string) []brokers.GroupPositions {
	isListed := make(map[string]bool, len(offsets))
	for _, g := range offsets {
		isListed[g.Group] = true
	}

	groups := slices.Clone(offsets)
	for _, name := range names {
		if !isListed[name] {
			isListed[name] = true
			groups = append(groups, brokers.GroupPositions{Group: name})
		}
	}
	slices.SortFunc(groups, func(x, y brokers.GroupPositions) int { return strings.Compare(x.Group, y.Group) })
	return groups
}

// groupNames returns the consumer groups that any of the brokers knows for the topic, sorted.
func groupNames(all ...*Broker) []string {
	var names []string
	for _, b := range all {
		for _, g := range b.groups() {
			names = append(names, g.Group)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (b *Broker) before5() bool { return b.Version < wire.V5_0_0 }

// Server is the state of a topic on one name server.
type Server struct {
	Addr string
	// Err is why the fields below are unknown.
	Err error
	// Brokers are all that the server lists, at their registered addresses.
	Brokers []wire.BrokerData
	// Queues are those of the route.
	Queues []wire.QueueData
	// Order is the topic's entry in ORDER_TOPIC_CONFIG, if HasOrder.
	Order    string
	HasOrder bool
}

// where returns the brokers that match.
func (s State) where(matches func(*Broker) bool) []*Broker {
	return slices.DeleteFunc(slices.Clone(s.Brokers), func(b *Broker) bool { return !matches(b) })
}
