package brokers

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
	"unique"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// The codes of requests that brokers serve and name servers do not.
const (
	putTopic       wire.RequestCode = 17
	getTopics      wire.RequestCode = 21
	getRuntime     wire.RequestCode = 28
	getPositions   wire.RequestCode = 43
	getEnds        wire.RequestCode = 202
	getConnections wire.RequestCode = 203
	deleteTopic    wire.RequestCode = 215
	getDelay       wire.RequestCode = 303
	getStatistics  wire.RequestCode = 315
	getTopic       wire.RequestCode = 351 // from 5.0 on
)

// fields returns the fields of a request, given alternating names and values.
func fields(pairs ...string) wire.Fields {
	var f wire.Fields
	for p := range slices.Chunk(pairs, 2) {
		f = append(f, wire.Field{Name: p[0], Value: p[1]})
	}
	return f
}

// Runtime returns what the broker says about itself (request 28). It costs a broker of 5.x 100 ms
// of CPU time.
func (b *Broker) Runtime(ctx context.Context) (*Runtime, error) {
	rt := &Runtime{Table: map[string]string{}}
	version, err := b.ask(ctx, getRuntime, nil, rt.read)
	if err != nil {
		return nil, err
	}
	rt.Version = version.String()
	return rt, nil
}

// These limits bound what is kept of a response. Real brokers send much less.
const (
	maxText    = 1 << 10
	maxEntries = 256
)

// kept returns a copy of a text, so that the rest of the answer does not stay in memory. A text that is too
// long becomes "".
func kept(text string) string {
	if len(text) > maxText {
		return ""
	}
	return strings.Clone(text)
}

func (rt *Runtime) read(r *wire.Reader) {
	r.Object("table", func() {
		r.Each(func(name string) {
			if text, _ := r.Text(); len(rt.Table) < maxEntries {
				rt.Table[kept(name)] = kept(text)
			}
		})
	})
}

// Positions returns the positions of all consumer groups that ever committed one (request 43). For
// the lag, ask for them before the ends.
func (b *Broker) Positions(ctx context.Context) (Positions, error) {
	all := Positions{}
	if _, err := b.ask(ctx, getPositions, nil, all.read); err != nil {
		return nil, err
	}
	return all, nil
}

func (p Positions) read(r *wire.Reader) {
	r.Object("offsetTable", func() { p.readTable(r) })
}

func (p Positions) readTable(r *wire.Reader) {
	var queues []Position // memory for one group
	r.Each(func(name string) {
		topic, group, _ := strings.Cut(name, "@")
		if group == "" || len(group) > maxText || strings.Contains(group, "@") {
			return // "@" means a broadcasting client, which says nothing about its group
		}

		queues = queues[:0]
		r.Each(func(id string) {
			queues = append(queues, Position{QueueID: int32(r.Number(id)), Next: r.Int()})
		})
		slices.SortFunc(queues, func(a, b Position) int { return cmp.Compare(a.QueueID, b.QueueID) })
		group = unique.Make(group).Value() // one copy for all topics, which does not keep the whole answer
		p[topic] = append(p[topic], GroupPositions{Group: group, Queues: slices.Clone(queues)})
	})
}

// Ends returns the ends of a topic's queues by their number (request 202).
func (b *Broker) Ends(ctx context.Context, topic string) ([]QueueEnds, error) {
	all := make(ends, 0, 8) // most topics have no more queues
	if _, err := b.ask(ctx, getEnds, fields("topic", topic), all.read); err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b QueueEnds) int { return cmp.Compare(a.QueueID, b.QueueID) })
	return all, nil
}

type ends []QueueEnds

func (all *ends) read(r *wire.Reader) {
	r.Object("offsetTable", func() {
		r.Each(func(queue string) {
			e := QueueEnds{QueueID: -1}
			last := int64(0)
			if wire.Decode(queue, "queue", func(r *wire.Reader) { r.Object("queueId", &e.QueueID) }) != nil || e.QueueID < 0 {
				r.Fail("expected a queue as name")
			}
			r.Object("minOffset", &e.Min, "maxOffset", &e.Max, "lastUpdateTimestamp", &last)
			if e.Min > e.Max {
				e.Min = 0 // the lowest offset is unknown, so the lag counts from the consumer offset, as in mqadmin
			}
			if last > 0 {
				e.Last = time.UnixMilli(last)
			}
			*all = append(*all, e)
		})
	})
}

// Delay returns the age of the oldest message that a group has not consumed, 0 if there is none or
// the broker does not tell: it looks at write queues only (request 303).
func (b *Broker) Delay(ctx context.Context, topic, group string) (time.Duration, error) {
	var most delay
	if _, err := b.ask(ctx, getDelay, fields("topic", topic, "group", group), most.read); err != nil {
		return 0, err
	}
	return time.Duration(most) * time.Millisecond, nil
}

// Statistics that the broker keeps. The keys are TOPIC, and TOPIC@GROUP.
const (
	BytesIn  = "TOPIC_PUT_SIZE"
	BytesOut = "GROUP_GET_SIZE"
)

// Delivered returns how many messages of a topic the broker has delivered to a group in the last
// minute (request 315).
func (b *Broker) Delivered(ctx context.Context, topic, group string) (int64, error) {
	minute, err := b.LastMinute(ctx, "GROUP_GET_NUMS", topic+"@"+group)
	return int64(minute.Sum), err
}

// delay is the largest delay of a queue in milliseconds.
type delay int64

// maxDelay is a year. For queues where a group has no offset, or one whose message is deleted,
// brokers say that the delay is the time since 1970.
const maxDelay = 365 * 24 * 60 * 60 * 1000

func (d *delay) read(r *wire.Reader) {
	r.Object("consumeTimeSpanSet", func() {
		r.Each(func(string) {
			var ms, oldest int64
			r.Object("delayTime", &ms, "minTimeStamp", &oldest)
			if ms > maxDelay && oldest > 0 {
				ms -= oldest // the age of the oldest stored message, by the broker's clock
			}
			if ms <= maxDelay {
				*d = max(*d, delay(ms))
			}
		})
	})
}

// Connections returns the connected consumers of a group, without those of a proxy (request 203).
func (b *Broker) Connections(ctx context.Context, group string) (*Connections, error) {
	c := &Connections{}
	_, err := b.ask(ctx, getConnections, fields("consumerGroup", group), c.read)
	if err != nil && !nsclient.Is(err, notOnline) {
		return nil, err
	}
	slices.Sort(c.Topics)
	return c, nil
}

func (c *Connections) read(r *wire.Reader) {
	var model, how string
	r.Object("messageModel", &model, "consumeType", &how, "connectionSet", func() {
		r.Each(func(string) {
			var one Client
			var version int32
			r.Object("clientId", &one.ID, "clientAddr", &one.Addr, "language", &one.Language, "version", &version)
			one.ID = kept(one.ID)
			one.Addr = kept(one.Addr)
			one.Language = kept(one.Language)
			one.Version = wire.Version(version).String()
			c.Clients = append(c.Clients, one)
		})
	}, "subscriptionTable", func() {
		r.Each(func(name string) {
			c.Topics = append(c.Topics, kept(name))
		})
	})

	c.Broadcasting = model == "BROADCASTING"
	c.Pop = how == "CONSUME_POP"
	c.Push = how == "CONSUME_PASSIVELY"
	c.Pull = how == "CONSUME_ACTIVELY"
}
