package remoting

import (
	"math/bits"
	"sync"
)

const (
	// smallBufferSize is enough for about a hundred route requests, or for a few route responses.
	smallBufferSize = 16 << 10
	// flushThreshold is the size at which buffered responses are written even if more requests are waiting.
	flushThreshold = 128 << 10
	// largeBodySize is the minimum size of a body that is written directly instead of being copied to the output buffer.
	largeBodySize = 64 << 10
)

// buffer is a pooled byte slice. An idle connection returns its buffers to their pools.
type buffer struct{ data []byte }

// inputBufferPools has one pool for each power-of-two capacity. With a single pool, most buffers
// would be too small for a large frame.
var inputBufferPools [33]sync.Pool

// newBuffer returns an empty buffer with a capacity of at least size bytes, for input or output. It
// reuses one from inputBufferPools if it can.
func newBuffer(size int) *buffer {
	sizeClass := bits.Len(uint(size - 1))
	if b, ok := inputBufferPools[sizeClass].Get().(*buffer); ok {
		return b
	}
	return &buffer{data: make([]byte, 0, 1<<sizeClass)}
}

// freeInput returns a buffer for requests to its pool.
func (b *buffer) freeInput() {
	b.data = b.data[:0]
	inputBufferPools[bits.Len(uint(cap(b.data)-1))].Put(b)
}

// outputBufferPool holds the buffers for responses, of any size up to 4*flushThreshold.
var outputBufferPool = sync.Pool{New: func() any { return newBuffer(smallBufferSize) }}

// freeOutput returns a buffer for responses to its pool.
func (b *buffer) freeOutput() {
	if cap(b.data) <= 4*flushThreshold {
		b.data = b.data[:0]
		outputBufferPool.Put(b)
	}
}
