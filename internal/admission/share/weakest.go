package share

import (
	"cmp"
	"iter"
	"net/netip"
)

// Use describes one use of something that is limited, such as an open connection.
type Use struct {
	Addr netip.Addr
	// KeepPriority is higher for uses that should last longer.
	KeepPriority int
	// LastActiveAt is when it was last of use, in any unit.
	LastActiveAt int64
}

// compared is how many uses PickForEviction compares, so that its cost does not depend on their number.
const compared = 64

// PickForEviction returns which use to end in favour of a new one: one of the lowest rank, there one of the
// address with the most uses, and there the one that has been inactive for the longest time. So
// nobody can drive out others by opening many connections. Only the first uses are compared, which
// should be in random order, like the keys of a map. ok is false if there are none.
func PickForEviction[K any](uses iter.Seq2[K, Use]) (weakest K, ok bool) {
	type claim struct { // to a share of a rank
		addr netip.Addr
		rank int
	}
	keys, all, count := make([]K, 0, compared), make([]Use, 0, compared), make(map[claim]int)
	for k, u := range uses {
		u.Addr = AddressKey(u.Addr)
		count[claim{u.Addr, u.KeepPriority}]++
		keys, all = append(keys, k), append(all, u)
		if len(all) == compared {
			break
		}
	}
	least := 0
	for i, u := range all {
		l := all[least]
		if cmp.Or(cmp.Compare(u.KeepPriority, l.KeepPriority), cmp.Compare(count[claim{l.Addr, l.KeepPriority}], count[claim{u.Addr, u.KeepPriority}]), cmp.Compare(u.LastActiveAt, l.LastActiveAt)) < 0 {
			least = i
		}
	}
	if len(all) == 0 {
		return weakest, false
	}
	return keys[least], true
}
