package web

import (
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/registry"
)

// Values of the field "op" in the messages that the server sends over the websocket.
const (
	opHello    = "hello"
	opSnapshot = "snapshot"
	opChanges  = "changes"
	opBookmark = "bookmark"
	opReset    = "reset"
	opAck      = "ack"
	opPong     = "pong"
	opError    = "error"
)

// A snapshot is sent in several messages, called parts. These limits keep a part at about 100 KB.
const maxTopicsPerPart, maxMembersPerPart = 1000, 150

// snapshotFrames yields the encoded parts of a snapshot: first the brokers, then the topics. A part
// is built only when the caller asks for it, so each socket holds just one in memory.
func snapshotFrames(v *convert.View, f *convert.Filter) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		part := &api.FeedSnapshot{First: true, TopicsHidden: f.HideTopics}
		yieldPart := func() bool {
			frame := mustJSON(api.FeedMessage{Op: opSnapshot, Revision: v.CurrentRevision(), FeedSnapshot: part})
			part = &api.FeedSnapshot{}
			return yield(frame)
		}
		for _, g := range v.Groups() {
			if len(part.Members) >= maxMembersPerPart && !yieldPart() {
				return
			}
			addBrokerSet(v, f, g, part)
		}
		if part.Outline = topicOutlineOf(v, f); part.Outline != nil && !yieldPart() {
			return
		}
		// Topics with equal queue data share one slice, called a layout. Each layout is sent once, and topics refer to
		// it by index.
		layoutIndexes := make(map[*registry.QueueData]int)
		for t := range f.MatchingTopics(v.Snapshot) {
			queues := t.Queues()
			layoutIndex, sent := layoutIndexes[&queues[0]]
			if !sent {
				layoutIndex = len(layoutIndexes)
				layoutIndexes[&queues[0]] = layoutIndex
				part.Layouts = append(part.Layouts, convert.Queues(f.MatchingQueues(v.Snapshot, queues)))
			}
			part.Topics = append(part.Topics, api.FeedTopic{
				Topic: t.Name, Layout: layoutIndex, UpdatedAt: api.TimeOf(time.UnixMilli(t.ChangedMillis)), FeedTopicFacts: topicPropertiesOf(v, t),
			})
			if len(part.Topics) == maxTopicsPerPart && !yieldPart() {
				return
			}
		}
		part.Last = true
		yieldPart()
	}
}

// addBrokerSet adds to part the members (master and slaves) of a broker set that match the filter.
// If the set's write permission is wiped, it also adds an entry to part.WritePerms, unless the
// filter excludes that entry.
func addBrokerSet(v *convert.View, f *convert.Filter, g *registry.Group, part *api.FeedSnapshot) {
	if f.WantsMembers() {
		for _, m := range f.MatchingMembers(v.Snapshot, g) {
			part.Members = append(part.Members, v.Member(g, m))
		}
	}
	if wipe := v.Wiped(g.Name); wipe != nil && f.MatchesWritePerm(g) {
		part.WritePerms = append(part.WritePerms, api.FeedWritePerm{
			BrokerName: g.Name, Since: api.TimeOf(wipe.At), Actor: wipe.Cause.Actor, TopicCount: wipe.Topics,
		})
	}
}

// defaultMessageType is never sent. Clients assume it when a topic has no message type.
const defaultMessageType = "NORMAL"

// topicPropertiesOf returns a topic's message type, and whether the topic is ordered or has a static topic mapping.
func topicPropertiesOf(v *convert.View, t *registry.Topic) api.FeedTopicFacts {
	out := api.FeedTopicFacts{Mapping: t.Mappings() != nil}
	if messageType := v.MessageType(t); messageType != defaultMessageType {
		out.MessageType = messageType
	}
	out.Order = slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		c, ok := v.Registered(q.Broker, t.Name)
		return ok && c.Order
	})
	return out
}

// topicOutlineOf returns the topic counts that a client can show before all topics have arrived. It
// counts the matching topics in total and per broker. For each broker, it also counts the topics
// that no broker accepts writes for. It returns nil if fewer than maxTopicsPerPart topics match,
// because they then arrive together.
func topicOutlineOf(v *convert.View, f *convert.Filter) *api.FeedOutline {
	out := new(api.FeedOutline)
	topicCountByBroker, unwritableCountByBroker := make(map[string]int), make(map[string]int)
	isWritable := func(q registry.QueueData) bool { return q.Perm&registry.PermWrite != 0 }
	// Topics with equal queue data share one slice, called a layout. Each layout is examined only once.
	layouts, topicCountByLayout := [][]registry.QueueData{}, make(map[*registry.QueueData]int)
	for t := range f.MatchingTopics(v.Snapshot) {
		queues := t.Queues()
		if topicCountByLayout[&queues[0]] == 0 {
			layouts = append(layouts, queues)
		}
		topicCountByLayout[&queues[0]]++
		out.Topics++
	}
	if out.Topics < maxTopicsPerPart {
		return nil
	}
	for _, queues := range layouts {
		topicCount, writable := topicCountByLayout[&queues[0]], slices.ContainsFunc(queues, isWritable)
		for _, q := range f.MatchingQueues(v.Snapshot, queues) {
			topicCountByBroker[q.Broker] += topicCount
			if !writable {
				unwritableCountByBroker[q.Broker] += topicCount
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(topicCountByBroker)) {
		out.Brokers = append(out.Brokers, api.FeedBrokerOutline{
			BrokerName: name, TopicCount: topicCountByBroker[name], Unwritable: unwritableCountByBroker[name],
		})
	}
	return out
}

// changesFrame encodes the changes that match the filter, with the current state of the affected brokers and topics. It
// returns nil if no change matches.
func changesFrame(v *convert.View, f *convert.Filter, batch []*registry.Change) []byte {
	part := new(api.FeedChanges)
	for _, c := range batch {
		if changeSet, ok := headline.ChangeSet(v, c, f, convert.StreamLimit); ok {
			part.Items = append(part.Items, changeSet)
		}
	}
	if len(part.Items) == 0 {
		return nil
	}
	addCurrentState(v, f, part)
	lastRevision := part.Items[len(part.Items)-1].Revision
	return mustJSON(api.FeedMessage{Op: opChanges, Revision: lastRevision, Time: api.TimeOf(v.Now), FeedChanges: part})
}

// addCurrentState adds to part the current members of each changed broker set, and the properties
// of each changed topic. A broker set counts as changed when its master or a slave changes. For a
// client without a filter, a change of the set's topic count or write permission counts too.
func addCurrentState(v *convert.View, f *convert.Filter, part *api.FeedChanges) {
	changedBrokers, changedTopics := make(map[string]bool), make(map[string]bool)
	for _, changeSet := range part.Items {
		for _, c := range changeSet.Changes {
			switch c.Kind {
			case api.KindMember:
				changedBrokers[c.BrokerName] = true
			case api.KindWritePerm:
				if f.IsEmpty() {
					changedBrokers[c.BrokerName] = true
				}
			case api.KindTopic:
				changedTopics[c.Topic] = true
				affectsTopicCount := c.Op != registry.OpChanged.String()
				if f.IsEmpty() && affectsTopicCount {
					changedBrokers[c.BrokerName] = true
				}
				// A client that filters by topic knows only the broker sets that have those topics. Send
				// this set, because it may just have become one of them.
				if len(f.Topics) > 0 && c.Op == registry.OpCreated.String() {
					changedBrokers[c.BrokerName] = true
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(changedBrokers)) {
		brokerSet := api.FeedGroup{BrokerName: name, Members: []api.Member{}}
		if g := v.Group(name); g != nil {
			for _, m := range f.MatchingMembers(v.Snapshot, g) {
				brokerSet.Members = append(brokerSet.Members, v.Member(g, m))
			}
		}
		part.Groups = append(part.Groups, brokerSet)
	}
	for _, name := range slices.Sorted(maps.Keys(changedTopics)) {
		if t := v.Snapshot.Topic(name); t != nil {
			if properties := topicPropertiesOf(v, t); properties != (api.FeedTopicFacts{}) {
				part.Facts = append(part.Facts, api.FeedFacts{Topic: name, FeedTopicFacts: properties})
			}
		}
	}
}

// bookmarkFrame encodes a bookmark: a periodic message that tells the client that it is up to date
// as of revision. It also lists the brokers that have sent a heartbeat since the given time.
func bookmarkFrame(v *convert.View, f *convert.Filter, revision string, since time.Time) []byte {
	out := api.FeedMessage{Op: opBookmark, Revision: revision, Time: api.TimeOf(v.Now)}
	if !f.WantsMembers() {
		return mustJSON(out)
	}
	for _, g := range v.Groups() {
		for _, m := range f.MatchingMembers(v.Snapshot, g) {
			if lastSeen := v.LiveOf(m).LastSeen(); !lastSeen.Before(since) {
				out.Heard = append(out.Heard, api.FeedHeard{BrokerName: g.Name, BrokerID: m.ID, LastUpdateTimestamp: lastSeen.UnixMilli()})
			}
		}
	}
	return mustJSON(out)
}

// withSubscriptionID adds a subscription id to an encoded message. It does not modify frame, which subscriptions may share.
func withSubscriptionID(frame []byte, id string) []byte {
	if id == implicitSubscriptionID {
		return frame
	}
	quoted, _ := json.Marshal(id) // cannot fail for a string
	return slices.Concat(frame[:len(frame)-1], []byte(`,"id":`), quoted, []byte("}"))
}

// mustJSON encodes a message. Encoding cannot fail for the field types of [api.FeedMessage].
func mustJSON(v api.FeedMessage) []byte {
	b, _ := json.Marshal(v)
	return b
}
