package overview

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/registry"
)

const (
	// step is the time in which changes and lookups are counted together.
	step = 15 * time.Second
	// daySteps is the number of steps that are kept.
	daySteps = int64(dayLong / step)
)

// counts has the numbers of changes and lookups of the last day.
type counts struct {
	Rows []row // the step n is in Rows[n%daySteps]
	// Begin is the first step that is known.
	Begin int64
}

// row is a step.
type row struct {
	Number                  int64 // of steps since 1970
	Brokers, Topics, ByHand int
	Lookups                 uint64
}

func stepOf(t time.Time) int64 { return t.UnixNano() / int64(step) }

// at returns the row of a moment, which is empty if the last one in its place is older.
func (c *counts) at(t time.Time) *row {
	n := stepOf(t)
	r := &c.Rows[n%daySteps]
	if r.Number < n {
		*r = row{Number: n}
	}
	return r
}

// hasBrokerChanges reports whether a broker came, changed or left during the day before a moment.
func (c *counts) hasBrokerChanges(t time.Time) bool {
	return slices.ContainsFunc(c.Rows, func(r row) bool { return r.Brokers > 0 && r.Number > stepOf(t)-daySteps })
}

// count counts a change. Topics that come and leave with their broker are not counted.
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
func (d *day) timeline(whole bool, now time.Time) api.Timeline {
	n, width := int64(time.Hour/step), int64(1) // in steps
	if whole {
		n, width = int64(dayLong/time.Minute), int64(time.Minute/step)
	}
	first := stepOf(now)/width - n + 1
	start := func(i int64) time.Time { return time.Unix(0, (first+i)*width*int64(step)) }
	out := api.Timeline{
		From: api.TimeOf(start(0)), StepMillis: width * step.Milliseconds(), Kept: int(max(0, d.counts.Begin/width-first)),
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
	for i, lookups := range out.Lookups { // for each second
		seconds := min(now.Sub(start(int64(i))), time.Duration(width)*step).Seconds()
		out.Lookups[i] = float64(int(lookups/max(1, seconds)*10)) / 10
	}
	out.Trouble = d.past.trouble(out.From.Time)
	return out
}
