package registry

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"sync"
)

// topicsDigest caches the result of [Snapshot.TopicsDigest]. Snapshots with the same topics share the cache.
type topicsDigest struct {
	once sync.Once
	text string
}

// TopicsDigest returns a hash of all topics with their queues and mappings. Servers with equal digests need not
// compare their topics one by one.
func (s *Snapshot) TopicsDigest() string {
	s.digest.once.Do(func() {
		s.reg.digestMu.Lock() // compute only one digest at a time, however often the topics change
		defer s.reg.digestMu.Unlock()
		hasher, layoutHashes := sha256.New(), make(map[*queueLayout][sha256.Size]byte) // most topics have identical queues
		for _, name := range s.TopicNames() {
			t := s.topics.get(name)
			sum, ok := layoutHashes[t.layout]
			if !ok {
				sum = sha256.Sum256(fmt.Appendf(nil, "%#v", t.layout.queues))
				layoutHashes[t.layout] = sum
			}
			fmt.Fprintf(hasher, "%q %x", name, sum)
			for _, m := range t.Mappings() {
				fmt.Fprintf(hasher, " %#v", *m)
			}
		}
		s.digest.text = hex.EncodeToString(hasher.Sum(nil)[:8])
	})
	return s.digest.text
}
