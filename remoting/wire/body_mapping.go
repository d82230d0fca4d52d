package wire

import (
	"cmp"
	"slices"
	"strconv"
)

// TopicMapping is RocketMQ's TopicQueueMappingInfo: the logical queues of a static topic on one broker.
type TopicMapping struct {
	// Topic is the topic's name. It is omitted from the JSON if empty.
	Topic       string
	Broker      string // the broker's name, "bname"
	Scope       string // Java's default is "__global__"
	HasScope    bool   // distinguishes an empty Scope from null
	Epoch       int64
	TotalQueues int32
	Dirty       bool
	// IDs is RocketMQ's currIdMap: pairs of logical and physical queue ids, sorted by logical id.
	IDs []QueueID
}

// QueueID is a pair of ids: a static topic's logical queue, and the physical queue that stores it.
// It is an alias, so that package registry can use the same type without a conversion.
type QueueID = struct{ Logical, Physical int32 }

func compareLogicalIDs(a, b QueueID) int { return cmp.Compare(a.Logical, b.Logical) }

const defaultScope = "__global__"

// maxSafeInt is JavaScript's Number.MAX_SAFE_INTEGER. In [Strict] JSON, larger integers are written in quotes.
const maxSafeInt = 1<<53 - 1

// AppendJSON appends the mapping in the form that registrations and routes use.
func (m *TopicMapping) AppendJSON(dst []byte, d Dialect) []byte {
	dst = append(dst, '{')
	if m.Broker != "" {
		dst = appendPrefixedString(dst, `"bname":`, m.Broker)
	}

	dst = append(appendComma(dst), `"currIdMap":{`...)
	ids := sorted(m.IDs, compareLogicalIDs)
	for _, id := range ids {
		dst = appendComma(dst)
		dst = appendIntKey(dst, int64(id.Logical), d)
		dst = strconv.AppendInt(dst, int64(id.Physical), 10)
	}

	dst = append(dst, `},"dirty":`...)
	dst = strconv.AppendBool(dst, m.Dirty)
	dst = append(dst, `,"epoch":`...)
	if d == Strict && (m.Epoch > maxSafeInt || m.Epoch < -maxSafeInt) {
		dst = append(dst, '"')
		dst = strconv.AppendInt(dst, m.Epoch, 10)
		dst = append(dst, '"')
	} else {
		dst = strconv.AppendInt(dst, m.Epoch, 10)
	}

	if m.HasScope || m.Scope != "" {
		dst = appendPrefixedString(dst, `,"scope":`, m.Scope)
	}
	if m.Topic != "" {
		dst = appendPrefixedString(dst, `,"topic":`, m.Topic)
	}
	dst = appendPrefixedInt(dst, `,"totalQueues":`, m.TotalQueues)
	return append(dst, '}')
}

func (m *TopicMapping) read(r *Reader) {
	m.Scope, m.HasScope = defaultScope, true
	r.Object(
		"bname", &m.Broker,
		"topic", &m.Topic,
		"scope", func() { m.Scope, m.HasScope = r.Text() },
		"epoch", &m.Epoch,
		"totalQueues", &m.TotalQueues,
		"dirty", &m.Dirty,
		"currIdMap", func() {
			m.IDs = m.IDs[:0] // as in Java, the last of repeated members counts
			r.Each(func(id string) {
				if id == "" { // as in an array, whose elements would take four times their size in memory
					r.Fail("expected a logical queue id")
				}
				m.IDs = append(m.IDs, QueueID{int32(r.Number(id)), r.readInt32()})
			})
		},
	)
	slices.SortFunc(m.IDs, compareLogicalIDs)
}
