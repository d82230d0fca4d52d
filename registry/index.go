package registry

import (
	"hash/maphash"
	"iter"
	"math/bits"
	"slices"
)

// hashSeed makes hashes unpredictable, so that nobody can choose names that collide.
var hashSeed = maphash.MakeSeed()

func hashString(s string) uint64 { return maphash.String(hashSeed, s) }
func hashBytes(b []byte) uint64  { return maphash.Bytes(hashSeed, b) }

// keyed is a value that an index can store: a pointer to something that knows its key and the key's hash.
type keyed interface {
	comparable
	key() string
	hash() uint64
}

// editToken identifies one writer. A node that carries a writer's token is that writer's private copy, and may be
// changed in place. The type must not have size zero, or pointers to different tokens could be equal.
type editToken struct{ _ byte }

const (
	levelBits = 6
	levelMask = 1<<levelBits - 1
	// maxShift is how far the 64-bit hash is shifted at the last trie level. Below that level no hash
	// bits are left, so nodes are plain lists of values with equal hashes.
	maxShift = 60
)

// index is a map implemented as a copy-on-write hash trie. Copying it is cheap, and a change copies
// only the path to the changed value, so old versions remain readable without a lock. The zero
// value is empty.
type index[V keyed] struct {
	root *node[V]
	n    int
}

// node is a trie node with 64 slots. Each slot is empty, or holds a value or a child node.
type node[V keyed] struct {
	token     *editToken
	valueBits uint64 // bitmap of the slots with a value; values is in slot order
	childBits uint64 // bitmap of the slots with a child; children is in slot order
	vals      []V
	children  []*node[V]
}

// newIndex returns an index of values. If two values have the same key, the later value wins.
func newIndex[V keyed](values []V) (x index[V]) {
	token := new(editToken)
	for _, v := range values {
		x.put(v, token)
	}
	return x
}

func (x index[V]) len() int { return x.n }

// get returns the value with the key k, or the zero V.
func (x index[V]) get(k string) V { return find(x.root, hashString(k), k) }

// getHashed is like get, for a key whose hash is already known.
func (x index[V]) getHashed(k string, h uint64) V { return find(x.root, h, k) }

// getBytes is like get, for a key in a byte slice. It does not allocate.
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
		if n.childBits&bit == 0 {
			return v
		}
		n = n.children[bits.OnesCount64(n.childBits&(bit-1))]
	}
	return v
}

// put stores v. It copies each node on the path that does not carry token.
func (x *index[V]) put(v V, token *editToken) {
	if x.root == nil {
		x.root = &node[V]{token: token}
	}
	var added bool
	x.root, added = x.root.put(v, v.hash(), 0, token)
	if added {
		x.n++
	}
}

// del removes the value with the key k.
func (x *index[V]) del(k string, token *editToken) { x.delHashed(k, hashString(k), token) }

func (x *index[V]) delHashed(k string, h uint64, token *editToken) {
	if x.root == nil {
		return
	}
	var deleted bool
	if x.root, deleted = x.root.del(k, h, 0, token); deleted {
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
	for _, child := range n.children {
		if !child.each(yield) {
			return false
		}
	}
	return true
}

// mutable returns a node that the token's writer may change: n if it carries token, or else a copy.
func (n *node[V]) mutable(token *editToken) *node[V] {
	if n.token == token {
		return n
	}
	return &node[V]{
		token: token, valueBits: n.valueBits, childBits: n.childBits, vals: slices.Clone(n.vals),
		children: slices.Clone(n.children),
	}
}

func (n *node[V]) put(v V, h uint64, shift uint, token *editToken) (*node[V], bool) {
	n = n.mutable(token)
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
		// Two keys need the same slot: move both values into a new child.
		child := &node[V]{token: token}
		child, _ = child.put(old, old.hash(), shift+levelBits, token)
		child, _ = child.put(v, h, shift+levelBits, token)
		n.vals = slices.Delete(n.vals, at, at+1)
		n.valueBits &^= bit
		n.children = slices.Insert(n.children, bits.OnesCount64(n.childBits&(bit-1)), child)
		n.childBits |= bit
		return n, true
	case n.childBits&bit != 0:
		childIndex := bits.OnesCount64(n.childBits & (bit - 1))
		child, added := n.children[childIndex].put(v, h, shift+levelBits, token)
		n.children[childIndex] = child
		return n, added
	}
	n.vals = slices.Insert(n.vals, at, v)
	n.valueBits |= bit
	return n, true
}

func (n *node[V]) del(k string, h uint64, shift uint, token *editToken) (*node[V], bool) {
	if shift > maxShift {
		at := slices.IndexFunc(n.vals, func(c V) bool { return c.key() == k })
		if at < 0 {
			return n, false
		}
		n = n.mutable(token)
		n.vals = slices.Delete(n.vals, at, at+1)
		return n, true
	}
	bit := uint64(1) << (h >> shift & levelMask)
	if n.valueBits&bit != 0 {
		at := bits.OnesCount64(n.valueBits & (bit - 1))
		if n.vals[at].key() != k {
			return n, false
		}
		n = n.mutable(token)
		n.vals = slices.Delete(n.vals, at, at+1)
		n.valueBits &^= bit
		return n, true
	}
	if n.childBits&bit == 0 {
		return n, false
	}
	at := bits.OnesCount64(n.childBits & (bit - 1))
	child, deleted := n.children[at].del(k, h, shift+levelBits, token)
	if !deleted {
		return n, false
	}
	n = n.mutable(token)
	n.setChild(at, bit, child)
	return n, true
}

// setChild stores a new version of a child node.
func (n *node[V]) setChild(at int, bit uint64, child *node[V]) {
	n.children[at] = child
	if len(child.children) == 0 && len(child.vals) == 1 {
		// Replace a child that has only one value with that value, so that no child ever becomes empty.
		n.children = slices.Delete(n.children, at, at+1)
		n.childBits &^= bit
		n.vals = slices.Insert(n.vals, bits.OnesCount64(n.valueBits&(bit-1)), child.vals[0])
		n.valueBits |= bit
	}
}
