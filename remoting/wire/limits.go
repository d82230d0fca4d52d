package wire

import "cmp"

// Limits bounds the input that decoders accept. A zero field selects the default, given in parentheses.
type Limits struct {
	// Header is the maximum size of a header in bytes (1 MiB).
	Header int
	// Inflated is the maximum size of a registration after decompression (32 MiB).
	Inflated int
	// Topics is the maximum number of topics in a registration (262,144).
	Topics int
}

func (l *Limits) maxTopics() int { return cmp.Or(l.Topics, defaultMaxTopics) }

// withTopicLimit wraps read so that its Reader enforces the limit on the number of topics.
func (l *Limits) withTopicLimit(read func(*Reader)) func(*Reader) {
	return func(r *Reader) {
		r.maxTopics = l.maxTopics()
		read(r)
	}
}
