package registry

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// item is a value with a chosen hash.
type item struct {
	k string
	h uint64
	n int
}

func (i *item) key() string  { return i.k }
func (i *item) hash() uint64 { return i.h }

// TestIndexAgainstMap applies the same random changes to an index and to a map, a few in each
// draft, with hashes that share their first bits or are equal. Earlier versions must not
// change.
func TestIndexAgainstMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		// Each mask selects the bits in which hashes may differ. With few or no bits, names collide on every level,
		// down to the plain lists.
		mask := rapid.SampledFrom([]uint64{0, 1 << 63, 0b1 << 30, 0b11 << 59, 0x3f, 0xfff, 1<<62 | 1, ^uint64(0)}).Draw(t, "mask")
		hash := func(k string) uint64 {
			h := uint64(14695981039346656037)
			for _, c := range []byte(k) {
				h = (h ^ uint64(c)) * 1099511628211
			}
			return bits.ReverseBytes64(h) & mask
		}
		keys := make([]string, rapid.IntRange(1, 90).Draw(t, "keys"))
		for i := range keys {
			keys[i] = fmt.Sprint("key", i)
		}
		type version struct {
			x index[*item]
			m map[string]*item
		}
		var versions []version
		x, m := index[*item]{}, map[string]*item{}
		for range rapid.IntRange(1, 8).Draw(t, "drafts") {
			o := new(editToken)
			for n := range rapid.IntRange(1, 60).Draw(t, "changes") {
				k := rapid.SampledFrom(keys).Draw(t, "key")
				switch rapid.IntRange(0, 3).Draw(t, "what") {
				case 0:
					x.delHashed(k, hash(k), o)
					delete(m, k)
				default:
					v := &item{k, hash(k), n}
					x.put(v, o)
					m[k] = v
				}
			}
			versions = append(versions, version{x, maps.Clone(m)})
			for i, v := range versions {
				sameIndex(t, fmt.Sprintf("version %d of %d", i, len(versions)), v.x, v.m, keys, hash)
			}
		}
		// After removing everything the index equals a new one.
		o := new(editToken)
		for _, k := range keys {
			x.delHashed(k, hash(k), o)
		}
		if x.root != nil || x.len() != 0 {
			t.Fatalf("the emptied index has %d values and root %v, want 0 and nil", x.len(), x.root)
		}
	})
}

func sameIndex(t *rapid.T, what string, x index[*item], m map[string]*item, keys []string, hash func(string) uint64) {
	for _, k := range keys {
		if got := find(x.root, hash(k), k); got != m[k] {
			t.Fatalf("%s: %s is %v, want %v", what, k, got, m[k])
		}
		if got := find(x.root, hash(k), []byte(k)); got != m[k] {
			t.Fatalf("%s: by bytes %s is %v, want %v", what, k, got, m[k])
		}
	}
	seen := map[string]*item{}
	for v := range x.all() {
		if seen[v.k] != nil {
			t.Fatalf("%s: %s comes twice", what, v.k)
		}
		seen[v.k] = v
	}
	if !maps.Equal(seen, m) || x.len() != len(m) {
		t.Fatalf("%s: all yields %d values and len is %d, want the %d values of the map", what, len(seen), x.len(), len(m))
	}
	if x.root != nil {
		if err := wellFormed(x.root, 0, true); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
}

// wellFormed returns the first error in a node: an entry with two values, a number of entries
// that differs from its bits, or an unnecessary node below the root.
func wellFormed[V keyed](n *node[V], shift uint, root bool) error {
	if shift > maxShift {
		if n.valueBits|n.childBits != 0 || len(n.children) > 0 || len(n.values) < 2 && !root {
			return fmt.Errorf("a list of equal hashes with %d values and %d nodes", len(n.values), len(n.children))
		}
		return nil
	}
	if n.valueBits&n.childBits != 0 || bits.OnesCount64(n.valueBits) != len(n.values) ||
		bits.OnesCount64(n.childBits) != len(n.children) {
		return fmt.Errorf("places %x and %x for %d values and %d nodes", n.valueBits, n.childBits, len(n.values), len(n.children))
	}
	if !root && len(n.children) == 0 && len(n.values) < 2 {
		return fmt.Errorf("a node with %d values at %d", len(n.values), shift)
	}
	for _, v := range n.values {
		if n.valueBits&(1<<(v.hash()>>shift&levelMask)) == 0 {
			return fmt.Errorf("%s stands in a foreign place", v.key())
		}
	}
	for _, k := range n.children {
		if err := wellFormed(k, shift+hashBitsPerLevel, false); err != nil {
			return err
		}
	}
	return nil
}

// TestIndexStopsYielding breaks out of a loop over an index.
func TestIndexStopsYielding(t *testing.T) {
	x, o := index[*item]{}, new(editToken)
	for i := range 300 {
		k := fmt.Sprint(i)
		x.put(&item{k: k, h: hashString(k)}, o)
	}
	for stop := 1; stop <= 300; stop += 13 {
		n := 0
		for range x.all() {
			if n++; n == stop {
				break
			}
		}
		if n != stop {
			t.Fatalf("stopped at %d, want %d", n, stop)
		}
	}
}

// TestIndexSharesWhatDoesNotChange counts the nodes that one change copies.
func TestIndexSharesWhatDoesNotChange(t *testing.T) {
	x, o := index[*item]{}, new(editToken)
	for i := range 100_000 {
		k := fmt.Sprint(i)
		x.put(&item{k: k, h: hashString(k)}, o)
	}
	before := nodes(x.root, nil)
	y := x
	y.put(&item{k: "7", h: hashString("7"), n: 1}, new(editToken))
	fresh := 0
	for n := range nodes(y.root, nil) {
		if _, shared := before[n]; !shared {
			fresh++
		}
	}
	if fresh < 1 || fresh > 6 {
		t.Errorf("changing one of 100,000 values copied %d of %d nodes, want 1 to 6", fresh, len(before))
	}
	if v := x.get("7"); v.n != 0 {
		t.Errorf("the version before has changed")
	}
}

func nodes[V keyed](n *node[V], to map[*node[V]]struct{}) map[*node[V]]struct{} {
	if to == nil {
		to = make(map[*node[V]]struct{})
	}
	to[n] = struct{}{}
	for _, k := range n.children {
		nodes(k, to)
	}
	return to
}

// TestNamesThatLookAlike registers topics and brokers with names that would be equal if keys
// were joined without care.
func TestNamesThatLookAlike(t *testing.T) {
	b := newFixture(t)
	names := []string{"", "\x00", "a", "a\x00", "a\x00b", "%RETRY%g", "%retry%g", "ä", "a\u0308", "\xff", "T\nU"}
	st := Topics{}
	for _, n := range names {
		st.Add(n, TopicConfig{QueueSpec: QueueSpec{ReadQueues: 1, WriteQueues: 1, Perm: 6}})
	}
	for i, at := range [][2]string{{"c", "x"}, {"c\x00x", "y"}, {"c", "x\x00y"}, {"c\x00", "x"}} {
		reg := Registration{
			MemberInfo: MemberInfo{Cluster: at[0], Addr: at[1], Name: fmt.Sprint("b", i), Timeout: DefaultTimeout}, Topics: st,
		}
		if _, err := b.Register(reg, nil, Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	got := slices.Clone(b.Snapshot().TopicNames())
	slices.Sort(names)
	if !slices.Equal(got, names) {
		t.Errorf("topics %q, want %q", got, names)
	}
	for i := range 4 {
		b.want(fmt.Sprintf("group %d", i), fmt.Sprint(b.Snapshot().Group(fmt.Sprint("b", i)) != nil), "true")
	}
}

func TestIndexChangesTheNodesOfItsOwnerInPlace(t *testing.T) {
	x, o, v := index[*item]{}, new(editToken), &item{k: "k"}
	if n := testing.AllocsPerRun(10, func() { x.put(v, o) }); n != 0 {
		t.Errorf("replacing a value makes %v allocations, want 0", n)
	}
}
