package simulation

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// report sums up a search. Its methods may be called concurrently.
type report struct {
	mu         sync.Mutex
	schedules  int
	ours, java totals
	costs      map[string]int // the number of schedules with each
	failures   []finding      // one of each kind
}

// totals are those of one twin.
type totals struct {
	harm harm
	// agreed is the number of schedules in which the nodes came to agree, and the following are the sum and the
	// maximum of the seconds that this took.
	agreed, secondsToAgree, slowest int
}

func (t *totals) add(h history, harms [topicCount][]harm) {
	t.harm.add(total(harms[:]...))
	if seconds, agree := h.secondsToAgree(); agree {
		t.agreed++
		t.secondsToAgree += seconds
		t.slowest = max(t.slowest, seconds)
	}
}

// add adds a schedule, and returns its findings that are no costs and of a new kind.
func (r *report) add(tw *twins) (news []finding) {
	found := tw.findings()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.schedules++
	r.ours.add(tw.ours, tw.ourHarm)
	r.java.add(tw.java, tw.javaHarm)
	for _, c := range costs {
		if slices.ContainsFunc(found, func(f finding) bool { return slices.Contains(costsOf(f), c.name) }) {
			r.costs[c.name]++
		}
	}
	for _, f := range unexplained(found) {
		if !slices.ContainsFunc(r.failures, f.isLike) {
			r.failures, news = append(r.failures, f), append(news, f)
		}
	}
	return news
}

// summary returns the report as a table.
func (r *report) summary(took time.Duration) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var b strings.Builder
	fmt.Fprintf(&b, "%d schedules in %v, %.1f per second\n", r.schedules, took.Round(time.Second), float64(r.schedules)/took.Seconds())
	fmt.Fprintf(&b, "%-50s %10s %10s %6s\n", "", "ours", "Java", "ratio")
	row := func(name string, ours, java float64, decimals int) {
		ratio := "-"
		if java > 0 {
			ratio = fmt.Sprintf("%.2f", ours/java)
		}
		fmt.Fprintf(&b, "%-50s %10.*f %10.*f %6s\n", name, decimals, ours, decimals, java, ratio)
	}
	for m, name := range measureNames {
		row(name, r.ours.harm[m], r.java.harm[m], 0)
	}
	row("schedules in which the nodes never agree again", float64(r.schedules-r.ours.agreed), float64(r.schedules-r.java.agreed), 0)
	row("mean seconds until they agree in the others", r.ours.meanTimeToAgree(), r.java.meanTimeToAgree(), 1)
	row("most seconds until they agree", float64(r.ours.slowest), float64(r.java.slowest), 0)
	b.WriteString("schedules with a named cost:\n")
	for _, c := range costs {
		fmt.Fprintf(&b, "%6d  %s\n", r.costs[c.name], c.name)
	}
	fmt.Fprintf(&b, "kinds of findings that no cost explains: %d", len(r.failures))
	return b.String()
}

func (t *totals) meanTimeToAgree() float64 { return float64(t.secondsToAgree) / float64(t.agreed) }
