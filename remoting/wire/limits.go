package wire

import "cmp"

// Limits bound what is decoded. A zero field means its default.
type Limits struct {
	// Header is the maximum size of a header in bytes (1 MiB).
	Header int
	// Inflated is the maximum size of a registration after decompression (32 MiB).
	Inflated int
	// Topics is the maximum number of topics in a registration (262,144).
	Topics int
}

func (l *Limits) topics() int { return cmp.Or(l.Topics, maxTopics) }

// applyTo returns a function that reads a registration within these limits.
func (l *Limits) applyTo(read func(*Reader)) func(*Reader) {
	return func(r *Reader) {
		r.maxTopics = l.topics()
		read(r)
	}
}
