package wire

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func deflateQuickly(content []byte) []byte {
	var out bytes.Buffer
	w, _ := zlib.NewWriterLevel(&out, zlib.BestSpeed) // a valid level
	w.Write(content)                                  // into memory
	w.Close()
	return out.Bytes()
}

func TestInflateToStringAtBoundaries(t *testing.T) {
	content := strings.Repeat("0123456789a", maxBufferedBytes/10)
	for _, size := range []int{1, blockSize - 1, blockSize, blockSize + 1, maxBufferedBytes, maxBufferedBytes + 1} {
		want := content[:size]
		body := deflateQuickly([]byte(want))
		if got, err := inflateToString(body, size); err != nil || got != want {
			t.Errorf("%d bytes: got %d different ones, error %v, want the original content", size, len(got), err)
		}
		if _, err := inflateToString(body, size-1); !errors.Is(err, errInflatedTooLarge) {
			t.Errorf("%d bytes, one past the limit: error %v, want errInflatedTooLarge", size, err)
		}
		body[len(body)-1]++
		if _, err := inflateToString(body, size); !errors.Is(err, zlib.ErrChecksum) {
			t.Errorf("%d bytes with a wrong checksum: error %v, want zlib.ErrChecksum", size, err)
		}
	}
}

// oversizedBodies returns bodies that inflate past defaultMaxInflated, padded to at least 1 MiB.
func oversizedBodies() map[string][]byte {
	const count = 1 << 20
	topics := new(stream).entry(compressedVersion).count(count)
	for i := range count {
		topics.entry("topic-" + strconv.Itoa(i) + " 4 4 6 SINGLE_TAG")
	}
	bodies := map[string][]byte{
		"zeros":        deflateQuickly(make([]byte, defaultMaxInflated+1)),
		"one topic":    deflateQuickly(oneTopic(strings.Repeat("T", defaultMaxInflated) + " 4 4 6 SINGLE_TAG").b),
		"valid topics": deflateQuickly(topics.entry("[]").count(0).b),
	}
	for name, body := range bodies {
		bodies[name] = append(body, make([]byte, max(0, 1<<20-len(body)))...)
	}
	return bodies
}

func mustBeOversized(tb testing.TB, body []byte) {
	tb.Helper()
	const want = "register body, byte 0: more than 33554432 bytes when inflated"
	if _, err := DecodeRegister(body, V5_5_0, true, 0); err == nil || err.Error() != want {
		tb.Fatalf("error %v, want %s", err, want)
	}
}

func TestOversizedRegistrationNeedsLittleMemory(t *testing.T) {
	for name, body := range oversizedBodies() {
		t.Run(name, func(t *testing.T) {
			mustStayUnder(t, len(body), 0, 12<<20, func() { mustBeOversized(t, body) })
		})
	}
}

func BenchmarkOversizedRegistration(b *testing.B) {
	for name, body := range oversizedBodies() {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				mustBeOversized(b, body)
			}
		})
	}
}

// Each topic keeps its settings, even if there are more distinct settings than the decoder caches.
func TestCompressedTopicsWithRepeatedSettings(t *testing.T) {
	for _, kinds := range []int{1, 3, 20} {
		want := bigRegistration(100)
		for i := range want.Topics {
			kind := i / 2 % kinds
			want.Topics[i].ReadQueues = int32(kind % 2)
			want.Topics[i].Attributes = []Field{{Name: "a", Value: fmt.Sprint(kind / 2)}}
		}
		got, err := DecodeRegister(DeflatedRegister(want, V5_5_0), V5_5_0, true, 0)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want.Topics, got.Topics); diff != "" {
			t.Errorf("%d kinds (-want +got):\n%s", kinds, diff)
		}
	}
}
