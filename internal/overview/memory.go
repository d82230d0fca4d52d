package overview

import (
	"slices"
	"strings"
	"time"

	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/warmfile"
	"fingerpost/registry"
)

// Memory is the records and the last day. [StoreDay] and [LoadDay] convert it for the warm restart file.
type Memory struct {
	Left []Left
	// Topics are by broker. Those that it had closed for producers end with warmfile.ReadOnlySuffix.
	Topics map[string][]string
	// Expected is the topics that masters had when they left, and have not registered since.
	Expected map[string]expectation
	// Members were registered At, when the last process ended.
	Members []registry.MemberInfo
	Wiped   []string             // brokers to which writes were stopped
	Began   map[string]time.Time // since when brokers have taken no messages
	At      time.Time

	News   []entry // oldest first
	Counts counts
	Past   past
}

// expectation is the topics that are expected of a broker, and for each whether it took writes.
type expectation struct {
	Cluster string
	Topics  map[string]bool
}

func marked(topic string, writable bool) string {
	if writable {
		return topic
	}
	return topic + warmfile.ReadOnlySuffix
}

// Memory returns what the watcher knows. It must not be changed.
func (w *Watcher) Memory() *Memory {
	m := &Memory{
		At: time.Now(), Topics: make(map[string][]string), Expected: make(map[string]expectation), Began: make(map[string]time.Time),
	}
	w.withRecords(func(s *registry.Snapshot) {
		m.addRecords(w.records, s)
		m.addRegistered(s, w.records.room())
		m.News, m.Counts, m.Past = slices.Clone(w.day.news), w.day.counts, w.day.past.clone()
		m.Counts.Rows = slices.Clone(m.Counts.Rows)
	})
	return m
}

func (m *Memory) addRecords(rs records, s *registry.Snapshot) {
	m.Left = rs.left()
	for broker, r := range rs {
		m.Members = append(m.Members, r.awaited...)
		if !r.since.IsZero() {
			m.Began[broker] = r.since
		}
		expected, away := make(map[string]bool), isAway(s, broker)
		for topic, former := range r.topics {
			if former.expected {
				expected[topic] = former.writable
			}
			if away {
				m.Topics[broker] = append(m.Topics[broker], marked(topic, former.writable))
			}
		}
		if len(expected) > 0 {
			m.Expected[broker] = expectation{Cluster: r.cluster, Topics: expected}
		}
	}
}

// addRegistered adds what the next process must miss if it does not return, with room for that many topics.
func (m *Memory) addRegistered(s *registry.Snapshot, room int) {
	for _, g := range s.Groups() {
		if s.Wiped(g.Name) != nil {
			m.Wiped = append(m.Wiped, g.Name)
		}
		for _, x := range g.Members {
			m.Members = append(m.Members, s.LiveOf(x).MemberInfo)
		}
	}
	v := &convert.View{Snapshot: s}
	for t := range s.Topics() {
		if v.TopicType(t.Name) != convert.TypeNormal || len(t.Name) > maxTopicName {
			continue
		}
		for _, q := range t.Queues() {
			if room--; room < 0 {
				return
			}
			m.Topics[q.Broker] = append(m.Topics[q.Broker], marked(t.Name, takesWrites(s, t.Name, q)))
		}
	}
}

// records returns the records with which the next process begins.
func (m *Memory) records() records {
	rs := make(records)
	for _, l := range m.Left {
		rs.leave(l)
	}
	for _, member := range m.Members {
		r := rs.of(member.Name, member.Cluster)
		r.awaited = append(r.awaited, member)
	}
	for broker, topics := range m.Topics {
		r := rs.of(broker, "")
		// Releases without the field Expected expect all topics of a master that has left. gob tells an empty map from none.
		last := lastToLeave(r.left)
		expected := m.Expected == nil && last != nil && last.ID == 0 && last.Source != registry.FromREST
		for _, name := range topics {
			topic, closed := strings.CutSuffix(name, warmfile.ReadOnlySuffix)
			r.topics[topic] = formerTopic{writable: !closed, expected: expected}
		}
	}
	for broker, x := range m.Expected {
		r := rs.of(broker, x.Cluster)
		for topic, writable := range x.Topics {
			r.topics[topic] = formerTopic{writable: writable, expected: true}
		}
	}
	for broker, since := range m.Began {
		rs.of(broker, "").since = since
	}
	return rs
}

// Remember continues what an earlier process knew. It is called after the registry is restored
// and before Run.
func (w *Watcher) Remember(m *Memory) {
	if age := time.Since(m.At); age < 0 || age > dayLong {
		return
	}
	m.updateSentences()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.records, w.lastEnded, w.returnBy = m.records(), m.At, time.Now().Add(returnTime)
	w.day.news, w.day.past = m.News, m.Past
	if len(m.Counts.Rows) == len(w.day.counts.Rows) { // else an earlier version saved it
		w.day.counts = m.Counts
	}
	for _, broker := range m.Wiped {
		if w.registry.Snapshot().Wiped(broker) == nil { // else a warm restart has kept it
			revision := registry.FormatRevision(w.registry.Epoch(), 0)
			w.day.addHeadline(headline.WipeLostAtRestart(broker), revision, time.Now(), registry.Cause{Face: "server"})
		}
	}
	if n := len(m.Past.Frames); n > 0 {
		w.starts = startsOf(savedFindings(m.Past.Frames[n-1].Incidents))
	}
}
