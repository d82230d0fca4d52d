package wire

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
)

const (
	maxInflated = 32 << 20
	// minInflated bytes are always allowed, and inflatedPerByte for each byte of the compressed
	// body. Topics with long names that differ in a number need half of that.
	minInflated     = 64 << 10
	inflatedPerByte = 128
)

// isZlib reports whether b starts like a zlib stream: deflate, and a check value that makes the
// first two bytes a multiple of 31. JSON never does.
func isZlib(b []byte) bool {
	return len(b) >= 2 && b[0] == 0x78 && (uint(b[0])<<8|uint(b[1]))%31 == 0
}

// inflate decodes the compressed form of a registration, a zlib stream. Inside, every length and
// count is an int32:
//
//	length, bytes       data version, JSON
//	N                   number of topics
//	N × length, bytes   a topic as text: name, read queues, write queues, permission
//	                    and filter type, one blank between two, and from 5.0 on the
//	                    attributes as JSON
//	length, bytes       filter servers, a JSON array
//	M                   number of static-topic mappings, from 5.0 on
//	M × length, bytes   a mapping, JSON; its topic field is its name
func (b *RegisterBody) inflate(body []byte, v Version, limits *Limits) error {
	most := min(cmp.Or(limits.Inflated, maxInflated), minInflated+inflatedPerByte*len(body))
	text, err := inflateText(body, most)
	r := &entryReader{rest: text}
	r.entries, r.maxTopics = len(text), limits.topics()
	switch {
	case errors.Is(err, errInflatedTooLarge):
		r.overLimit("bytes when inflated", most)
	case err != nil:
		r.Fail("the compressed body is damaged: " + err.Error())
	}
	r.entry(func() { b.DataVersion.read(&r.Reader) })
	b.readTopicTexts(r)
	r.entry(func() { b.readFilterServers(&r.Reader) })
	if v >= V5_0_0 && r.rest != "" {
		r.each(r.number(), func() { b.readMapping(&r.Reader, "") })
	}
	return r.result("register body")
}

// entryReader reads the entries of a compressed registration. Its Reader is that of the current one.
type entryReader struct {
	Reader
	rest string
}

// number reads a length or a count.
func (r *entryReader) number() int {
	if len(r.rest) < 4 {
		r.Fail("the compressed body ends early")
		return 0
	}
	n := int32(binary.BigEndian.Uint32([]byte(r.rest[:4])))
	r.rest = r.rest[4:]
	return int(n)
}

// entry reads a length and that many bytes, which read decodes. None are null.
func (r *entryReader) entry(read func()) {
	size := r.number()
	if size < 0 || size > len(r.rest) {
		r.Fail("invalid length in the compressed body")
	}
	if r.err != nil {
		return
	}
	r.s, r.i, r.rest = cmp.Or(validUTF8(r.rest[:size]), "null"), 0, r.rest[size:]
	read()
	r.end()
}

// each reads n entries.
func (r *entryReader) each(n int, read func()) {
	if n < 0 {
		r.Fail("negative count in the compressed body")
	}
	for ; n > 0 && r.err == nil; n-- {
		r.entry(read)
	}
}

// nameSets are empty sets of topic names, whose memory is used again.
var nameSets sync.Pool

// readTopicTexts reads a count and that many topics in text form. Their words are separated by
// single blanks, so a name with a blank is refused, and so is a name that was there before: brokers
// send each topic once.
func (b *RegisterBody) readTopicTexts(r *entryReader) {
	const shortEntry = 32 // bytes; bounds the memory that a false count reserves
	count := r.number()
	likely := max(0, min(count, r.maxTopics, len(r.rest)/shortEntry))
	b.Topics = slices.Grow(b.Topics, likely)
	names, ok := nameSets.Get().(map[string]struct{})
	if !ok {
		names = make(map[string]struct{}, likely)
	}
	var known knownSettings
	r.each(count, func() {
		name, settings, _ := strings.Cut(r.s, " ")
		t := known.read(&r.Reader, settings)
		t.Name = name
		before := len(names)
		if names[name] = struct{}{}; len(names) == before {
			r.Fail("a topic appears twice")
		}
		b.addTopic(&r.Reader, t)
	})
	if max(likely, len(names)) <= maxReusedTopics {
		clear(names)
		nameSets.Put(names)
	}
}

// topicSettings is what follows the name of a topic in text form.
type topicSettings struct {
	text       string
	attributes string // a part of text
	config     TopicConfig
}

// knownSettings are the settings that were parsed last. The topics of a broker have only a few
// different ones.
type knownSettings struct {
	recent [8]topicSettings
	parsed int
}

// read returns the settings in text, and leaves r where parsing them does.
func (k *knownSettings) read(r *Reader, text string) TopicConfig {
	for i := range min(k.parsed, len(k.recent)) {
		if s := &k.recent[i]; s.text == text {
			r.s = cmp.Or(s.attributes, r.s)
			r.i = len(r.s)
			return s.config
		}
	}
	s := parseTopicSettings(r, text)
	k.recent[k.parsed%len(k.recent)] = s
	k.parsed++
	return s.config
}

// parseTopicSettings ignores invalid attributes and additional words, like Java.
func parseTopicSettings(r *Reader, text string) topicSettings {
	rest := text
	word := func() (first string) {
		first, rest, _ = strings.Cut(rest, " ")
		return first
	}
	var t TopicConfig
	numbers := [3]string{word(), word(), word()}
	filter, attributes := word(), word()
	if attributes != "" {
		r.s = attributes
		// Topics share the list, so appending to it must make a copy.
		if t.Attributes = slices.Clip(r.fields(nil)); r.err != nil {
			t.Attributes, r.err = nil, nil
		}
	}
	r.i = len(r.s)
	for i, to := range []*int32{&t.ReadQueues, &t.WriteQueues, &t.Perm} {
		n, err := strconv.ParseInt(numbers[i], 10, 32)
		if err != nil {
			r.Fail("expected a number")
		}
		*to = int32(n)
	}
	if t.MultiTag = filter == multiTag; !t.MultiTag && filter != singleTag {
		r.Fail("unknown filter type")
	}
	return topicSettings{text: text, attributes: attributes, config: t}
}
