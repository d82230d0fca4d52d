package convert

import (
	"cmp"
	"iter"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
	"fingerpost/internal/text/shell"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// StreamLimit is the maximum number of changes that a stream lists for one change set. GET /events/{revision}
// returns all of them.
const StreamLimit = 200

// routeSettings are the settings that can change the route of any topic. Watchers of advertised addresses
// learn of advertise.addresses from a reset.
var routeSettings = []string{"orderMessageEnable", "supportActingMaster"}

// Changes returns the changes that match the filter, at most limit, and reports whether there
// are any. The set has no headline. Changes may share their Before and After, which must not be modified.
func (v *View) Changes(c *registry.Change, f *Filter, limit int) (api.ChangeSet, bool) {
	out := api.ChangeSet{
		Revision: v.Revision(c.Revision),
		Time:     api.TimeOf(c.Time),
		Cause:    Cause(c.Cause),
		Counts:   make(map[string]int),
		Changes:  []api.Change{},
	}

	const manyChanges = 8
	total := 0
	for kind, build := range v.parts(c, f) {
		out.Counts[kind]++
		total++
		if total == manyChanges && f != nil {
			out.Changes = slices.Grow(out.Changes, len(f.Topics)) // probably a whole broker, with all followed topics
		}
		if total <= limit {
			out.Changes = append(out.Changes, build())
		}
	}

	out.Truncated = total > limit
	return out, total > 0
}

// Passes reports whether any change matches the filter.
func (v *View) Passes(c *registry.Change, f *Filter) bool {
	for range v.parts(c, f) {
		return true
	}
	return false
}

// Cause returns who caused a change.
func Cause(c registry.Cause) api.Cause {
	out := api.Cause{Face: c.Face, Action: c.Action, Actor: c.Actor}
	if c.RequestID != "" {
		out.RequestID = &c.RequestID
	}
	return out
}

// parts yields the kind of each matching change and a function that creates it, because most
// changes of a large set are only counted. The function is valid until the next change is yielded.
func (v *View) parts(c *registry.Change, f *Filter) iter.Seq2[string, func() api.Change] {
	if f == nil {
		f = new(Filter)
	}
	c = f.narrow(v.Snapshot, c)
	return func(yield func(string, func() api.Change) bool) {
		more := true

		part := func(kind string, matches bool, build func() api.Change) {
			if more && matches && f.WantsKind(kind) {
				more = yield(kind, build)
			}
		}

		anywhere := len(f.Topics)+len(f.Brokers) == 0
		everywhere := anywhere && len(f.Clusters) == 0
		for _, op := range c.Server {
			part(api.KindServer, everywhere, func() api.Change {
				return api.Change{Kind: api.KindServer, Op: op.String()}
			})
		}
		for _, x := range c.Peers {
			if f.HideTopics && x.Op != registry.OpUnreachable {
				x.Detail = "" // it names the topics that differ
			}
			part(api.KindPeer, everywhere, func() api.Change { return v.peerChange(&x) })
		}

		for _, x := range c.Config {
			changesFollowedRoutes := (f.Watching || len(f.Topics) > 0) && slices.Contains(routeSettings, x.Key)
			part(api.KindConfig, everywhere || changesFollowedRoutes, func() api.Change {
				return api.Change{
					Kind:   api.KindConfig,
					Op:     registry.OpChanged.String(),
					Key:    &x.Key,
					Before: value(x.Before),
					After:  value(x.After),
					Undo:   command("config", "set", x.Key+"="+x.Before),
				}
			})
		}

		for _, x := range c.Clusters {
			part(api.KindCluster, anywhere && f.cluster(x.Cluster), func() api.Change {
				return api.Change{Kind: api.KindCluster, Op: x.Op.String(), Cluster: x.Cluster}
			})
		}
		for i := range c.Members {
			x := &c.Members[i]
			part(api.KindMember, true, func() api.Change { return v.memberChange(x) })
		}
		for _, x := range c.WritePerms {
			part(api.KindWritePerm, len(f.Topics) == 0, func() api.Change { return v.writePermChange(&x) })
		}

		for _, x := range c.Topics {
			if !more {
				return
			}

			var topic string
			var change api.Change
			build := func() api.Change { // one allocation for all topics
				if change.Kind == "" {
					change = topicChange(x)
				}
				change.Topic = topic
				return change
			}
			for _, topic = range f.candidateTopics(c, x) {
				if !more {
					return
				}
				part(api.KindTopic, f.topic(topic), build)
			}
		}

		for _, x := range c.KV {
			matches := len(f.Topics) == 0
			if x.Namespace == registry.OrderNamespace {
				matches = f.topic(x.Key) // the order configuration of a topic is part of its route
			}
			part(api.KindKV, matches && len(f.Brokers)+len(f.Clusters) == 0, func() api.Change { return kvChange(&x) })
		}
	}
}

// WipeEndReason returns the sentence for the code of a [registry.WritePermChange].
func WipeEndReason(code string) api.Sentence {
	switch code {
	case registry.WipeEndedByRestart:
		return lang.Say("the broker restarted")
	case registry.WipeEndedByReturn:
		return lang.Say("the broker restarted or was offline, which ended the stop on writes")
	default:
		return lang.Say("it has registered all its topics as read-only")
	}
}

func (v *View) writePermChange(x *registry.WritePermChange) api.Change {
	out := api.Change{Kind: api.KindWritePerm, Op: x.Op.String(), BrokerName: x.Broker, TopicCount: &x.Topics}
	if x.Op == registry.OpWiped {
		out.Undo = command("brokers", "restore", x.Broker)
	}
	if x.Code != "" {
		out.Code = x.Code
		out.Detail = v.Language.Format(WipeEndReason(x.Code))
	}
	return out
}

func (v *View) peerChange(x *registry.PeerChange) api.Change {
	out := api.Change{Kind: api.KindPeer, Op: x.Op.String(), Peer: x.Peer, Detail: v.peerDetailText(x)}
	if x.Before != x.After {
		out.Before = map[string]any{"differences": x.Before}
		out.After = map[string]any{"differences": x.After}
	}
	return out
}

func memberCluster(x *registry.MemberChange) string { return cmp.Or(x.After, x.Before).Cluster }

func (v *View) memberChange(x *registry.MemberChange) api.Change {
	why := lang.Say(x.Detail, x.Args...)
	lang.Write(v.Language, &why)
	out := api.Change{
		Kind:       api.KindMember,
		Op:         x.Op.String(),
		Cluster:    memberCluster(x),
		BrokerName: x.Broker,
		BrokerID:   &x.ID,
		Code:       x.Code,
		Detail:     why.Text,
	}

	out.Before, out.After = differ(v.memberFields(x.Before), v.memberFields(x.After))
	if x.Before != nil && x.After != nil && x.Before.Suspended() != x.After.Suspended() {
		// Include "suspended" even if it is false, for programs that only merge After into their copy.
		out.Before["suspended"] = x.Before.Suspended()
		out.After["suspended"] = x.After.Suspended()
	}
	if x.OfProbe() {
		v.describeProbe(&out, x)
	}
	return out
}

func (v *View) memberFields(i *registry.MemberInfo) map[string]any {
	if i == nil {
		return nil
	}
	m := map[string]any{
		"clusterName":            i.Cluster,
		"brokerAddr":             v.brokerAddr(i),
		"brokerId":               i.ID,
		"enableActingMaster":     i.Acting == registry.ActingOn,
		"heartbeatTimeoutMillis": i.Timeout.Milliseconds(),
		"dataVersion":            DataVersion(i.Version),
		"source":                 i.Source.String(),
		"answersTools":           !i.Service,
	}

	for k, s := range map[string]string{
		"haServerAddr": i.HAAddr,
		"owner":        i.Owner,
		"language":     i.Language,
		"version":      v.version(wire.Version(i.PeerVersion)),
	} {
		if s != "" {
			m[k] = s
		}
	}
	if i.Suspended() {
		m["suspended"] = true
	}
	if i.HasZone {
		m["zoneName"] = i.Zone
	}
	return m
}

// differ removes equal fields from both sets, of which one may be nil.
func differ(before, after map[string]any) (map[string]any, map[string]any) {
	for k, a := range after {
		if b, was := before[k]; was && a == b {
			delete(before, k)
			delete(after, k)
		}
	}
	return before, after
}

// topicChange returns what the changes of all topics of x have in common.
func topicChange(x *registry.TopicChange) api.Change {
	out := api.Change{Kind: api.KindTopic, Op: x.Op.String(), BrokerName: x.Broker, Mapping: x.Mapping}
	var before, after map[string]any
	if x.Op != registry.OpCreated {
		before = queueFields(x.Before)
	}
	if x.Op != registry.OpDeleted {
		after = queueFields(x.After)
	}
	out.Before, out.After = differ(before, after)
	return out
}

func queueFields(q registry.QueueSpec) map[string]any {
	return map[string]any{
		"readQueueNums":  q.ReadQueues,
		"writeQueueNums": q.WriteQueues,
		"perm":           q.Perm,
		"topicSysFlag":   q.SysFlag,
	}
}

func kvChange(x *registry.KVChange) api.Change {
	out := api.Change{Kind: api.KindKV, Op: x.Op.String(), Namespace: &x.Namespace, Key: &x.Key}
	out.Undo = command("kv", "delete", x.Namespace, x.Key)
	if x.Op != registry.OpCreated {
		out.Before = value(x.Before)
		out.Undo = command("kv", "put", x.Namespace, x.Key, x.Before)
	}
	if x.Op != registry.OpDeleted {
		out.After = value(x.After)
	}
	return out
}

// command returns a fingerpost command line for the local shell, or "" if it is longer than twice maxValue.
func command(args ...string) string {
	out := shell.Local().Fingerpost(args)
	if len(out) > 2*maxValue {
		return ""
	}
	return out
}

// maxValue is the maximum length of a value in a change.
const maxValue = 1 << 10

func value(s string) map[string]any {
	if len(s) > maxValue {
		return map[string]any{"valueBytes": len(s)}
	}
	return map[string]any{"value": s}
}
