package wire

import (
	"fmt"
	"testing"
)

func BenchmarkReadLookup(b *testing.B) {
	frame := request(b, JSONHeader)
	b.ReportAllocs()
	b.SetBytes(int64(len(frame)))
	var q Lookup
	for b.Loop() {
		f, _, ok, err := SplitFrame(frame, 0)
		if !ok || err != nil || !q.Read(f) {
			b.Fatal("the frame was not read, want a lookup")
		}
	}
}

func BenchmarkDecodeCommand(b *testing.B) {
	for _, typ := range []HeaderType{JSONHeader, BinaryHeader} {
		b.Run(fmt.Sprint(typ), func(b *testing.B) {
			frame := request(b, typ)
			f, _, _, _ := SplitFrame(frame, 0)
			b.ReportAllocs()
			b.SetBytes(int64(len(frame)))
			var c Command
			for b.Loop() {
				if err := c.Decode(f); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkAppendResponse(b *testing.B) {
	body := someRoute.AppendJSON(nil, Strict)
	for _, typ := range []HeaderType{JSONHeader, BinaryHeader} {
		b.Run(fmt.Sprint(typ), func(b *testing.B) {
			b.ReportAllocs()
			b.SetBytes(int64(len(body)))
			var out []byte
			for opaque := int32(0); b.Loop(); opaque++ {
				c := Command{Version: V5_5_0, Opaque: opaque, Flag: FlagResponse, Body: body}
				var err error
				if out, err = c.AppendTo(out[:0], typ); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkAppendRoute(b *testing.B) {
	for name, d := range map[string]Dialect{"legacy": Legacy, "strict": Strict} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			var out []byte
			for b.Loop() {
				out = someRoute.AppendJSON(out[:0], d)
			}
			b.SetBytes(int64(len(out)))
		})
	}
}

func BenchmarkDecodeRoute(b *testing.B) {
	body := someRoute.AppendJSON(nil, Legacy)
	b.ReportAllocs()
	b.SetBytes(int64(len(body)))
	for b.Loop() {
		if _, err := DecodeRoute(body); err != nil {
			b.Fatal(err)
		}
	}
}
