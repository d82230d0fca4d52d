package share

import (
	"cmp"
	"iter"
	"net/netip"
)

// Use describes one use of something that is limited, such as an open connection.
type Use struct {
	Addr netip.Addr
	// Rank is higher for uses that should last longer.
	Rank int
	// Active is when it was last of use, in any unit.
	Active int64
}

// compared is how many uses Weakest compares, so that its cost does not depend on their number.
const compared = 64

// Weakest returns which use to end in favour of a new one: one of the lowest rank, there one of the
// address with the most uses, and there the one that has been inactive for the longest time. So
// nobody can drive out others by opening many connections. Only the first uses are compared, which
// should be in random order, like the keys of a map. ok is false if there are none.
func Weakest[K any](uses iter.Seq2[K, Use]) (weakest K, ok bool) {
	type claim struct { // to a share of a rank
		addr netip.Addr
		rank int
	}
	keys, all, count := make([]K, 0, compared), make([]Use, 0, compared), make(map[claim]int)
	for k, u := range uses {
		u.Addr = AddressKey(u.Addr)
		count[claim{u.Addr, u.Rank}]++
		keys, all = append(keys, k), append(all, u)
		if len(all) == compared {
			break
		}
	}
	least := 0
	for i, u := range all {
		l := all[least]
		if cmp.Or(cmp.Compare(u.Rank, l.Rank), cmp.Compare(count[claim{l.Addr, l.Rank}], count[claim{u.Addr, u.Rank}]), cmp.Compare(u.Active, l.Active)) < 0 {
			least = i
		}
	}
	if len(all) == 0 {
		return weakest, false
	}
	return keys[least], true
}
