package overview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/orderconf"
	"fingerpost/registry"
)

// impact is what clients cannot do with a topic.
type impact uint8

const (
	unwritable impact = iota
	// unwritableByOrderConf means that an order configuration sends producers to queues that accept no writes.
	unwritableByOrderConf
	// routedToSuspended means that the topic is unwritable because its route sends some producers to a suspended master.
	routedToSuspended
	unreadable
	// unusable is neither writable nor readable.
	unusable
	// atRisk means that the topic is writable only until a master with late heartbeats expires.
	atRisk
)

// outage is a group of topics on which the same blockers have the same impact. A blocker is a broker together with
// its problem, such as a missing master.
type outage struct {
	blockers   []blocker
	impact     impact
	topicCount int
	topicNames nameSample
	// sufficientBlockers is set only for ordered topics, where any one of these blockers alone makes the topic unwritable.
	sufficientBlockers []blocker
}

// availability records which topics clients cannot use, and why.
type availability struct {
	outages map[string]*outage // keyed by impact and blockers
	// reach has the topic counts by cluster name, and the total under "". It includes the topics of offline brokers.
	reach map[string]*api.Reach
}

func (avail *availability) add(blockers []blocker, effect impact, topicCount int, names ...string) {
	o := &outage{blockers: blockers, impact: effect}
	if effect == unwritableByOrderConf || effect == routedToSuspended {
		o.sufficientBlockers = blockers
	}
	avail.addToOutage(o, topicCount, names...)
}

// addToOutage adds topics to the known outage that equals o. If there is none, it stores o first.
func (avail *availability) addToOutage(o *outage, topicCount int, names ...string) {
	key := fmt.Sprint(o.impact, o.blockers, o.sufficientBlockers)
	if avail.outages[key] == nil {
		avail.outages[key] = o
	}
	avail.outages[key].topicCount += topicCount
	avail.outages[key].topicNames.add(names...)
}

// adjustReach applies change to the topic counts of each distinct cluster, and to the total.
func (avail *availability) adjustReach(clusters []string, change func(*api.Reach)) {
	for _, cluster := range slices.Compact(slices.Sorted(slices.Values(append(clusters, "")))) {
		avail.reach[cluster] = cmp.Or(avail.reach[cluster], new(api.Reach))
		change(avail.reach[cluster])
	}
}

func (avail *availability) reachOf(cluster string) api.Reach {
	return *cmp.Or(avail.reach[cluster], new(api.Reach))
}

// assessAvailability checks the registered topics and the topics that brokers have lost. The result is empty while this
// server relays a peer's routes, because the local registry then does not show what clients get.
func (f *diagnosisFacts) assessAvailability() *availability {
	avail := &availability{outages: make(map[string]*outage), reach: make(map[string]*api.Reach)}
	if f.routeSourcePeer != "" {
		return avail
	}
	avail.reach[""] = new(f.stats.total)
	for cluster, r := range f.stats.clusters {
		avail.reach[cluster] = new(*r)
	}
	lostPerClass := make(map[*topicClass]int)
	for topic, brokers := range f.lostTopics {
		lostPerClass[f.addLostTopic(avail, topic, brokers)]++
	}
	for topic, brokers := range f.missingTopics {
		if f.lostTopics[topic] == nil {
			f.addMissingTopic(avail, topic, brokers)
		}
	}
	for _, class := range f.stats.classes {
		if rest := class.topicCount - lostPerClass[class]; rest > 0 {
			f.addRegisteredTopics(avail, class, rest)
		}
	}
	return avail
}

// addLostTopic adds a topic whose brokers went offline. If the topic is also counted in a class of registered
// topics, it returns that class, so that the caller does not add the topic again. It returns nil if the topic has no
// class, or is left to be reported with its class.
func (f *diagnosisFacts) addLostTopic(avail *availability, topic string, brokers []string) *topicClass {
	t := f.Snapshot.Topic(topic)
	if t == nil {
		sufficient := f.noMasterBlockers(f.brokersInOrderConf(topic, brokers))
		avail.addToOutage(&outage{blockers: f.noMasterBlockers(brokers), impact: unusable, sufficientBlockers: sufficient}, 1, topic)
		avail.adjustReach(f.clustersOf(brokers), func(r *api.Reach) { r.Topics++ })
		return nil
	}
	class := f.stats.classOf(f.View, t)
	switch {
	case class == nil:
	case len(class.blockers) == 0: // read-only on the remaining brokers, but it was writable on the offline ones
		avail.add(f.noMasterBlockers(brokers), unwritable, 1, topic)
		avail.adjustReach(f.TopicClusters(t), func(r *api.Reach) { r.ReadOnly-- })
	case class.hasOrderConf, isRoutedToSuspended(f.View, t): // the class's blockers already name the brokers that matter
		return nil
	default:
		avail.add(slices.Concat(class.blockers, f.noMasterBlockers(brokers)), unwritable, 1, topic)
	}
	return class
}

// brokersInOrderConf filters brokers down to those to which the topic's order configuration sends producers.
func (f *diagnosisFacts) brokersInOrderConf(topic string, brokers []string) (listed []string) {
	order, hasOrder := f.KV(registry.OrderNamespace, topic)
	if !hasOrder || !f.Snapshot.Rules().OrderMessageEnable {
		return nil
	}
	for _, entry := range orderconf.Parse(order.Value) {
		if entry.Queues > 0 && slices.Contains(brokers, entry.Broker) {
			listed = append(listed, entry.Broker)
		}
	}
	return listed
}

// addMissingTopic adds a topic that brokers no longer had when they came back online. It skips a topic that is already
// unwritable for another reason.
func (f *diagnosisFacts) addMissingTopic(avail *availability, topic string, brokers []string) {
	var blockers []blocker
	for _, broker := range brokers {
		blockers = append(blockers, blocker{broker: broker, kind: kindMissingTopics})
	}
	switch t := f.Snapshot.Topic(topic); {
	case t == nil:
		avail.add(blockers, unusable, 1, topic)
		avail.adjustReach(f.clustersOf(brokers), func(r *api.Reach) { r.Topics++ })
	case f.Writable(t): // the topic only looks writable, because a slave has kept the old route alive
		avail.adjustReach(f.TopicClusters(t), func(r *api.Reach) { r.Writable-- })
		othersHaveIt := slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool { return !slices.Contains(brokers, q.Broker) })
		if othersHaveIt || !f.Readable(t) {
			avail.add(blockers, unwritable, 1, topic)
			return
		}
		avail.add(blockers, unusable, 1, topic)
		avail.adjustReach(f.TopicClusters(t), func(r *api.Reach) { r.Readable-- })
	case len(f.stats.blockersOf(f.View, t)) == 0: // read-only on the brokers that still have the topic
		avail.add(blockers, unwritable, 1, topic)
		avail.adjustReach(f.TopicClusters(t), func(r *api.Reach) { r.ReadOnly-- })
	}
}

// addRegisteredTopics adds the given number of topics of a class if clients cannot use them, or soon cannot.
func (f *diagnosisFacts) addRegisteredTopics(avail *availability, class *topicClass, topicCount int) {
	blockers, effect := slices.Clone(class.blockers), unwritable
	switch {
	case class.hasOrderConf && len(blockers) > 0:
		effect = unwritableByOrderConf
		for i, b := range blockers {
			if s := f.brokerSetNamed(b.broker); !s.hasMaster() && len(s.offline) > 0 { // report the offline master, not the configuration
				blockers[i].kind = kindNoMaster
			}
		}
	case isRoutedToSuspended(f.View, class.Topic):
		effect = routedToSuspended
	case len(blockers) > 0:
	case !f.Readable(class.Topic) && !IsWriteOnly(class.Topic):
		effect = unreadable
		for _, q := range class.Queues() {
			if q.ReadableQueues() > 0 {
				blockers = append(blockers, blocker{broker: q.Broker, kind: kindSuspended})
			}
		}
	case class.writable:
		blockers, effect = f.lateMasterBlockers(class), atRisk
	}
	if len(blockers) > 0 {
		avail.add(blockers, effect, topicCount, class.names...)
	}
}

// lateMasterBlockers returns the masters with late heartbeats whose expiry would make the class unwritable, or nil.
func (f *diagnosisFacts) lateMasterBlockers(class *topicClass) (late []blocker) {
	for _, q := range class.Queues() {
		switch {
		case f.WritableQueues(class.Topic, q) == 0:
		case f.hasLateHeartbeat(f.Snapshot.Member(q.Broker, 0)):
			late = append(late, blocker{broker: q.Broker, kind: kindLateHeartbeat})
		case !class.hasOrderConf: // one healthy master is enough, whereas an order configuration needs all
			return nil
		}
	}
	return late
}

func (f *diagnosisFacts) noMasterBlockers(brokers []string) (blockers []blocker) {
	for _, broker := range brokers {
		blockers = append(blockers, blocker{broker: broker, kind: kindNoMaster})
	}
	return blockers
}

func (f *diagnosisFacts) clustersOf(brokers []string) (clusters []string) {
	for _, broker := range brokers {
		clusters = append(clusters, f.brokerSetNamed(broker).cluster)
	}
	return clusters
}

// outagesByBlocker returns the outages that each blocker contributes to.
func (avail *availability) outagesByBlocker() map[blocker][]*outage {
	out := make(map[blocker][]*outage)
	for _, key := range slices.Sorted(maps.Keys(avail.outages)) {
		for _, b := range avail.outages[key].blockers {
			if o := avail.outages[key]; !slices.Contains(out[b], o) {
				out[b] = append(out[b], o)
			}
		}
	}
	return out
}

// unwritableSince returns when the first topic became unwritable, or nil, and whether other topics did so later.
// findingStarts has the start time of each finding, by ID.
func (f *diagnosisFacts) unwritableSince(avail *availability, findingStarts map[string]time.Time) (since *api.Time, hasLaterOutages bool) {
	var first time.Time
	for _, o := range avail.outages {
		if o.impact == unreadable || o.impact == atRisk {
			continue
		}
		began := f.outageStart(o, findingStarts)
		hasLaterOutages = hasLaterOutages || !first.IsZero() && !began.Equal(first)
		if first.IsZero() || began.Before(first) {
			first = began
		}
	}
	return api.TimeOf(first), hasLaterOutages
}

// outageStart returns when an outage began: when the first of its sufficientBlockers appeared. An outage without
// sufficientBlockers needs all its blockers, so it began when the last blocker appeared.
func (f *diagnosisFacts) outageStart(o *outage, findingStarts map[string]time.Time) time.Time {
	var times []time.Time
	for _, b := range o.sufficientBlockers {
		// Either time can be too early, so take the later. The broker set's time may date from a write permission wipe, and the
		// finding's from a late heartbeat. Neither event makes an ordered topic unwritable.
		began := cmp.Or(findingStarts[b.findingID()], f.brokerSetNamed(b.broker).unwritableSince, f.Now)
		if since := f.brokerSetNamed(b.broker).unwritableSince; b.findingID() == masterFindingID(b.broker) && since.After(began) {
			began = since
		}
		times = append(times, began)
	}
	if len(times) > 0 {
		return slices.MinFunc(times, time.Time.Compare)
	}
	var last time.Time
	for _, b := range o.blockers {
		if began := cmp.Or(f.brokerSetNamed(b.broker).unwritableSince, findingStarts[b.findingID()], f.Now); began.After(last) {
			last = began
		}
	}
	return last
}
