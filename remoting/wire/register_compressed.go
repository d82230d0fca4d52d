package wire

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"encoding/binary"
	"io"
	"slices"
	"strconv"
	"strings"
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
	var text strings.Builder
	text.Grow(min(most, 8*len(body)))
	stream, err := zlib.NewReader(bytes.NewReader(body))
	if err == nil {
		_, err = io.Copy(&text, io.LimitReader(stream, int64(most)+1))
	}
	r := &entryReader{rest: text.String()}
	r.entries, r.maxTopics = text.Len(), limits.topics()
	switch {
	case err != nil:
		r.Fail("the compressed body is damaged: " + err.Error())
	case text.Len() > most:
		r.overLimit("bytes when inflated", most)
	}
	r.entry(func() { b.DataVersion.read(&r.Reader) })
	likely := text.Len() / 64
	b.Topics = slices.Grow(b.Topics, likely)
	seen := make(map[string]bool, likely)
	r.each(func() { b.readTopicText(&r.Reader, seen) })
	r.entry(func() { b.readFilterServers(&r.Reader) })
	if v >= V5_0_0 && r.rest != "" {
		r.each(func() { b.readMapping(&r.Reader, "") })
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

// each reads a count and that many entries.
func (r *entryReader) each(read func()) {
	n := r.number()
	if n < 0 {
		r.Fail("negative count in the compressed body")
	}
	for ; n > 0 && r.err == nil; n-- {
		r.entry(read)
	}
}

// readTopicText reads a topic in text form. Its words are separated by single blanks, so a name
// with a blank is refused, and so is a name that was there before: brokers send each topic once.
// Like in Java, invalid attributes and additional words are ignored.
func (b *RegisterBody) readTopicText(r *Reader, seen map[string]bool) {
	rest := r.s
	word := func() (first string) {
		first, rest, _ = strings.Cut(rest, " ")
		return first
	}
	t := TopicConfig{Name: word()}
	numbers := [3]string{word(), word(), word()}
	filter := word()
	if attributes := word(); attributes != "" {
		r.s = attributes
		if t.Attributes = r.fields(nil); r.err != nil {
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
	if seen[t.Name] {
		r.Fail("a topic appears twice")
	}
	seen[t.Name] = true
	b.addTopic(r, t)
}
