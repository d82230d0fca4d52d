package registry

import (
	"testing"
	"time"
)

func TestExpectedChangesGetTheirCause(t *testing.T) {
	spec := func(n int32) QueueSpec { return QueueSpec{ReadQueues: n, WriteQueues: n, Perm: PermReadWrite} }
	now := time.Now()
	r := New(Options{Now: func() time.Time { return now }})
	_, sub := r.Subscribe(16)
	expect := func(op Op, queues int32) func() {
		topic := &TopicChange{Op: op, Broker: "a", After: spec(queues), Topics: []string{"T"}}
		return r.Expect(Change{Cause: Cause{Actor: "ops"}, Topics: []*TopicChange{topic}})
	}
	byBroker := Cause{Actor: "broker"}
	check := func(name, want string) {
		t.Helper()
		if got := (<-sub.C).Cause.Actor; got != want {
			t.Errorf("%s: by %s, want %s", name, got, want)
		}
	}
	register := func(name string, queuesOfT, queuesOfU int32, want string) {
		t.Helper()
		reg := Registration{MemberInfo: MemberInfo{Cluster: "C", Name: "a", Addr: "a:1"}, Replace: true}
		reg.Topics.Add("T", TopicConfig{QueueSpec: spec(queuesOfT)})
		reg.Topics.Add("U", TopicConfig{QueueSpec: spec(queuesOfU)})
		if _, err := r.Register(reg, nil, byBroker); err != nil {
			t.Fatal(err)
		}
		check(name, want)
	}
	register("first", 1, 1, "broker")
	expect(OpChanged, 2)
	register("another result", 3, 1, "broker")
	register("announced", 2, 1, "ops")
	register("back", 3, 1, "broker")
	register("once only", 2, 1, "broker")
	expect(OpChanged, 4)
	register("with another topic", 4, 2, "broker")
	expect(OpChanged, 5)()
	register("canceled", 5, 2, "broker")
	expect(OpChanged, 6)
	now = now.Add(expectationTTL + time.Second)
	register("too late", 6, 2, "broker")
	expect(OpDeleted, 0)
	r.DeleteTopic("T", "", byBroker)
	check("deleted", "ops")

	r.Expect(Change{Cause: Cause{Actor: "ops"}, KV: []KVChange{{Namespace: OrderNamespace, Key: "T", After: "a:2"}}})
	if _, _, err := r.PutKV(OrderNamespace, "T", "a:2", KVCondition{}, byBroker); err != nil {
		t.Fatal(err)
	}
	check("key", "ops")
}

func TestOnlyAChangeThatWasAnnouncedInFullGetsItsCause(t *testing.T) {
	spec := QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: PermRead}
	topic := func(op Op, broker, name string, after QueueSpec) []*TopicChange {
		return []*TopicChange{{Op: op, Broker: broker, Topics: []string{name}, After: after}}
	}
	announced, key := topic(OpChanged, "a", "T", spec), KVChange{Namespace: "N", Key: "k", After: "v"}
	othersKey := KVChange{Namespace: "N", Key: "theirs", After: "v"}
	mapping := &TopicChange{Op: OpChanged, Broker: "a", Topics: []string{"Static"}, Mapping: true}
	for name, x := range map[string]struct {
		change Change
		isOps  bool
	}{
		"topic and key":  {change: Change{Topics: announced, KV: []KVChange{key}}, isOps: true},
		"with a mapping": {change: Change{Topics: []*TopicChange{announced[0], mapping}}, isOps: true},
		"fewer permissions": {
			change: Change{Topics: topic(OpChanged, "a", "T", QueueSpec{ReadQueues: 4, WriteQueues: 4})}, isOps: true,
		},
		"more permissions": {
			change: Change{Topics: topic(OpChanged, "a", "T", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: PermReadWrite})},
		},
		"other read queues":  {change: Change{Topics: topic(OpChanged, "a", "T", QueueSpec{ReadQueues: 8, WriteQueues: 4})}},
		"other write queues": {change: Change{Topics: topic(OpChanged, "a", "T", QueueSpec{ReadQueues: 4, WriteQueues: 8})}},
		"another broker":     {change: Change{Topics: topic(OpChanged, "b", "T", spec)}},
		"another topic":      {change: Change{Topics: topic(OpChanged, "a", "U", spec)}},
		"deleted instead":    {change: Change{Topics: topic(OpDeleted, "a", "T", spec)}},
		"changed instead":    {change: Change{Topics: topic(OpChanged, "a", "Old", QueueSpec{})}},
		"another namespace":  {change: Change{KV: []KVChange{{Namespace: "M", Key: "k", After: "v"}}}},
		"another key":        {change: Change{KV: []KVChange{{Namespace: "N", Key: "l", After: "v"}}}},
		"another value":      {change: Change{KV: []KVChange{{Namespace: "N", Key: "k", After: "w"}}}},
		"after a surprise":   {change: Change{Topics: topic(OpChanged, "a", "U", spec), KV: []KVChange{key}}},
		"of two actors":      {change: Change{KV: []KVChange{key, othersKey}}},
		"with a member":      {change: Change{Topics: announced, Members: []MemberChange{{Broker: "a"}}}},
		"with a wipe":        {change: Change{Topics: announced, WritePerms: []WritePermChange{{Broker: "a"}}}},
		"nothing":            {},
	} {
		r := New(Options{})
		r.Expect(Change{
			Cause: Cause{Actor: "ops"}, Topics: append(topic(OpDeleted, "a", "Old", QueueSpec{}),
				announced...), KV: []KVChange{key},
		})
		r.Expect(Change{Cause: Cause{Actor: "others"}, KV: []KVChange{othersKey}})
		want := ""
		if x.isOps {
			want = "ops"
		}
		if r.applyExpectedCause(&x.change); x.change.Cause.Actor != want {
			t.Errorf("%s: by %q, want %q", name, x.change.Cause.Actor, want)
		}
	}
}
