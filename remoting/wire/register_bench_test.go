package wire_test

import (
	"fmt"
	"testing"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

func BenchmarkDecodeRegister(b *testing.B) {
	for _, n := range []int{100, 10_000} {
		reg := &wire.RegisterBody{Topics: clustergen.Spec{Shape: clustergen.Even, Sets: 1, TopicsPerSet: n}.Generate().Sets[0]}
		for _, form := range []struct {
			name    string
			version wire.Version
			encode  func(*wire.RegisterBody, wire.Version) []byte
		}{
			{name: "5.5.0", version: wire.V5_5_0, encode: nstest.PlainRegister},
			{name: "4.9.7", version: nstest.V4_9_7, encode: nstest.PlainRegister},
			{name: "5.5.0-compressed", version: wire.V5_5_0, encode: nstest.DeflatedRegister},
			{name: "4.9.7-compressed", version: nstest.V4_9_7, encode: nstest.DeflatedRegister},
		} {
			b.Run(fmt.Sprint(form.name, "/", n), func(b *testing.B) {
				body := form.encode(reg, form.version)
				b.ReportAllocs()
				b.SetBytes(int64(len(body)))
				for b.Loop() {
					got, err := wire.DecodeRegister(body, form.version, false, 0)
					if err != nil || len(got.Topics) != n {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
