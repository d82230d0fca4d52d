package httpconn

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

func FuzzFrameScanner(f *testing.F) {
	for _, size := range []uint8{0, 6, 8, 255} {
		f.Add(bytes.Repeat([]byte{1}, 300), size)
	}
	f.Fuzz(func(t *testing.T, payload []byte, size uint8) {
		sent := []byte(clientPreface)
		for _, frameType := range []uint32{4, headersFrame, dataFrame, headersFrame, headersFrame} {
			sent = binary.BigEndian.AppendUint32(sent, uint32(len(payload))<<8|frameType)
			sent = append(sent, 0, 0, 0, 0, 1) // flags and stream
			sent = append(sent, payload...)
		}
		scanner, opened, bodyBytes := newFrameScanner(), 0, 0
		for part := range slices.Chunk(sent, 1+int(size)) {
			streams, n := scanner.scan(part)
			opened, bodyBytes = opened+streams, bodyBytes+n
		}
		if opened != 3 || bodyBytes != len(payload) {
			t.Errorf("%d streams and %d bytes of bodies, want 3 and %d", opened, bodyBytes, len(payload))
		}
		scanner.scan(payload) // must not panic
	})
}
