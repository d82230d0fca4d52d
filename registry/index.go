package registry

import (
	"hash/maphash"
	"iter"
	"math/bits"
	"slices"
)

// seed makes hashes unpredictable, so that nobody can choose names that collide.
var seed = maphash.MakeSeed()

func hashString(s string) uint64 { return maphash.String(seed, s) }
func hashBytes(b []byte) uint64  { return maphash.Bytes(seed, b) }

// keyed is a value in an index: a pointer with a name and its hash.
type keyed interface {
	comparable
	key() string
	hash() uint64
}

// owner identifies the nodes that a draft has copied and may change in place. It must not have
// size zero, so that pointers to it differ.
type owner struct{ _ byte }

const (
	levelBits = 6
	levelMask = 1<<levelBits - 1
	// maxShift is the last level with hash bits. Nodes below it are plain lists of names with
	// equal hashes.
	maxShift = 60
)

// index is a persistent hash trie. Copying it is cheap, and a change copies only the path to the
// changed value, so old versions remain readable without a lock. Writers pass the owner of their
// draft. The zero value is empty.
type index[V keyed] struct {
	root *node[V]
	n    int
}

// node is one level with 64 places, each of which is empty, a value or another node.
type node[V keyed] struct {
	own       *owner
	valueBits uint64 // places with a value; vals has the values in this order
	kidBits   uint64 // places with a node; kids has the nodes in this order
	vals      []V
	kids      []*node[V]
}

// indexOf returns an index of values. If a name comes twice the later one counts.
func indexOf[V keyed](values []V) (x index[V]) {
	own := new(owner)
	for _, v := range values {
		x.put(v, own)
	}
	return x
}

func (x index[V]) len() int { return x.n }

// get returns the value named k, or the zero V.
func (x index[V]) get(k string) V { return find(x.root, hashString(k), k) }

// getHashed is get for a known hash.
func (x index[V]) getHashed(k string, h uint64) V { return find(x.root, h, k) }

// getBytes is get for a name in a byte slice. It does not allocate.
func (x index[V]) getBytes(k []byte) V { return find(x.root, hashBytes(k), k) }

func find[V keyed, K string | []byte](n *node[V], h uint64, k K) (v V) {
	for shift := uint(0); n != nil; shift += levelBits {
		if shift > maxShift {
			for _, c := range n.vals {
				if c.key() == string(k) {
					return c
				}
			}
			return v
		}
		bit := uint64(1) << (h >> shift & levelMask)
		if n.valueBits&bit != 0 {
			if c := n.vals[bits.OnesCount64(n.valueBits&(bit-1))]; c.key() == string(k) {
				return c
			}
			return v
		}
		if n.kidBits&bit == 0 {
			return v
		}
		n = n.kids[bits.OnesCount64(n.kidBits&(bit-1))]
	}
	return v
}

// put stores v, copying nodes that o does not own.
func (x *index[V]) put(v V, o *owner) {
	if x.root == nil {
		x.root = &node[V]{own: o}
	}
	var added bool
	x.root, added = x.root.put(v, v.hash(), 0, o)
	if added {
		x.n++
	}
}

// del removes the value named k.
func (x *index[V]) del(k string, o *owner) { x.remove(k, hashString(k), o) }

func (x *index[V]) remove(k string, h uint64, o *owner) {
	if x.root == nil {
		return
	}
	var gone bool
	if x.root, gone = x.root.del(k, h, 0, o); gone {
		x.n--
	}
	if x.n == 0 {
		x.root = nil
	}
}

// all yields all values in an order that depends only on the hashes.
func (x index[V]) all() iter.Seq[V] {
	return func(yield func(V) bool) {
		if x.root != nil {
			x.root.each(yield)
		}
	}
}

func (n *node[V]) each(yield func(V) bool) bool {
	for _, v := range n.vals {
		if !yield(v) {
			return false
		}
	}
	for _, k := range n.kids {
		if !k.each(yield) {
			return false
		}
	}
	return true
}

// writable returns n if o owns it, else a copy owned by o.
func (n *node[V]) writable(o *owner) *node[V] {
	if n.own == o {
		return n
	}
	return &node[V]{own: o, valueBits: n.valueBits, kidBits: n.kidBits, vals: slices.Clone(n.vals), kids: slices.Clone(n.kids)}
}

func (n *node[V]) put(v V, h uint64, shift uint, o *owner) (*node[V], bool) {
	n = n.writable(o)
	if shift > maxShift {
		for i, c := range n.vals {
			if c.key() == v.key() {
				n.vals[i] = v
				return n, false
			}
		}
		n.vals = append(n.vals, v)
		return n, true
	}
	bit := uint64(1) << (h >> shift & levelMask)
	at := bits.OnesCount64(n.valueBits & (bit - 1))
	switch {
	case n.valueBits&bit != 0:
		old := n.vals[at]
		if old.key() == v.key() {
			n.vals[at] = v
			return n, false
		}
		// Two names have the same place: move both one level down.
		kid := &node[V]{own: o}
		kid, _ = kid.put(old, old.hash(), shift+levelBits, o)
		kid, _ = kid.put(v, h, shift+levelBits, o)
		n.vals = slices.Delete(n.vals, at, at+1)
		n.valueBits &^= bit
		n.kids = slices.Insert(n.kids, bits.OnesCount64(n.kidBits&(bit-1)), kid)
		n.kidBits |= bit
		return n, true
	case n.kidBits&bit != 0:
		k := bits.OnesCount64(n.kidBits & (bit - 1))
		kid, added := n.kids[k].put(v, h, shift+levelBits, o)
		n.kids[k] = kid
		return n, added
	}
	n.vals = slices.Insert(n.vals, at, v)
	n.valueBits |= bit
	return n, true
}

func (n *node[V]) del(k string, h uint64, shift uint, o *owner) (*node[V], bool) {
	if shift > maxShift {
		at := slices.IndexFunc(n.vals, func(c V) bool { return c.key() == k })
		if at < 0 {
			return n, false
		}
		n = n.writable(o)
		n.vals = slices.Delete(n.vals, at, at+1)
		return n, true
	}
	bit := uint64(1) << (h >> shift & levelMask)
	if n.valueBits&bit != 0 {
		at := bits.OnesCount64(n.valueBits & (bit - 1))
		if n.vals[at].key() != k {
			return n, false
		}
		n = n.writable(o)
		n.vals = slices.Delete(n.vals, at, at+1)
		n.valueBits &^= bit
		return n, true
	}
	if n.kidBits&bit == 0 {
		return n, false
	}
	at := bits.OnesCount64(n.kidBits & (bit - 1))
	kid, gone := n.kids[at].del(k, h, shift+levelBits, o)
	if !gone {
		return n, false
	}
	n = n.writable(o)
	n.setKid(at, bit, kid)
	return n, true
}

// setKid stores a new version of a child node.
func (n *node[V]) setKid(at int, bit uint64, kid *node[V]) {
	n.kids[at] = kid
	if len(kid.kids) == 0 && len(kid.vals) == 1 {
		// Replace a node that has only one value with the value, so that none ever becomes empty.
		n.kids = slices.Delete(n.kids, at, at+1)
		n.kidBits &^= bit
		n.vals = slices.Insert(n.vals, bits.OnesCount64(n.valueBits&(bit-1)), kid.vals[0])
		n.valueBits |= bit
	}
}
