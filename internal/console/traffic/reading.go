package traffic

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
	"unique"

	"fingerpost/internal/console/brokers"
)

// unknown is a rate that has not been read twice. Sums with it are unknown too.
var unknown = math.NaN()

const (
	// maxPositions bounds the positions kept of a topic: their number is queues times groups, which can be huge even if
	// both responses are small.
	maxPositions = 1 << 16
	// maxPosition is more than a queue ever has, and so little that sums do not overflow.
	maxPosition = 1 << 42
)

// reading is what was last read of a topic on one broker. It is immutable, so that readers need no
// lock, and compact, because there may be 300,000. Times are in milliseconds since 1970.
type reading struct {
	at       int64      // 0 if nothing has been read
	end      int64      // sum over the queues
	produced int64      // see countProduced
	in       float64    // messages per second
	kept     uint32     // messages that have not been deleted
	last     uint32     // when the last message arrived, in seconds since 1970, 0 if none did
	next     uint32     // when to ask again, in seconds since 1970
	pause    uint8      // before next, in rounds
	outcome  outcome    // of the last request
	onSlave  bool       // whether it was read from a slave
	outgrown bool       // whether the broker lists more queues than the route has
	failures window     // the arrivals, if it is a retry topic or a DLQ
	queues   []queue    // sorted
	groups   []progress // sorted

	// countedEnds has, by queue ID, the end up to which produced includes the messages. It is nil if queues has the
	// same ends, as it does unless queues were removed or the reading is a slave's.
	countedEnds []int64
	// heldBySlave has, by ID, the slave's part of each queue that includes messages which the slave lacks.
	heldBySlave map[int32]brokers.QueueEnds
}

// outcome is how a request for the ends of a topic ended.
type outcome uint8

const (
	topicRead outcome = iota
	topicFailed
	topicRefused
	topicDenied
	topicAbsent // the broker does not have it, though it is still in the routes
)

// queue is a queue of a topic.
type queue struct {
	id   int32
	kept uint32 // messages that have not been deleted
	end  int64
}

// progress is how far a group is with a topic.
type progress struct {
	group     unique.Handle[string]
	positions []int64 // by queue, noPosition where it has not begun; nil if it is at the end of all
	lag       int64
	window    window
	idle      []uint8 // by queue, for how many seconds messages have waited at one offset; nil if nowhere
	consumed  int64   // starts at the sum of the positions and only rises
	out       float64 // messages per second
	delay     float32 // in milliseconds, -1 if unknown
	delayAt   uint32  // when delay was asked for, in seconds since 1970
	resetAt   uint32  // when the offsets last moved back, likewise
	advanced  bool    // whether the oldest waiting message may have changed since delayAt
	implied   bool    // whether the group has no offset at all here
	stale     bool    // whether the offsets, or waiting messages that a slave lacks, are from an older reading
	oldOffset bool    // whether an offset is the reason for stale
}

const noPosition = -1

// lag returns how many messages of a queue wait after a position.
func (q queue) lag(position int64) int64 { return max(0, min(q.end-position, int64(q.kept))) }

// position returns a group's position in a queue, by its index.
func (r *reading) position(p progress, i int) int64 {
	if p.positions == nil {
		return r.queues[i].end
	}
	return p.positions[i]
}

// total returns the sum of a group's positions, and in how many queues it has begun.
func (r *reading) total(p progress) (sum int64, begun int) {
	for i := range r.queues {
		if position := r.position(p, i); position != noPosition {
			sum += position
			begun++
		}
	}
	return sum, begun
}

// validPosition returns a group's position in a queue, noPosition if it has not begun or the number is absurd.
func validPosition(g brokers.GroupPositions, queue int32) int64 {
	if p, ok := g.In(queue); ok && 0 <= p && p <= maxPosition {
		return p
	}
	return noPosition
}

// areValidEnds reports whether a queue can have these ends.
func areValidEnds(e brokers.QueueEnds) bool {
	return 0 <= e.Min && e.Min <= e.Max && e.Max <= maxPosition
}

// moved reports whether groups have other positions than at the last reading.
func (r *reading) moved(groups []brokers.GroupPositions) bool {
	return len(groups) != len(r.groups) || slices.ContainsFunc(groups, func(g brokers.GroupPositions) bool {
		at, ok := r.find(g.Group)
		for i := 0; ok && i < len(r.queues); i++ {
			ok = validPosition(g, r.queues[i].id) == r.position(r.groups[at], i)
		}
		return !ok
	})
}

// newReading returns what was read of a topic. The positions are those from before the ends were
// read.
func newReading(groups []brokers.GroupPositions, ends []brokers.QueueEnds) *reading {
	r := &reading{at: time.Now().UnixMilli(), in: unknown}
	ends = ends[:min(brokers.MaxQueues, len(ends))]
	r.queues = make([]queue, 0, len(ends))
	for _, e := range ends {
		if !areValidEnds(e) {
			continue
		}
		kept := uint32(min(e.Max-e.Min, math.MaxUint32))
		r.kept = max(r.kept, r.kept+kept) // guards against overflow
		r.end += e.Max
		r.last = max(r.last, uint32(max(0, e.Last.Unix())))
		r.queues = append(r.queues, queue{id: e.QueueID, kept: kept, end: e.Max})
	}

	slices.SortFunc(groups, compareGroups)
	r.groups = make([]progress, min(len(groups), r.maxGroups()))
	for i := range r.groups {
		r.groups[i] = r.newProgress(groups[i])
	}
	return r
}

func compareGroups(a, b brokers.GroupPositions) int { return strings.Compare(a.Group, b.Group) }

// maxGroups returns how many groups are kept of the topic at most.
func (r *reading) maxGroups() int { return maxPositions / max(16, len(r.queues)) }

// newProgress returns how far a group is. In a queue without an offset, all stored messages wait.
func (r *reading) newProgress(g brokers.GroupPositions) progress {
	p := progress{group: unique.Make(g.Group), out: unknown, implied: len(g.Queues) == 0}
	if slices.ContainsFunc(r.queues, func(q queue) bool { return validPosition(g, q.id) != q.end }) {
		p.positions = make([]int64, len(r.queues))
		for i, q := range r.queues {
			p.positions[i] = validPosition(g, q.id)
			p.lag += q.lag(p.positions[i])
		}
	}
	p.consumed, _ = r.total(p)
	if p.lag > 0 {
		p.delay = -1
	}
	return p
}

func (r *reading) wait(round time.Time, pause time.Duration) {
	r.pause = uint8(pause / roundInterval)
	r.next = uint32(round.Add(pause).Unix())
}

// findQueue returns the index of a queue, or where it belongs.
func (r *reading) findQueue(id int32) (int, bool) {
	return slices.BinarySearchFunc(r.queues, id, func(q queue, id int32) int { return cmp.Compare(q.id, id) })
}

// find returns the index of a group, or where it belongs.
func (r *reading) find(group string) (int, bool) {
	return slices.BinarySearchFunc(r.groups, group, func(p progress, name string) int {
		return strings.Compare(p.group.Value(), name)
	})
}
