package wire

import (
	"cmp"
	"slices"
	"strings"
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

// RegisterBody is the body of a registration (103).
type RegisterBody struct {
	DataVersion DataVersion
	// FilterServers are those of the broker. If it is nil, which is written as an empty list,
	// the registration does not change them.
	FilterServers []string
	Topics        []TopicConfig
	// Mappings are those of static topics, by topic.
	Mappings map[string]TopicMapping
	// Skipped is the number of topics and mappings that were ignored because they had no name.
	Skipped int
}

// The limits of a registration. Java limits only the frame to 16 MiB, which is enough for about
// 65,000 topics.
const (
	maxTopics        = 1 << 18 // and mappings
	maxFilterServers = 1 << 12
)

// DecodeRegister decodes the body of a registration (103) with the given version and compressed
// field. now, in milliseconds, is the default timestamp of the data version. An empty body is a
// registration without topics whose data version is zero. The error is a *BodyError.
//
// It accepts what brokers send, and more: collections may be null or missing; topics without a name
// and mappings without a broker are counted and ignored; a zlib stream is recognized by its first
// bytes even if the header does not announce it; and one from a 5.x broker may lack the mappings.
//
// Strings of the result may be parts of body, so clone those that are kept, and leave body unchanged
// until then.
func DecodeRegister(body []byte, v Version, compressed bool, now int64) (*RegisterBody, error) {
	return new(Limits).DecodeRegister(body, v, compressed, now)
}

// DecodeRegister is [DecodeRegister] with these limits.
func (l *Limits) DecodeRegister(body []byte, v Version, compressed bool, now int64) (*RegisterBody, error) {
	b := &RegisterBody{}
	if v >= V3_0_11 {
		b.FilterServers = []string{}
	}
	if len(body) == 0 {
		return b, nil
	}
	b.DataVersion.Timestamp = now
	b.Topics = slices.Grow((*topicBuffers.Get().(*[]TopicConfig))[:0], len(body)/200) // about as many as there are
	// A copy would make a changed registration a quarter slower.
	text := unsafe.String(&body[0], len(body))
	var err error
	switch {
	case v < V3_0_11:
		err = decodeText(text, "topic table", len(text), l.applyTo(b.readTopics))
	case compressed || isZlib(body):
		err = b.inflate(body, v, l)
	default:
		err = decodeText(text, "register body", len(text), l.applyTo(b.read))
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

// maxReusedTopics is the number of topics up to which their memory is used again. More are rare.
const maxReusedTopics = 1 << 16

// topicBuffers are the topics of released bodies.
var topicBuffers = sync.Pool{New: func() any { return new([]TopicConfig) }}

// Release empties b, so that the next registration can use the memory of Topics.
func (b *RegisterBody) Release() {
	if cap(b.Topics) <= maxReusedTopics {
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
	r.Object("filterServerList", func() { b.readFilterServers(r) }, "topicConfigSerializeWrapper", func() { b.readTopics(r) })
}

// readTopics reads the topics with their data version and mappings, which is the whole body of
// older brokers.
func (b *RegisterBody) readTopics(r *Reader) {
	r.Object("dataVersion", func() { b.DataVersion.read(r) }, "topicConfigTable", func() {
		var t TopicConfig
		var before, after string // how t was written around its name; after is "" if that is unknown
		r.Each(func(string) {    // the name inside counts
			// Most topics of a broker differ only in the name.
			if name, ok := r.between(before, after); ok {
				t.Name = name
			} else {
				begin := r.i
				t.read(r)
				before, after = around(r.s[begin:r.i], t.Name)
			}
			b.addTopic(r, t)
		})
	}, "topicQueueMappingInfoMap", func() {
		r.Each(func(topic string) { b.readMapping(r, topic) })
	})
}

// around returns what stands before and after the name in a topic.
func around(topic, name string) (before, after string) {
	const field = `"topicName":"`
	i := strings.Index(topic, field+name+`"`)
	if i < 0 {
		return "", ""
	}
	i += len(field)
	return topic[:i], topic[i+len(name):]
}

// between reads the next topic if it is written like before and after around its name.
func (r *Reader) between(before, after string) (name string, ok bool) {
	rest := r.s[r.i:]
	if after == "" || !strings.HasPrefix(rest, before) {
		return "", false
	}
	rest = rest[len(before):]
	end := strings.IndexByte(rest, '"')
	if end < 0 || !strings.HasPrefix(rest[end:], after) || strings.IndexByte(rest[:end], '\\') >= 0 {
		return "", false
	}
	r.i += len(before) + end + len(after)
	return rest[:end], true
}

func (t *TopicConfig) read(r *Reader) {
	*t = TopicConfig{ReadQueues: DefaultQueues, WriteQueues: DefaultQueues, Perm: DefaultPerm}
	r.Object("topicName", &t.Name, "readQueueNums", &t.ReadQueues, "writeQueueNums", &t.WriteQueues, "perm", &t.Perm,
		"topicSysFlag", &t.SysFlag, "order", &t.Order, "attributes", func() { t.Attributes = r.fields(nil) },
		"topicFilterType", func() { t.MultiTag = r.text() == multiTag })
}

const (
	singleTag = "SINGLE_TAG"
	multiTag  = "MULTI_TAG"
)

func (b *RegisterBody) readFilterServers(r *Reader) {
	if b.FilterServers = nil; r.peek() == '[' {
		b.FilterServers = []string{}
	}
	if b.FilterServers = append(b.FilterServers, r.texts()...); len(b.FilterServers) > maxFilterServers {
		r.overLimit("filter servers", maxFilterServers)
	}
}

func (b *RegisterBody) addTopic(r *Reader, t TopicConfig) {
	switch {
	case t.Name == "":
		b.Skipped++
	case len(b.Topics) == r.maxTopics:
		r.overLimit("topics", r.maxTopics)
	default:
		b.Topics = append(b.Topics, t)
	}
}

// readMapping reads the mapping of a topic. In a compressed body, only the mapping has its name.
func (b *RegisterBody) readMapping(r *Reader, topic string) {
	var m TopicMapping
	m.read(r)
	switch topic = cmp.Or(topic, m.Topic); {
	case m.Broker == "" || topic == "":
		b.Skipped++
	case len(b.Mappings) == r.maxTopics:
		r.overLimit("mappings", r.maxTopics)
	default:
		if b.Mappings == nil {
			b.Mappings = make(map[string]TopicMapping)
		}
		b.Mappings[topic] = m
	}
}
