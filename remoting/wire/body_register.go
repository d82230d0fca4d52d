package wire

import (
	"cmp"
	"slices"
	"sync"
	"unsafe"
)

// The defaults of a topic's configuration.
const (
	DefaultQueues = 16 // both for reading and for writing
	DefaultPerm   = 6  // read and write
)

// TopicConfig is the configuration of a topic on a broker.
type TopicConfig struct {
	Name        string
	ReadQueues  int32
	WriteQueues int32
	// Perm is a set of bits: 1 inherit, 2 write, 4 read, 8 priority.
	Perm int32
	// SysFlag is a set of bits: 1 unit, 2 unit subscription. Compressed registrations do not
	// contain it.
	SysFlag int32
	// Order is whether the topic is ordered. Compressed registrations do not contain it.
	Order bool
	// MultiTag is whether the broker filters by several tags. It is not used by name servers.
	MultiTag bool
	// Attributes are the topic's attributes, such as message.type.
	Attributes []Field
}

// RegisterBody is the body of REGISTER_BROKER.
type RegisterBody struct {
	DataVersion DataVersion
	// FilterServers lists the broker's filter servers. An empty list tells the name server to
	// remove those that the broker registered before. A nil slice tells it to keep them.
	FilterServers []string
	Topics        []TopicConfig
	// Mappings holds the queue mappings of static topics, by topic name.
	Mappings map[string]TopicMapping
	// Skipped is the number of topics and mappings that were ignored because they lacked a topic
	// name or, for a mapping, a broker name.
	Skipped int
}

// The limits of a registration. Java's only limit is the frame size of 16 MiB, which is enough for
// about 65,000 topics.
const (
	defaultMaxTopics = 1 << 18 // also limits the number of mappings
	maxFilterServers = 1 << 12
	maxAttributes    = 1 << 10 // of one topic
)

// A registration may have baseEntries members and elements, and one more for each bytesPerEntry. Brokers need at least
// 14 bytes for each. An array such as [1,1,1] needs two, and would take fifty times its size in memory.
const (
	baseEntries   = 1 << 14
	bytesPerEntry = 10
)

func maxRegisterEntries(text string) int { return baseEntries + len(text)/bytesPerEntry }

// DecodeRegister decodes the body of REGISTER_BROKER. The arguments v and compressed come from the
// request's header. If the body's data version has no timestamp, nowMillis (Unix time) is used. An
// empty body yields no topics and a zero data version. The error is a *BodyError.
//
// Decoding is lenient. Collections may be null or missing. Topics without a name and mappings without a
// broker are counted and ignored. A zlib stream is recognized by its first bytes even if compressed is
// false. A compressed body from a 5.x broker may lack the mappings.
//
// Strings in the result may point into body. Clone the strings that you keep before body is changed or reused.
func DecodeRegister(body []byte, v Version, compressed bool, nowMillis int64) (*RegisterBody, error) {
	return new(Limits).DecodeRegister(body, v, compressed, nowMillis)
}

// DecodeRegister is like the function [DecodeRegister], but enforces the limits in l.
func (l *Limits) DecodeRegister(body []byte, v Version, compressed bool, nowMillis int64) (*RegisterBody, error) {
	b := &RegisterBody{}
	if v >= V3_0_11 {
		b.FilterServers = []string{}
	}
	if len(body) == 0 {
		return b, nil
	}

	b.DataVersion.Timestamp = nowMillis
	b.Topics = slices.Grow((*topicBuffers.Get().(*[]TopicConfig))[:0], len(body)/200) // a topic takes about 200 bytes

	// Read the body in place. A copy would make handling a changed registration about 25% slower.
	text := unsafe.String(&body[0], len(body))
	var err error
	switch {
	case v < V3_0_11:
		err = decodeText(text, "topic table", maxRegisterEntries(text), l.withTopicLimit(b.readTopics))
	case compressed || isZlib(body):
		err = b.decodeCompressed(body, v, l)
	default:
		err = decodeText(text, "register body", maxRegisterEntries(text), l.withTopicLimit(b.read))
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

// maxPooledTopics is the capacity of the largest buffer that is returned to a pool. Larger registrations are rare.
const maxPooledTopics = 1 << 16

// topicBuffers pools the Topics slices of released bodies; see [RegisterBody.Release].
var topicBuffers = sync.Pool{New: func() any { return new([]TopicConfig) }}

// Release lets a later registration reuse the memory of b.Topics. b must not be used afterwards.
func (b *RegisterBody) Release() {
	if cap(b.Topics) <= maxPooledTopics {
		clear(b.Topics)
		*b = RegisterBody{Topics: b.Topics}
		topicBuffers.Put(&b.Topics)
	}
}

// read reads the body sent by brokers from 3.0.11 on.
func (b *RegisterBody) read(r *Reader) {
	if r.peek() != '{' {
		r.Fail("expected {")
	}
	r.Object(
		"filterServerList", func() { b.readFilterServers(r) },
		"topicConfigSerializeWrapper", func() { b.readTopics(r) },
	)
}

// readTopics reads a TopicConfigSerializeWrapper: the topics with their data version and mappings. Brokers
// before 3.0.11 send it as the whole body.
func (b *RegisterBody) readTopics(r *Reader) {
	r.Object("dataVersion", func() { b.DataVersion.read(r) }, "topicConfigTable", func() {
		known := make(knownConfigs)
		r.Each(func(string) { b.addTopic(r, known.readTopic(r)) }) // the key is ignored in favor of the topicName field
	}, "topicQueueMappingInfoMap", func() {
		r.Each(func(topic string) { b.readMapping(r, topic) })
	})
}

// read reads a topic, and returns the position that follows its name.
func (t *TopicConfig) read(r *Reader) (afterName int) {
	*t = TopicConfig{ReadQueues: DefaultQueues, WriteQueues: DefaultQueues, Perm: DefaultPerm}
	readName := func() {
		t.Name = r.textOrEmpty()
		afterName = r.pos
	}

	r.Object(
		"topicName", readName,
		"readQueueNums", &t.ReadQueues,
		"writeQueueNums", &t.WriteQueues,
		"perm", &t.Perm,
		"topicSysFlag", &t.SysFlag,
		"order", &t.Order,
		"attributes", func() { t.Attributes = readAttributes(r) },
		"topicFilterType", func() { t.MultiTag = r.textOrEmpty() == multiTag },
	)
	return afterName
}

// readAttributes reads the attributes of a topic, skipping null values.
func readAttributes(r *Reader) (attributes []Field) {
	r.Each(func(name string) {
		if value, ok := r.Text(); ok {
			attributes = append(attributes, Field{name, value})
		}
		if len(attributes) > maxAttributes {
			r.failOverLimit("attributes of a topic", maxAttributes)
		}
	})
	// Topics with equal configurations share their attributes. Clip makes a later append copy them.
	return slices.Clip(attributes)
}

const (
	singleTag = "SINGLE_TAG"
	multiTag  = "MULTI_TAG"
)

func (b *RegisterBody) readFilterServers(r *Reader) {
	if b.FilterServers = nil; r.peek() == '[' {
		b.FilterServers = []string{}
	}
	if b.FilterServers = append(b.FilterServers, r.readStrings()...); len(b.FilterServers) > maxFilterServers {
		r.failOverLimit("filter servers", maxFilterServers)
	}
}

func (b *RegisterBody) addTopic(r *Reader, t TopicConfig) {
	switch {
	case t.Name == "":
		b.Skipped++
	case len(b.Topics) == r.maxTopics:
		r.failOverLimit("topics", r.maxTopics)
	default:
		b.Topics = append(b.Topics, t)
	}
}

// readMapping reads the queue mapping of a static topic. topic is the mapping's JSON key. A
// compressed body has no keys, so there topic is "" and the name comes from the mapping itself.
func (b *RegisterBody) readMapping(r *Reader, topic string) {
	var m TopicMapping
	m.read(r)
	// Queue ids do not count, because they take little memory and a broker writes one in as few as four bytes.
	r.entriesRead -= len(m.IDs)

	switch topic = cmp.Or(topic, m.Topic); {
	case m.Broker == "" || topic == "":
		b.Skipped++
	case len(b.Mappings) == r.maxTopics:
		r.failOverLimit("mappings", r.maxTopics)
	default:
		if b.Mappings == nil {
			b.Mappings = make(map[string]TopicMapping)
		}
		b.Mappings[topic] = m
	}
}
