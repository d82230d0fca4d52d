package registry

import "sync/atomic"

// Memo caches encoded forms of an immutable value. The bytes must not be changed. The numbered slots belong
// to package remoting, which has one for each JSON dialect; other packages use [Derived].
type Memo struct {
	slots   [4]atomic.Pointer[[]byte]
	derived atomic.Pointer[derivation]
}

// Encoded returns slot i (0 to 3), calling build if it is empty. Concurrent callers may each call
// build but get the same bytes.
func (m *Memo) Encoded(i int, build func() []byte) []byte {
	if p := m.slots[i].Load(); p != nil {
		return *p
	}
	m.slots[i].CompareAndSwap(nil, new(build()))
	return *m.slots[i].Load()
}

// Peek returns slot i, or nil if it is empty.
func (m *Memo) Peek(i int) []byte {
	if p := m.slots[i].Load(); p != nil {
		return *p
	}
	return nil
}

// maxDerived bounds the values in a memo. Keys must not come from requests, which could fill it.
const maxDerived = 16

// derivation is a node in an immutable list of cached values.
type derivation struct {
	key, value any
	next       *derivation
}

// Derived returns the value that m caches under key, calling build if there is none. As with
// context values, each user has its own key type. Once m is full, new keys are built on every call.
func Derived[K comparable, V any](m *Memo, key K, build func() V) V {
	head, count := m.derived.Load(), 0
	for d := head; d != nil; d = d.next {
		if k, ok := d.key.(K); ok && k == key {
			return d.value.(V)
		}
		count++
	}
	value := build()
	if count < maxDerived {
		m.derived.CompareAndSwap(head, &derivation{key: key, value: value, next: head}) // or the next call does
	}
	return value
}
