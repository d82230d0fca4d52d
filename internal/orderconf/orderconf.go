// Package orderconf reads and writes the order configuration of a topic, such as "broker-a:4;broker-b:4".
//
// The dashboard's editor needs a parser of its own. Both are tested with testdata/cases.json.
package orderconf

import (
	"strconv"
	"strings"
)

// Entry is the part of an order configuration that names one broker.
type Entry struct {
	Broker string
	// Queues is how many queues producers choose on the broker. It is never negative.
	Queues int
	// Valid is whether the entry has a number of queues. One invalid entry leaves the Java client without any queue.
	Valid bool

	text string // as it was written
}

// NewEntry returns the entry for a number of queues on a broker.
func NewEntry(broker string, queues int) Entry {
	return parseEntry(broker + ":" + strconv.Itoa(queues))
}

// Parse returns all entries, including invalid ones. Like the Java client, it ignores semicolons at the end, and
// does not trim spaces.
func Parse(value string) []Entry {
	value = strings.TrimRight(value, ";")
	if value == "" {
		return nil
	}
	entries := make([]Entry, 0, strings.Count(value, ";")+1)
	for text := range strings.SplitSeq(value, ";") {
		entries = append(entries, parseEntry(text))
	}
	return entries
}

func parseEntry(text string) Entry {
	broker, count, _ := strings.Cut(text, ":")
	n, err := strconv.ParseInt(count, 10, 32)
	if err != nil {
		return Entry{Broker: broker, text: text}
	}
	return Entry{Broker: broker, Queues: max(0, int(n)), Valid: true, text: text}
}

// Format joins entries from [Parse] and [NewEntry]. Each stays as it was written, even if it is invalid.
func Format(entries []Entry) string {
	texts := make([]string, len(entries))
	for i, e := range entries {
		texts[i] = e.text
	}
	return strings.Join(texts, ";")
}
