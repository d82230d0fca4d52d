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
	now = now.Add(expectTimeout + time.Second)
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
