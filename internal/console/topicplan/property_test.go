package topicplan

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/testing/testenv"
)

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomBroker(r *rand.Rand, name string) *Broker {
	plain := func(*Broker) {}
	b := holder(name, perm(oneOf[int32](r, 6, 6, 6, 7, 4, 2)), oneOf(r, plain, plain, old, typed("NORMAL"), typed("FIFO"), typed("DELAY"), lite))
	c := b.Config
	c.ReadQueues = 1 + r.Int32N(4)
	c.WriteQueues = 1 + r.Int32N(c.ReadQueues)
	c.Order, c.SysFlag = r.IntN(5) == 0, oneOf[int32](r, 0, 0, 0, 1)
	if c.Attributes != nil && r.IntN(3) == 0 {
		c.Attributes["reserve.time"] = "48"
	}
	if r.IntN(5) == 0 { // mqadmin allows it
		c.WriteQueues = c.ReadQueues + 1
	}
	for id := range c.Queues() {
		first := r.Int64N(3)
		b.Queues = append(b.Queues, brokers.QueueEnds{QueueID: id, Min: first, Max: first + r.Int64N(3)})
	}
	b.Subscribers = []string{"G", "H"}[:r.IntN(3)]
	for _, group := range b.Subscribers {
		g := brokers.GroupPositions{Group: group}
		for _, q := range b.Queues[:oneOf(r, 0, 1, len(b.Queues), len(b.Queues))] {
			g.Queues = append(g.Queues, brokers.Position{QueueID: q.QueueID, Next: oneOf(r, q.Max, q.Max, r.Int64N(q.Max+1))})
		}
		if g.Queues != nil {
			b.Offsets = append(b.Offsets, g)
			if b.Version != version4 && r.IntN(3) == 0 {
				b.RetryTopics = append(b.RetryTopics, randomRetryTopic(r, group))
			}
		}
	}
	oneOf(r, plain, plain, plain, plain, absent, absent, absent, offline)(b)
	if b.Config == nil {
		b.RetryTopics = nil
	}
	return b
}

// randomRetryTopic returns a topic with the name of a group's pop retry topic. Another group may be the one that uses it.
func randomRetryTopic(r *rand.Rand, group string) brokers.RetryTopic {
	end, user := r.Int64N(4), oneOf(r, group, group, group+"_T")
	retry := brokers.RetryTopic{Name: "%RETRY%" + group + "_T", Group: group, Queues: []brokers.QueueEnds{{Max: end}}}
	if user != group {
		retry.Others = []string{user}
	}
	if r.IntN(2) == 0 {
		retry.Offsets = []brokers.GroupPositions{{Group: user, Queues: []brokers.Position{{Next: r.Int64N(end + 1)}}}}
	}
	return retry
}

func randomCase(seed uint64) (State, Request) {
	r := rand.New(rand.NewPCG(seed, 0))
	state := State{Brokers: []*Broker{randomBroker(r, "a"), randomBroker(r, "b"), randomBroker(r, "c")}}
	return state, Request{Topic: "T", Settings: api.TopicSettings{
		BrokerNames:    oneOf(r, nil, []string{"a"}, []string{"a", "b"}),
		ReadQueueNums:  oneOf(r, nil, new(1+r.Int32N(4))),
		WriteQueueNums: oneOf(r, nil, new(1+r.Int32N(3))),
		Perm:           oneOf(r, nil, new(2*r.Int32N(4))),
		MessageType:    oneOf(r, "", "", "", "NORMAL", "FIFO"),
	}}
}

// storedAfter models request 17, which replaces all but the attributes. 5.x merges those, and 4.x
// drops them.
func storedAfter(s Step) brokers.TopicConfig {
	c, attributes := s.Update(), map[string]string{}
	if s.Broker.Config != nil {
		maps.Copy(attributes, s.Broker.Config.Attributes)
	}
	if s.Broker.Version != version4 {
		maps.Copy(attributes, c.Attributes)
	}
	c.Attributes = attributes
	return c
}

// unnamed returns the settings that a request must not alter.
func unnamed(c brokers.TopicConfig, s api.TopicSettings) []any {
	out := []any{c.Name, c.Order, c.SysFlag, c.Perm & 1, MessageType(c), c.Attributes["reserve.time"]}
	values := []int32{c.ReadQueues, c.WriteQueues, c.Perm}
	for i, named := range []*int32{s.ReadQueueNums, s.WriteQueueNums, s.Perm} {
		if named == nil {
			out = append(out, values[i])
		}
	}
	return out
}

// countReadable counts, message by message, those that can be read, and those of them that some group
// has not consumed.
func countReadable(b *Broker, c brokers.TopicConfig) (all, waiting int) {
	for _, q := range b.Queues {
		for message := q.Min; message < q.Max && q.QueueID < c.ReadQueues && c.Perm&4 != 0; message++ {
			consumers := 0
			for _, g := range b.Offsets {
				if next, _ := g.In(q.QueueID); next > message {
					consumers++
				}
			}
			all++
			if consumers < max(1, len(b.Subscribers)) {
				waiting++
			}
		}
	}
	return all, waiting
}

// withAllQueuesRead returns the configuration with which consumers get the messages of all queues.
func withAllQueuesRead(c brokers.TopicConfig) brokers.TopicConfig {
	c.ReadQueues = max(c.ReadQueues, c.WriteQueues)
	return c
}

// Without the override, no accepted change makes a stored, unconsumed message unreadable or alters
// a setting that was not named.
func TestAcceptedPlansLoseNothing(t *testing.T) {
	var shrunk, extended int
	for n := range uint64(10_000) { // the counts below need all seeds
		seed := testenv.Seed(n)
		state, request := randomCase(seed)
		p, err := Put(state, request)
		if untouched, _ := randomCase(seed); !reflect.DeepEqual(state, untouched) {
			t.Fatalf("seed %d: planning changed the state", seed)
		}
		if err != nil || p.Refused() {
			continue
		}
		for _, s := range p.Steps {
			if s.Err != nil {
				continue
			}
			after, originals := storedAfter(s), []*Broker{s.Broker}
			if before := s.Broker.Config; before == nil {
				originals = state.where(func(b *Broker) bool { return b.Listed })
				extended += min(1, len(originals))
			} else {
				all, waiting := countReadable(s.Broker, withAllQueuesRead(*before))
				allAfter, waitingAfter := countReadable(s.Broker, withAllQueuesRead(after))
				if after.ReadQueues < after.WriteQueues && !sameQueues(*before, after) {
					t.Fatalf("seed %d: %+v to %+v leaves queues unread", seed, *before, after)
				}
				if waitingAfter < waiting || allAfter < all && !request.HidesQueues(*before) {
					t.Fatalf("seed %d: %+v to %+v hides messages", seed, *before, after)
				}
				// A delayed message can be on its way to any queue, whatever the type of the topic.
				if after.Queues() < before.Queues() && !hasFinding(p, s.Broker.Name, "pending-messages", "") {
					t.Fatalf("seed %d: %+v to %+v says nothing of delayed messages", seed, *before, after)
				}
				if allAfter < all {
					shrunk++
				}
			}
			for _, b := range originals {
				if b.Config == nil || !reflect.DeepEqual(unnamed(*b.Config, request.Settings), unnamed(after, request.Settings)) {
					t.Fatalf("seed %d: %+v became %+v", seed, b.Config, after)
				}
			}
		}
	}
	if shrunk < 50 || extended < 50 {
		t.Errorf("too few accepted cases: %d hide consumed messages, %d extend the topic", shrunk, extended)
	}
}

// A deletion names every unconsumed message and every retry topic that goes with it. It needs the
// override exactly if another group loses its retry topic, or if it is unknown which messages are consumed.
func TestDeletionsNameEverything(t *testing.T) {
	var withoutGroup, ownRetries, refused int
	for n := range uint64(5_000) { // the counts below need all seeds
		seed := testenv.Seed(n)
		state, _ := randomCase(seed)
		p, err := Delete(state, Request{Topic: "T", Delete: true})
		if err != nil {
			continue
		}
		harmsOthers, isUnknown := false, false
		for _, b := range state.where(func(b *Broker) bool { return b.Config != nil }) {
			everything := brokers.TopicConfig{ReadQueues: b.Config.Queues(), Perm: 4}
			_, lost := countReadable(b, everything)
			named := hasFinding(p, b.Name, "unconsumed-messages", "")
			if MessageType(*b.Config) == liteType {
				isUnknown = isUnknown || storedIn(b.Queues) > 0
				if !hasFinding(p, b.Name, "consumption-unknown", "") {
					t.Fatalf("seed %d: %s has a LITE topic: %+v", seed, b.Name, p.Findings)
				}
			} else if named != (lost > 0) {
				t.Fatalf("seed %d: %s loses %d messages: %+v", seed, b.Name, lost, p.Findings)
			}
			if lost > 0 && len(b.Subscribers) == 0 {
				withoutGroup++
			}
			for _, retry := range b.RetryTopics {
				_, backlog := countReadable(&Broker{Queues: retry.Queues, TopicState: brokers.TopicState{Offsets: retry.Offsets}}, everything)
				if !hasFinding(p, b.Name, "retry-topic", retry.Name) || !hasFinding(p, b.Name, "retry-topic", fmt.Sprintf(": %d.", backlog)) {
					t.Fatalf("seed %d: %s loses %d retries in %s: %+v", seed, b.Name, backlog, retry.Name, p.Findings)
				}
				if retry.Others == nil {
					ownRetries++
				}
				harmsOthers = harmsOthers || retry.Others != nil
			}
		}
		if p.Refused() != (harmsOthers || isUnknown) {
			t.Fatalf("seed %d: refused is %t: %+v", seed, p.Refused(), p.Findings)
		}
		if harmsOthers {
			refused++
		}
	}
	if min(withoutGroup, ownRetries, refused) < 50 {
		t.Errorf("too few cases: %d without a group, %d with own retries, %d refused", withoutGroup, ownRetries, refused)
	}
}
