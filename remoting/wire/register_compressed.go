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
	defaultMaxInflated = 32 << 20
	// To stop zip bombs, a body may inflate to at most baseInflatedLimit bytes plus
	// maxInflationRatio times its compressed size. Real registrations fit: even long topic names
	// that differ only in a number compress by only about 64:1.
	baseInflatedLimit = 64 << 10
	maxInflationRatio = 128
)

// isZlib reports whether b starts with a zlib header: the deflate method, and a check value that makes the
// first two bytes a multiple of 31. JSON never starts that way.
func isZlib(b []byte) bool {
	return len(b) >= 2 && b[0] == 0x78 && (uint(b[0])<<8|uint(b[1]))%31 == 0
}

func (l *Limits) maxInflated(body []byte) int {
	return min(cmp.Or(l.Inflated, defaultMaxInflated), baseInflatedLimit+maxInflationRatio*len(body))
}

// InflatedSize returns the size of a compressed registration after decompression, without keeping the content. It
// returns 0 if body is not compressed, is damaged, or inflates to more than the decoder accepts.
func (l *Limits) InflatedSize(body []byte) int {
	if len(body) == 0 || body[0] == '{' {
		return 0
	}
	var size byteCounter
	if inflateTo(&size, body, l.maxInflated(body)) != nil {
		return 0
	}
	return int(size)
}

// decodeCompressed decodes the compressed form of a registration, a zlib stream. Inside, every length and
// count is an int32:
//
//	length, bytes       data version, JSON
//	N                   number of topics
//	N × length, bytes   a topic as text: name, read queues, write queues, permission
//	                    and filter type, separated by spaces, and from 5.0 on the
//	                    attributes as JSON
//	length, bytes       filter servers, a JSON array
//	M                   number of static-topic mappings, from 5.0 on
//	M × length, bytes   a mapping as JSON, which includes the topic name
func (b *RegisterBody) decodeCompressed(body []byte, v Version, limits *Limits) error {
	maxSize := limits.maxInflated(body)
	text, err := inflateToString(body, maxSize)
	r := &entryReader{rest: text}
	r.entryLimit = maxRegisterEntries(text)
	r.maxTopics = limits.maxTopics()
	switch {
	case errors.Is(err, errInflatedTooLarge):
		r.failOverLimit("bytes when inflated", maxSize)
	case err != nil:
		r.Fail("the compressed body is damaged: " + err.Error())
	}

	r.readEntry(func() { b.DataVersion.read(&r.Reader) })
	b.readTextFormatTopics(r)
	r.readEntry(func() { b.readFilterServers(&r.Reader) })
	if v >= V5_0_0 && r.rest != "" {
		r.readEntries(r.readLengthOrCount(), func() { b.readMapping(&r.Reader, "") })
	}
	return r.bodyError("register body")
}

// entryReader reads the length-prefixed entries of an inflated registration. The embedded Reader reads the
// current entry.
type entryReader struct {
	Reader
	rest string
}

func (r *entryReader) readLengthOrCount() int {
	if len(r.rest) < 4 {
		r.Fail("the compressed body ends early")
		return 0
	}
	n := int32(binary.BigEndian.Uint32([]byte(r.rest[:4])))
	r.rest = r.rest[4:]
	return int(n)
}

// readEntry reads one length-prefixed entry and calls read to decode it. An empty entry is treated as JSON null.
func (r *entryReader) readEntry(read func()) {
	size := r.readLengthOrCount()
	if size < 0 || size > len(r.rest) {
		r.Fail("invalid length in the compressed body")
	}
	if r.err != nil {
		return
	}

	r.input = cmp.Or(toValidUTF8(r.rest[:size]), "null")
	r.pos = 0
	r.rest = r.rest[size:]
	read()
	r.expectEnd()
}

func (r *entryReader) readEntries(n int, read func()) {
	if n < 0 {
		r.Fail("negative count in the compressed body")
	}
	for ; n > 0 && r.err == nil; n-- {
		r.readEntry(read)
	}
}

// topicNameSetPool pools the maps that readTextFormatTopics uses to detect duplicate topic names.
var topicNameSetPool sync.Pool

// readTextFormatTopics reads a count and that many topics, such as "orders 8 8 6 SINGLE_TAG".
// Spaces separate the fields, so a name that contains a space is refused. A duplicate name is
// refused too, because brokers send each topic once.
func (b *RegisterBody) readTextFormatTopics(r *entryReader) {
	// shortEntrySize is a low estimate of the bytes per topic. It bounds countHint by the size of the
	// input, so that a forged count cannot cause a huge allocation.
	const shortEntrySize = 32
	count := r.readLengthOrCount()
	countHint := max(0, min(count, r.maxTopics, len(r.rest)/shortEntrySize))
	b.Topics = slices.Grow(b.Topics, countHint)

	seenNames, ok := topicNameSetPool.Get().(map[string]struct{})
	if !ok {
		seenNames = make(map[string]struct{}, countHint)
	}

	cache := make(settingsCache)
	r.readEntries(count, func() {
		name, settings, _ := strings.Cut(r.input, " ")
		t := cache.getOrParse(&r.Reader, settings)
		t.Name = name

		oldCount := len(seenNames)
		if seenNames[name] = struct{}{}; len(seenNames) == oldCount {
			r.Fail("a topic appears twice")
		}
		b.addTopic(&r.Reader, t)
	})

	if max(countHint, len(seenNames)) <= maxPooledTopics {
		clear(seenNames)
		topicNameSetPool.Put(seenNames)
	}
}

// topicSettings is what follows the name of a topic in text form.
type topicSettings struct {
	attributes string // the topic attributes as unparsed JSON
	config     TopicConfig
}

// settingsCache holds the topicSettings of one registration by their text, as [knownConfigs] does for JSON.
type settingsCache map[string]topicSettings

// getOrParse parses text, the settings of a topic, or takes the result from the cache. Either way,
// it leaves r at the end of the current entry.
func (c settingsCache) getOrParse(r *Reader, text string) TopicConfig {
	if s, ok := c[text]; ok {
		r.input = cmp.Or(s.attributes, r.input)
		r.pos = len(r.input)
		return s.config
	}
	s := parseTopicSettings(r, text)
	if len(c) < maxKnownConfigs {
		c[text] = s
	}
	return s.config
}

// parseTopicSettings parses the text after a topic's name. Like Java, it ignores invalid attributes and extra words.
func parseTopicSettings(r *Reader, text string) topicSettings {
	rest := text
	nextWord := func() (first string) {
		first, rest, _ = strings.Cut(rest, " ")
		return first
	}

	var t TopicConfig
	numbers := [3]string{nextWord(), nextWord(), nextWord()}
	filterType := nextWord()
	attributes := nextWord()
	if attributes != "" {
		r.input = attributes
		if t.Attributes = readAttributes(r); r.err != nil && !r.err.Limit {
			t.Attributes, r.err = nil, nil
		}
	}
	r.pos = len(r.input)

	for i, target := range []*int32{&t.ReadQueues, &t.WriteQueues, &t.Perm} {
		n, err := strconv.ParseInt(numbers[i], 10, 32)
		if err != nil {
			r.Fail("expected a number")
		}
		*target = int32(n)
	}
	if t.MultiTag = filterType == multiTag; !t.MultiTag && filterType != singleTag {
		r.Fail("unknown filter type")
	}
	return topicSettings{attributes: attributes, config: t}
}
