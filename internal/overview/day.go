package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fingerpost/api"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

const (
	// dayLong is how long everything is remembered.
	dayLong = 24 * time.Hour
	// maxLeft is the maximum number of members that left and are remembered.
	maxLeft = 2000
	// returnTime is how long after a start brokers have to register again. They do so once a minute
	// at least. Those of a restored registry expire later.
	returnTime = 75 * time.Second
)

// Left is a member that left and has not come back.
type Left struct {
	registry.MemberInfo
	At     time.Time
	Reason api.Sentence
}

// Memory is what happened in the last day. It can be saved with encoding/gob for the next process.
type Memory struct {
	Left   []Left
	Topics map[string][]string // by broker, when the last process ended
	News   []entry             // oldest first
	Counts counts
	Past   past
	// Expected is the topics that masters had when they left, and have not registered since.
	Expected expectedTopics
	// Members were registered At, when the last process ended.
	Members []registry.MemberInfo
	Wiped   []string // brokers to which writes were stopped
	// Began is since when brokers keep clients from some topic. It is replaced, not changed.
	Began map[string]time.Time
	At    time.Time
}

// day is the memory in use. Watcher.mu guards it.
type day struct {
	Memory
	lookups uint64    // when they were last counted
	due     time.Time // when Members must be back, zero after that
}

func newDay(now time.Time) day {
	return day{Memory: Memory{Counts: counts{Rows: make([]row, daySteps), Begin: stepOf(now)}}}
}

// add takes in a change. s is the state after it, or a later one.
func (d *day) add(c *registry.Change, s *registry.Snapshot) {
	vacated := make(map[string]int64) // old ids of addresses that have a new one
	for i := range c.Members {
		switch m := &c.Members[i]; {
		case m.Op == registry.OpRejected, m.OfProbe():
		case m.After == nil && m.Code == "address-moved":
			vacated[m.Before.Addr] = m.ID
		case m.Op == registry.OpDeleted && m.Code == "" && m.Before.Source == registry.FromREST:
			// A service that unregisters is not missed.
		case m.After == nil:
			d.leave(Left{*m.Before, c.Time, headline.Departure(m, c.Cause)})
		default:
			d.arrive(m, vacated, c.Time)
		}
	}
	d.addHeadline(headline.Summarize(c), registry.FormatRevision(s.Epoch, c.Revision), c.Time, c.Cause)
	d.count(c)
}

// leave remembers a member that left.
func (d *day) leave(l Left) {
	d.Left = slices.DeleteFunc(d.Left, func(x Left) bool { return x.Name == l.Name && (x.ID == l.ID || x.Addr == l.Addr) })
	d.Left = append(d.Left, l)
	if len(d.Left) > maxLeft {
		d.Left = slices.Delete(d.Left, 0, 1)
	}
}

// arrive forgets who is back: the same address, or another one in its place. A slave that becomes
// the master leaves its own place to the old master. Slaves are alike: a new one with another id
// is the replacement of one that left.
func (d *day) arrive(m *registry.MemberChange, vacated map[string]int64, at time.Time) {
	is, was := m.After, m.Before
	from, moved := vacated[is.Addr]
	if was != nil && was.Addr == is.Addr && was.ID != is.ID {
		from, moved = was.ID, true
	}
	find := func(fits func(*Left) bool) int {
		return slices.IndexFunc(d.Left, func(l Left) bool { return l.Name == is.Name && fits(&l) })
	}
	back := find(func(l *Left) bool { return l.Addr == is.Addr })
	if back < 0 && !moved {
		back = find(func(l *Left) bool { return l.ID == is.ID })
	}
	if back < 0 && !moved && was == nil && is.ID > 0 {
		back = find(func(l *Left) bool { return l.ID > 0 })
	}
	if back >= 0 {
		d.Left = slices.Delete(d.Left, back, back+1)
	}
	if !moved {
		return
	}
	if i := find(func(l *Left) bool { return l.ID == is.ID }); i >= 0 {
		d.Left[i].ID = from
	}
	if was != nil && was.Addr != is.Addr {
		old := *was
		old.ID = from
		d.leave(Left{old, at, lang.Say("replaced by another broker")})
	}
}

// left returns the members that left and are not back, sorted by name and id.
func (d *day) left() []Left {
	since := time.Now().Add(-dayLong)
	d.Left = slices.DeleteFunc(d.Left, func(l Left) bool { return l.At.Before(since) })
	out := slices.Clone(d.Left)
	slices.SortFunc(out, func(a, b Left) int { return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return out
}

// Left returns the members that left within the last day and are not back, sorted by name and id.
func (w *Watcher) Left() []Left {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	return w.day.left()
}

// LeftWith returns the sorted names of the brokers that left and had the topic.
func (w *Watcher) LeftWith(topic string) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	return w.gone.byTopic(w.registry.Snapshot(), func(name string, _ bool) bool { return name == topic })[topic]
}

// LeftByTopic returns, for all topics, the sorted names of the brokers that left and had them.
func (w *Watcher) LeftByTopic() map[string][]string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.catchUp()
	return w.gone.byTopic(w.registry.Snapshot(), func(string, bool) bool { return true })
}

// awaited returns the members that have not returned since a restart.
func (d *day) awaited(s *registry.Snapshot) []registry.MemberInfo {
	return slices.DeleteFunc(slices.Clone(d.Members), func(m registry.MemberInfo) bool {
		g := s.Group(m.Name)
		return g != nil && (g.Addr(m.ID) != "" || slices.ContainsFunc(g.Members, func(x registry.Member) bool { return x.Addr == m.Addr })) ||
			slices.ContainsFunc(d.Left, func(l Left) bool { return l.Name == m.Name && l.Addr == m.Addr })
	})
}

// checkReturned remembers who did not return after a restart, with their topics.
func (d *day) checkReturned(now time.Time, s *registry.Snapshot, topics goneTopics) {
	if d.due.IsZero() || now.Before(d.due) {
		return
	}
	for _, m := range d.awaited(s) {
		d.leave(Left{m, d.At, lang.Say("not registered since the name server restarted")})
		if s.BrokerTopicCount(m.Name) == 0 && topics[m.Name] == nil {
			topics[m.Name] = d.Topics[m.Name]
		}
	}
	d.due, d.Members, d.Topics = time.Time{}, nil, nil
}
