package registry

import (
	"slices"
	"time"
)

// expectTimeout is how long an announced change may take. Brokers register at least once a minute.
const expectTimeout = 90 * time.Second

// expected is an announced change of one topic on one broker, or of one key.
type expected struct {
	cause *Cause // shared by all parts of an announcement
	until time.Time
	topic TopicChange
	key   KVChange
}

// Expect announces changes of topics and keys that others will report, as a broker does after it was
// told to change a topic. If a change has nothing but announced parts, it gets c.Cause instead of its
// own. Each part counts once, and only for a short time; cancel withdraws those that are left.
func (r *Registry) Expect(c Change) (cancel func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forgetOverdue()
	until := r.now().Add(expectTimeout)
	for _, x := range c.Topics {
		for _, name := range x.Topics {
			topic := TopicChange{Op: x.Op, Broker: x.Broker, After: x.After, Topics: []string{name}}
			r.expected = append(r.expected, &expected{cause: &c.Cause, until: until, topic: topic})
		}
	}
	for _, key := range c.KV {
		r.expected = append(r.expected, &expected{cause: &c.Cause, until: until, key: key})
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.expected = slices.DeleteFunc(r.expected, func(e *expected) bool { return e.cause == &c.Cause })
	}
}

func (r *Registry) forgetOverdue() {
	now := r.now()
	r.expected = slices.DeleteFunc(r.expected, func(e *expected) bool { return now.After(e.until) })
}

// attribute gives a change the cause that was announced for it. Registry.mu is held.
func (r *Registry) attribute(c *Change) {
	if len(r.expected) == 0 || len(c.Members) > 0 {
		return
	}
	r.forgetOverdue()
	var cause *Cause
	announced := true
	take := func(matches func(*expected) bool) {
		i := slices.IndexFunc(r.expected, matches)
		if i < 0 {
			announced = false
			return
		}
		announced = announced && (cause == nil || cause.Actor == r.expected[i].cause.Actor)
		cause = r.expected[i].cause
		r.expected = slices.Delete(r.expected, i, i+1)
	}
	for _, x := range c.Topics {
		if x.Mapping {
			continue // it follows its topic
		}
		for _, name := range x.Topics {
			take(func(e *expected) bool { return e.isTopic(x, name) })
		}
	}
	for _, key := range c.KV {
		take(func(e *expected) bool {
			return e.key.Namespace == key.Namespace && e.key.Key == key.Key && e.key.After == key.After
		})
	}
	if announced && cause != nil && len(c.WritePerms) == 0 {
		c.Cause = *cause
	}
}

func (e *expected) isTopic(x *TopicChange, name string) bool {
	want := e.topic
	if want.Broker != x.Broker || !slices.Contains(want.Topics, name) {
		return false
	}
	if want.Op == OpDeleted || x.Op == OpDeleted {
		return want.Op == x.Op
	}
	permitsNoMore := x.After.Perm&^want.After.Perm == 0 // a broker can limit all its topics
	return x.After.ReadQueues == want.After.ReadQueues && x.After.WriteQueues == want.After.WriteQueues && permitsNoMore
}
