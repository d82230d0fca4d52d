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
	// settleTime is how long after a restart or a failover a jump proves nothing.
	settleTime = reconnectTime + time.Minute
)

// jump is a sudden move of a group's offsets: a burst of consumption, or a reset.
type jump struct {
	topic, group string
	messages     int64
	backwards    bool
	// prefetched is how many messages clients fetch in a minute anyway, whether or not they consume them.
	prefetched float64
	at         time.Time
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
		if j.backwards {
			m.noteReset(ctx, j)
			continue
		}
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
	// Clients may have finished what they had fetched, and what they have fetched since.
	fetched, isKnown := m.w.unfinished(j.group, j.topic, m.name, conn.Clients)
	mayBeFinished := !isKnown || float64(fetched+delivered) >= deliveredShare*float64(j.messages)
	switch {
	case conn.Pull || slices.Contains(conn.Filtered, j.topic) || unknownConsumers:
		m.change(j.topic, j.group, func(p *progress) { p.consumed += j.messages })
	case !mayBeFinished:
		m.noteReset(ctx, j)
	}
	return nil
}

// noteReset records a jump as a reset, unless a restart or a failover may explain it. After those, offsets
// move without deliveries, and the broker's statistics are incomplete.
func (m *master) noteReset(ctx context.Context, j jump) {
	if m.report().runtimeAt < j.at.UnixMilli() {
		m.askRuntime(ctx)
	}
	s := m.report()
	startedAt := moment(s.runtime, "bootTimestamp")
	justStarted := startedAt != nil && j.at.Sub(startedAt.Time) < settleTime
	if s.runtimeErr == nil && !justStarted && j.at.Sub(m.interruptedAt) >= settleTime {
		m.change(j.topic, j.group, func(p *progress) { p.resetAt = uint32(j.at.Unix()) })
	}
}
