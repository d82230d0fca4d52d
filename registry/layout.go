package registry

import (
	"maps"
	"slices"
	"weak"
)

// layoutPool interns layouts. A layout is a topic's list of QueueData, with one entry per broker
// set. Topics with equal lists share one layout, and the pool's weak pointers let it be freed when
// no topic uses it. The pool is guarded by Registry.mu.
type layoutPool struct {
	byHash map[uint64]weak.Pointer[queueLayout]
	// pruneAtSize is the map size at which the entries of freed layouts are removed. It is twice the size after the
	// previous pruning, which keeps the amortized cost of an insertion constant.
	pruneAtSize int
}

const minLayoutPruneSize = 1024

// layoutEdit sets or removes one broker set's queues in a layout.
type layoutEdit struct {
	oldLayout *queueLayout
	queue     QueueData
	isRemoval bool
}

// editResult is the layout after a layoutEdit, and the change to report for it.
type editResult struct {
	newLayout *queueLayout
	change    *TopicChange
}

func (p *layoutPool) apply(edit layoutEdit) editResult {
	change := &TopicChange{Op: OpCreated, Broker: edit.queue.Broker, After: edit.queue.QueueSpec}
	queues, hashSum := slices.Clone(edit.oldLayout.queues), edit.oldLayout.queuesHash
	index, found := edit.oldLayout.indexOfBroker(edit.queue.Broker)
	if found {
		change.Op, change.Before = OpChanged, queues[index].QueueSpec
		hashSum -= hashQueue(queues[index])
		queues = slices.Delete(queues, index, index+1)
	}
	if edit.isRemoval {
		change.Op = OpDeleted
	} else {
		hashSum += hashQueue(edit.queue)
		queues = slices.Insert(queues, index, edit.queue)
	}
	return editResult{p.intern(queues, hashSum), change}
}

func (p *layoutPool) intern(queues []QueueData, hash uint64) *queueLayout {
	if l := p.byHash[hash].Value(); l != nil && slices.Equal(l.queues, queues) {
		return l
	}
	if len(p.byHash) >= p.pruneAtSize {
		maps.DeleteFunc(p.byHash, func(_ uint64, w weak.Pointer[queueLayout]) bool { return w.Value() == nil })
		p.pruneAtSize = max(2*len(p.byHash), minLayoutPruneSize)
	}
	l := &queueLayout{queues: slices.Clip(queues), queuesHash: hash}
	p.byHash[hash] = weak.Make(l)
	return l
}

// LayoutID identifies the queues of a topic on all its brokers. Topics with equal ids have equal [Topic.Queues].
// Thousands of topics usually share one layout, so use the id as a map key to examine their queues only once.
type LayoutID struct{ layout *queueLayout }

// LayoutID returns the id of the topic's layout.
func (t *Topic) LayoutID() LayoutID { return LayoutID{layout: t.layout} }
