package traffic

import (
	"context"
	"math"
	"slices"
	"time"
)

const (
	// minJump is by how many messages an offset must outrun its usual rate to be checked, unless it
	// reaches the end. Consumers work through queues in batches.
	minJump = 100
	// deliveredShare is the part of a jump that the broker must have delivered for it to be consumption.
	deliveredShare = 0.9
	// statisticsLag is how long a delivery takes to show in the broker's statistics.
	statisticsLag = 12 * time.Second
	// maxJumps bounds the jumps that wait for a check, and so the requests of a round.
	maxJumps = 50
)

// jump is a sudden advance of a group's offsets: a burst of consumption, or a reset that skips messages.
type jump struct {
	topic, group string
	messages     int64
	// prefetched is how many messages clients fetch in a minute anyway, whether or not they consume them.
	prefetched float64
	at         time.Time
}

// compare derives rates and counters from the reading before, and returns the jumps, which it has not
// counted. Readings are not continuous across an outage or a failover, and then give no rates.
func (r *reading) compare(old *reading, continuous bool) (jumps []jump) {
	seconds := float64(r.at-old.at) / 1000
	r.produced = old.produced + max(0, r.end-old.end)
	sameQueues := slices.EqualFunc(r.queues, old.queues, func(a, b queue) bool { return a.id == b.id && a.end >= b.end })
	continuous = continuous && sameQueues && seconds > 0
	if continuous {
		r.in = float64(r.end-old.end) / seconds
	}
	for i := range r.groups {
		p := &r.groups[i]
		at, ok := old.find(p.group.Value())
		if !ok {
			continue
		}
		before := old.groups[at]
		p.consumed, p.resetAt = before.consumed, before.resetAt
		if !sameQueues {
			continue
		}
		forward, back := r.movement(*p, old, before)
		if continuous && !p.stale && !before.stale {
			p.fetchRate = float32(float64(max(0, forward+int64(p.fetched)-int64(before.fetched))) / seconds)
		}
		switch {
		case !continuous || p.stale || before.stale:
			p.consumed += max(0, forward-back)
			r.trackIdle(p, old, before, 0) // a stuck queue stays so, but an outage does not make one
		case back > min(handful, forward): // a rebalance may take an offset back a little
			p.resetAt = uint32(r.at / 1000)
		case r.isJump(*p, before, forward, seconds):
			jumps = append(jumps, jump{group: p.group.Value(), messages: forward, prefetched: r.in * time.Minute.Seconds(), at: time.Now()})
		default:
			p.consumed += forward
			p.out = float64(forward) / seconds
			r.trackIdle(p, old, before, seconds)
			r.carryDelay(p, old, before)
		}
	}
	return jumps
}

// movement returns by how many stored messages a group's offsets have moved in each direction.
func (r *reading) movement(p progress, old *reading, before progress) (forward, back int64) {
	for i, q := range old.queues {
		from, to := old.position(before, i), r.position(p, i)
		switch {
		case to == noPosition:
		case from == noPosition: // it may have started at the end
			forward += max(0, to-q.end)
		case to < from:
			back += from - to
		default:
			forward += max(0, to-max(from, q.end-int64(q.kept)))
		}
	}
	return forward, back
}

// isJump reports whether a backlog has shrunk much faster than the group consumed before.
func (r *reading) isJump(p, before progress, forward int64, seconds float64) bool {
	if r.onSlave || isUsual(before.lag, r.in) || p.lag >= before.lag {
		return false
	}
	caughtUp := isUsual(p.lag, r.in)
	if math.IsNaN(before.out) {
		return caughtUp && forward > minJump
	}
	excess := float64(forward) - 2*before.out*seconds
	return excess > minJump || caughtUp && excess > handful
}

// trackIdle counts how long messages have waited in each queue without its offset moving.
func (r *reading) trackIdle(p *progress, old *reading, before progress, seconds float64) {
	for i, q := range old.queues {
		if from := old.position(before, i); from == r.position(*p, i) && q.lag(from) > 0 {
			if p.idle == nil {
				p.idle = make([]uint8, len(r.queues))
			}
			p.idle[i] = uint8(min(math.MaxUint8, math.Round(before.idleFor(i).Seconds()+seconds)))
		}
	}
}

// idleFor returns how long messages have waited at the same offset of a queue, by its index.
func (p progress) idleFor(i int) time.Duration {
	if p.idle == nil {
		return 0
	}
	return time.Duration(p.idle[i]) * time.Second
}

func (m *master) noteJumps(topic string, jumps []jump) {
	for _, j := range jumps[:min(len(jumps), maxJumps-len(m.jumps))] {
		j.topic = topic
		m.w.mu.Lock()
		if conn := m.w.consumers[j.group].conn; conn != nil && len(conn.Clients) == 0 {
			j.prefetched = 0 // it was offline
		}
		m.w.mu.Unlock()
		m.jumps = append(m.jumps, j)
	}
}

// checkJumps counts a jump as consumption if the broker has delivered that many more messages than
// usual, or if the group's offsets jump in normal operation. Otherwise it is a reset.
func (m *master) checkJumps(ctx context.Context) error {
	for range len(m.jumps) {
		j := m.jumps[0]
		m.jumps = m.jumps[1:]
		delivered, err := m.conn.Delivered(ctx, j.topic, j.group)
		switch {
		case err != nil: // it stays uncounted
		case float64(delivered)-j.prefetched >= deliveredShare*float64(j.messages):
			m.change(j.topic, j.group, func(p *progress) { p.consumed += j.messages })
		case time.Since(j.at) < statisticsLag:
			m.jumps = append(m.jumps, j)
		default:
			err = m.judgeUndelivered(ctx, j, delivered)
		}
		if !m.mayContinue(err) {
			return err
		}
	}
	return nil
}

// judgeUndelivered decides about a jump that the broker's deliveries do not explain. It asks for the
// group's consumers again, because a group that catches up has often only just connected.
func (m *master) judgeUndelivered(ctx context.Context, j jump, delivered int64) error {
	conn, err := m.conn.Connections(ctx, j.group)
	if err != nil {
		return err // the jump stays uncounted
	}
	// Offsets pass over messages that a filter rejects, and pull consumers commit whenever they like.
	// Nothing is known about consumers that have left, or that use a proxy.
	unknownConsumers := len(conn.Clients) == 0 && delivered > 0
	if conn.Pull || slices.Contains(conn.Filtered, j.topic) || unknownConsumers {
		m.change(j.topic, j.group, func(p *progress) { p.consumed += j.messages })
	} else {
		m.change(j.topic, j.group, func(p *progress) { p.resetAt = uint32(j.at.Unix()) })
	}
	return nil
}
