package overview

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/registry"
)

const (
	// stepDuration is the length of a step: the time bucket in which changes and route lookups are counted.
	stepDuration = 15 * time.Second
	// stepsPerDay is the number of steps that are kept.
	daySteps = int64(retention / stepDuration)
)

// timelineCounts has the numbers of changes and lookups of the last day.
type counts struct {
	Rows []stepCounts // the step n is in Rows[n%stepsPerDay]
	// FirstStep is the number of the step in which counting began.
	FirstStep int64
}

// stepCounts holds the counters of one step. ByHand counts the changes made by an operator.
type stepCounts struct {
	Number                  int64 // steps since the Unix epoch
	Brokers, Topics, ByHand int
	Lookups                 uint64
}

func stepOf(t time.Time) int64 { return t.UnixNano() / int64(stepDuration) }

// at returns the counters for time t. It resets them first if their slot in the ring still holds an older step.
func (c *counts) at(t time.Time) *stepCounts {
	n := stepOf(t)
	r := &c.Rows[n%daySteps]
	if r.Number < n {
		*r = stepCounts{Number: n}
	}
	return r
}

// hasBrokerChanges reports whether a broker registered, changed or went offline in the 24 hours before t.
func (c *counts) hasBrokerChanges(t time.Time) bool {
	return slices.ContainsFunc(c.Rows, func(r stepCounts) bool { return r.Brokers > 0 && r.Number > stepOf(t)-daySteps })
}

// countChange adds a change to the counters. Topics that appear or disappear together with their broker are not counted.
func (d *day) count(c *registry.Change) {
	if len(c.Members) == 1 && c.Members[0].Op == registry.OpRejected {
		return // nothing changed
	}
	r := d.counts.at(c.Time)
	r.Brokers += len(c.Members) + len(c.WritePerms)
	if len(c.Members)+len(c.WritePerms) == 0 {
		for _, x := range c.Topics {
			r.Topics += len(x.Topics)
		}
	}
	if headline.ByHand(c.Cause) {
		r.ByHand++
	}
}

// timeline returns the counts of the last hour, or of the whole day in minutes, and the times of
// trouble.
func (d *day) timeline(wholeDay bool, now time.Time) api.Timeline {
	n, width := int64(time.Hour/stepDuration), int64(1)
	if wholeDay {
		n, width = int64(retention/time.Minute), int64(time.Minute/stepDuration)
	}
	first := stepOf(now)/width - n + 1
	start := func(i int64) time.Time { return time.Unix(0, (first+i)*width*int64(stepDuration)) }
	out := api.Timeline{
		From: api.TimeOf(start(0)), StepMillis: width * stepDuration.Milliseconds(), Kept: int(max(0, d.counts.FirstStep/width-first)),
		Brokers: make([]int, n), Topics: make([]int, n), ByHand: make([]int, n), Lookups: make([]float64, n),
	}
	for _, r := range d.counts.Rows {
		i := r.Number/width - first
		if i < 0 || i >= n {
			continue
		}
		out.Brokers[i] += r.Brokers
		out.Topics[i] += r.Topics
		out.ByHand[i] += r.ByHand
		out.Lookups[i] += float64(r.Lookups)
	}
	for i, lookups := range out.Lookups { // convert totals to rates per second
		seconds := min(now.Sub(start(int64(i))), time.Duration(width)*stepDuration).Seconds()
		out.Lookups[i] = float64(int(lookups/max(1, seconds)*10)) / 10
	}
	out.Trouble = d.past.troublePeriods(out.From.Time)
	return out
}
