package traffic

import (
	"cmp"
	"context"
	"slices"
	"time"
)

const (
	// delayInterval is the time between two requests for the delay of a group.
	delayInterval = time.Minute
	// computedDelayInterval replaces delayInterval while a group does not advance: its delay then grows with
	// the clock. Otherwise retired groups, whose offsets brokers keep, would use up the maxDelays requests of a round.
	computedDelayInterval = 30 * time.Minute
)

// carryDelay keeps the age of the oldest message until it is requested again.
func (r *reading) carryDelay(p *progress, old *reading, before progress) {
	advanced := before.advanced || p.out > 0 || p.lag < before.lag // lag also falls when messages expire
	outdated := advanced && r.at/1000-int64(before.delayAt) >= int64(maxPause.Seconds())
	if p.lag == 0 || outdated {
		return
	}

	p.delay = before.delay
	p.delayAt = before.delayAt
	p.advanced = advanced
	if p.delay > 0 && p.out == 0 { // what is not consumed grows older
		p.delay += float32(max(0, r.at-max(old.at, 1000*int64(p.delayAt))))
	}
}

// isDelayDue reports whether to request the delay. now is in seconds since 1970.
func (p progress) isDelayDue(now uint32) bool {
	interval := delayInterval
	if p.delay > 0 && !p.advanced {
		interval = computedDelayInterval
	}
	return p.lag > 0 && float64(now-p.delayAt) >= interval.Seconds()
}

// askDelays asks for the age of waiting messages, beginning with the delays that were requested longest ago. Groups
// that consume and keep up come last.
func (m *master) askDelays(ctx context.Context) error {
	type late struct {
		topic string
		*progress
	}

	var behind, keepingUp []late
	now := uint32(time.Now().Unix())
	for topic, r := range m.topics {
		for i := range r.groups {
			switch p := &r.groups[i]; {
			case !p.isDelayDue(now):
			case m.onSlave && (p.oldOffset || !m.slaveCopiesOffsets): // the slave would measure from its own, older offsets
			case p.out > 0 && isUsual(p.lag, r.in):
				keepingUp = append(keepingUp, late{topic: topic, progress: p})
			default:
				behind = append(behind, late{topic: topic, progress: p})
			}
		}
	}

	oldestFirst := func(a, b late) int { return cmp.Or(cmp.Compare(a.delayAt, b.delayAt), cmp.Compare(b.lag, a.lag)) }
	slices.SortFunc(behind, oldestFirst)
	slices.SortFunc(keepingUp, oldestFirst)
	all := slices.Concat(behind, keepingUp)
	for _, q := range all[:min(maxDelays, len(all))] {
		sentAt := time.Now()
		delay, err := m.conn.Delay(ctx, q.topic, q.group.Value())
		m.noteResponseTime(sentAt, err)

		m.change(q.topic, q.group.Value(), func(p *progress) {
			if p.delayAt = now; err == nil {
				p.delay = cmp.Or(float32(delay.Milliseconds()), -1) // messages wait, so 0 is not their age
				p.advanced = false
			}
		})
		if !m.mayContinue(err) {
			return err
		}
	}
	return nil
}
