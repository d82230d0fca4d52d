package wire

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"testing"
	"testing/iotest"
)

// FuzzReadFrame checks that clients and the server find the same frame in the same bytes.
func FuzzReadFrame(f *testing.F) {
	f.Add(unhex(f, "00000008 00000002 7b7d 6162 00"))
	f.Add(unhex(f, "0000fff0 01000002 7b7d"))
	f.Add(append(unhex(f, "00005006 00000002 7b7d"), make([]byte, 0x5000)...)) // is read in two chunks
	f.Fuzz(func(t *testing.T, b []byte) {
		const limit = 1 << 16
		want, size, isComplete, splitErr := SplitFrame(b, limit)
		rest := bytes.NewReader(b)
		got, err := ReadFrame(iotest.HalfReader(rest), limit)

		switch {
		case isComplete && (err != nil || !reflect.DeepEqual(got, want) || rest.Len() != len(b)-size):
			t.Errorf("got %v, %v with %d bytes left, want %v with %d", got, err, rest.Len(), want, len(b)-size)
		case !isComplete && err == nil:
			t.Errorf("got %v, want an error as from SplitFrame: %v", got, splitErr)
		case errors.Is(err, io.EOF) != (len(b) == 0):
			t.Errorf("got %v for %d bytes, want EOF only between frames", err, len(b))
		}
	})
}
