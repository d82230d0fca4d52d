package registry

import (
	"slices"
	"time"
)

// expectationTTL is how long the registry waits for an expected change. Brokers register at least once a minute.
const expectationTTL = 90 * time.Second

// expectation is an expected change of one topic on one broker set, or of one KV config key.
type expectation struct {
	cause       *Cause // shared by all expectations from one call of Expect
	deadline    time.Time
	topicChange TopicChange
	kvChange    KVChange
}

// Expect tells the registry that the topic and KV config changes in c are about to happen, and who
// requested them. For example, a user changes a topic on a broker, and the change arrives here with
// the broker's next registration. Without Expect, it would be attributed to the broker.
//
// A later [Change] that consists only of expected changes gets c.Cause as its cause. Each expectation matches once
// and expires after a short time. cancel withdraws the remaining expectations.
func (r *Registry) Expect(c Change) (cancel func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dropExpiredExpectations()
	deadline := r.now().Add(expectationTTL)
	for _, x := range c.Topics {
		for _, name := range x.Topics {
			topic := TopicChange{Op: x.Op, Broker: x.Broker, After: x.After, Topics: []string{name}}
			r.expectations = append(r.expectations, &expectation{cause: &c.Cause, deadline: deadline, topicChange: topic})
		}
	}
	for _, key := range c.KV {
		r.expectations = append(r.expectations, &expectation{cause: &c.Cause, deadline: deadline, kvChange: key})
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.expectations = slices.DeleteFunc(r.expectations, func(e *expectation) bool { return e.cause == &c.Cause })
	}
}

func (r *Registry) dropExpiredExpectations() {
	now := r.now()
	r.expectations = slices.DeleteFunc(r.expectations, func(e *expectation) bool { return now.After(e.deadline) })
}

// applyExpectedCause replaces the cause of c with the cause that was passed to Expect, if every part of c was
// expected. Registry.mu must be held.
func (r *Registry) applyExpectedCause(c *Change) {
	if len(r.expectations) == 0 || len(c.Members) > 0 {
		return
	}
	r.dropExpiredExpectations()
	var cause *Cause
	allExpected := true
	consume := func(matches func(*expectation) bool) {
		i := slices.IndexFunc(r.expectations, matches)
		if i < 0 {
			allExpected = false
			return
		}
		allExpected = allExpected && (cause == nil || cause.Actor == r.expectations[i].cause.Actor)
		cause = r.expectations[i].cause
		r.expectations = slices.Delete(r.expectations, i, i+1)
	}
	for _, x := range c.Topics {
		if x.Mapping {
			continue // a static topic's queue mapping changes with the topic, and needs no expectation
		}
		for _, name := range x.Topics {
			consume(func(e *expectation) bool { return e.matchesTopic(x, name) })
		}
	}
	for _, key := range c.KV {
		consume(func(e *expectation) bool {
			return e.kvChange.Namespace == key.Namespace && e.kvChange.Key == key.Key && e.kvChange.After == key.After
		})
	}
	if allExpected && cause != nil && len(c.WritePerms) == 0 {
		c.Cause = *cause
	}
}

func (e *expectation) matchesTopic(x *TopicChange, name string) bool {
	want := e.topicChange
	if want.Broker != x.Broker || !slices.Contains(want.Topics, name) {
		return false
	}
	if want.Op == OpDeleted || x.Op == OpDeleted {
		return want.Op == x.Op
	}
	// Accept fewer permissions than expected: the broker masks each topic's with its
	// brokerPermission.
	hasNoExtraPerm := x.After.Perm&^want.After.Perm == 0
	return x.After.ReadQueues == want.After.ReadQueues && x.After.WriteQueues == want.After.WriteQueues && hasNoExtraPerm
}
