package share

import (
	"maps"
	"net/netip"
	"testing"
)

func TestPickForEviction(t *testing.T) {
	a, b, c := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2"), netip.MustParseAddr("192.0.2.3")
	for _, x := range []struct {
		what string
		uses map[string]Use
		want string
	}{
		{"none", nil, ""},
		{"longest inactive", map[string]Use{"x": {a, 0, 3}, "y": {b, 0, 2}, "z": {c, 0, 4}}, "y"},
		{"lowest rank", map[string]Use{"x": {a, 1, 1}, "y": {b, 0, 9}, "z": {c, 2, 0}}, "y"},
		{"most uses", map[string]Use{"x": {a, 1, 1}, "y": {b, 1, 8}, "z": {b, 1, 7}}, "z"},
		{"most uses in the lowest rank", map[string]Use{"x": {a, 0, 9}, "y": {b, 0, 8}, "z": {a, 1, 7}}, "y"},
	} {
		if got, ok := PickForEviction(maps.All(x.uses)); got != x.want || ok != (x.want != "") {
			t.Errorf("%s: %q, %v", x.what, got, ok)
		}
	}
}

// Of very many uses, one of the address that has most of them ends.
func TestPickForEvictionAmongMany(t *testing.T) {
	uses := make(map[int]Use)
	for i := range 10_000 {
		addr := netip.MustParseAddr("192.0.2.1")
		if i%2 == 0 {
			addr = netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})
		}
		uses[i] = Use{addr, 0, int64(i)}
	}
	for range 100 {
		if i, _ := PickForEviction(maps.All(uses)); i%2 == 0 {
			t.Fatalf("%d ends", i)
		}
	}
}
