package remoting

import "testing"

// A buffer's capacity is at least the requested size, and less than twice that size.
func TestBufferSizes(t *testing.T) {
	for n := smallBufferSize; n < 1<<30; n += 1 + n/7 {
		b := newBuffer(n)
		if size := cap(b.data); size < n || size >= 2*n || len(b.data) > 0 {
			t.Fatalf("for %d bytes a buffer of %d, want an empty one that fits and is less than twice as large", n, size)
		}
		b.freeInput()
	}
}
