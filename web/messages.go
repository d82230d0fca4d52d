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

// Operations of messages.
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

// maxTopics and maxMembers bound a part of a snapshot to about 100 KB each.
const maxTopics, maxMembers = 1000, 150

// snapshotFrames yields the current state: first the brokers, then the topics. Each message is
// created when it is written, so a socket holds only one at a time.
func snapshotFrames(v *convert.View, f *convert.Filter) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		part := &api.FeedSnapshot{First: true, TopicsHidden: f.HideTopics}
		send := func() bool {
			frame := mustJSON(api.FeedMessage{Op: opSnapshot, Revision: v.CurrentRevision(), FeedSnapshot: part})
			part = &api.FeedSnapshot{}
			return yield(frame)
		}
		for _, g := range v.Groups() {
			if len(part.Members) >= maxMembers && !send() {
				return
			}
			addGroup(v, f, g, part)
		}
		if part.Outline = outlineOf(v, f); part.Outline != nil && !send() {
			return
		}
		// Topics with equal queues share one slice, which is sent once.
		layouts := make(map[*registry.QueueData]int)
		for t := range f.MatchingTopics(v.Snapshot) {
			queues := t.Queues()
			layout, sent := layouts[&queues[0]]
			if !sent {
				layout = len(layouts)
				layouts[&queues[0]] = layout
				part.Layouts = append(part.Layouts, convert.Queues(f.MatchingQueues(v.Snapshot, queues)))
			}
			part.Topics = append(part.Topics, api.FeedTopic{
				Topic: t.Name, Layout: layout, UpdatedAt: api.TimeOf(time.UnixMilli(t.ChangedMillis)), FeedTopicFacts: factsOf(v, t),
			})
			if len(part.Topics) == maxTopics && !send() {
				return
			}
		}
		part.Last = true
		send()
	}
}

// addGroup adds the members and the wiped write permission of a group, if they match.
func addGroup(v *convert.View, f *convert.Filter, g *registry.Group, part *api.FeedSnapshot) {
	if f.WantsMembers() {
		for _, m := range f.MatchingMembers(v.Snapshot, g) {
			part.Members = append(part.Members, v.Member(g, m))
		}
	}
	if p := v.Wiped(g.Name); p != nil && f.MatchesWritePerm(g) {
		part.WritePerms = append(part.WritePerms, api.FeedWritePerm{
			BrokerName: g.Name, Since: api.TimeOf(p.At), Actor: p.Cause.Actor, TopicCount: p.Topics,
		})
	}
}

// factsOf returns the properties of a topic besides its queues.
func factsOf(v *convert.View, t *registry.Topic) api.FeedTopicFacts {
	out := api.FeedTopicFacts{Mapping: t.Mappings() != nil}
	if messageType := v.MessageType(t); messageType != "NORMAL" {
		out.MessageType = messageType
	}
	out.Order = slices.ContainsFunc(t.Queues(), func(q registry.QueueData) bool {
		c, ok := v.Registered(q.Broker, t.Name)
		return ok && c.Order
	})
	return out
}

// outlineOf counts the matching topics. It returns nil if there are too few for a second message.
func outlineOf(v *convert.View, f *convert.Filter) *api.FeedOutline {
	out := new(api.FeedOutline)
	served, unwritable := make(map[string]int), make(map[string]int)
	isWritable := func(q registry.QueueData) bool { return q.Perm&registry.PermWrite != 0 }
	// Topics with equal queues share one slice, which is read once.
	layouts, uses := [][]registry.QueueData{}, make(map[*registry.QueueData]int)
	for t := range f.MatchingTopics(v.Snapshot) {
		queues := t.Queues()
		if uses[&queues[0]] == 0 {
			layouts = append(layouts, queues)
		}
		uses[&queues[0]]++
		out.Topics++
	}
	if out.Topics < maxTopics {
		return nil
	}
	for _, queues := range layouts {
		topics, writable := uses[&queues[0]], slices.ContainsFunc(queues, isWritable)
		for _, q := range f.MatchingQueues(v.Snapshot, queues) {
			served[q.Broker] += topics
			if !writable {
				unwritable[q.Broker] += topics
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(served)) {
		out.Brokers = append(out.Brokers, api.FeedBrokerOutline{
			BrokerName: name, TopicCount: served[name], Unwritable: unwritable[name],
		})
	}
	return out
}

// changesFrame returns a message with the matching changes and the current state of what they
// change, or nil if none matches.
func changesFrame(v *convert.View, f *convert.Filter, batch []*registry.Change) []byte {
	part := new(api.FeedChanges)
	for _, c := range batch {
		if set, ok := headline.ChangeSet(v, c, f, convert.StreamLimit); ok {
			part.Items = append(part.Items, set)
		}
	}
	if len(part.Items) == 0 {
		return nil
	}
	addDetails(v, f, part)
	last := part.Items[len(part.Items)-1].Revision
	return mustJSON(api.FeedMessage{Op: opChanges, Revision: last, Time: api.TimeOf(v.Now), FeedChanges: part})
}

// addDetails adds the current brokers of the names in which a broker changed, and the properties
// of the changed topics. Without a filter, that includes changes of topicCount and writePerm.
func addDetails(v *convert.View, f *convert.Filter, part *api.FeedChanges) {
	brokers, topics := make(map[string]bool), make(map[string]bool)
	for _, set := range part.Items {
		for _, c := range set.Changes {
			switch c.Kind {
			case api.KindMember:
				brokers[c.BrokerName] = true
			case api.KindWritePerm:
				if f.IsEmpty() {
					brokers[c.BrokerName] = true
				}
			case api.KindTopic:
				topics[c.Topic] = true
				changesTopicCount := c.Op != registry.OpChanged.String()
				if f.IsEmpty() && changesTopicCount {
					brokers[c.BrokerName] = true
				}
				// A subscriber to topics does not know a broker until it has one of them.
				if len(f.Topics) > 0 && c.Op == registry.OpCreated.String() {
					brokers[c.BrokerName] = true
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(brokers)) {
		group := api.FeedGroup{BrokerName: name, Members: []api.Member{}}
		if g := v.Group(name); g != nil {
			for _, m := range f.MatchingMembers(v.Snapshot, g) {
				group.Members = append(group.Members, v.Member(g, m))
			}
		}
		part.Groups = append(part.Groups, group)
	}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		if t := v.Snapshot.Topic(name); t != nil {
			if facts := factsOf(v, t); facts != (api.FeedTopicFacts{}) {
				part.Facts = append(part.Facts, api.FeedFacts{Topic: name, FeedTopicFacts: facts})
			}
		}
	}
}

// bookmarkFrame returns a message that confirms the revision and lists the heartbeats since a time.
func bookmarkFrame(v *convert.View, f *convert.Filter, revision string, since time.Time) []byte {
	out := api.FeedMessage{Op: opBookmark, Revision: revision, Time: api.TimeOf(v.Now)}
	if !f.WantsMembers() {
		return mustJSON(out)
	}
	for _, g := range v.Groups() {
		for _, m := range f.MatchingMembers(v.Snapshot, g) {
			if seen := v.LiveOf(m).LastSeen(); !seen.Before(since) {
				out.Heard = append(out.Heard, api.FeedHeard{BrokerName: g.Name, BrokerID: m.ID, LastUpdateTimestamp: seen.UnixMilli()})
			}
		}
	}
	return mustJSON(out)
}

// withID adds the id of a subscription to an encoded message, which subscriptions may share.
func withID(frame []byte, id string) []byte {
	if id == implicitID {
		return frame
	}
	quoted, _ := json.Marshal(id) // cannot fail for a string
	return slices.Concat(frame[:len(frame)-1], []byte(`,"id":`), quoted, []byte("}"))
}

// mustJSON encodes a message, which cannot fail for its types.
func mustJSON(v api.FeedMessage) []byte {
	b, _ := json.Marshal(v)
	return b
}
