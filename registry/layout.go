package registry

import (
	"maps"
	"slices"
	"weak"
)

// layoutPool interns layouts (the queues of a topic on all brokers), so that topics with equal queues share one
// value. It is guarded by Registry.mu. Weak pointers allow a layout to be freed with its last topic.
type layoutPool struct {
	bySum map[uint64]weak.Pointer[layout]
	// pruneAtSize is the map size at which the entries of freed layouts are removed. It is twice the size after the
	// previous pruning, which keeps the amortized cost of an insertion constant.
	sweepAt int
}

const minLayoutSweep = 1024

// layoutEdit sets or removes one broker's queues in a layout.
type layoutEdit struct {
	from      *layout
	queue     QueueData
	isRemoval bool
}

// editResult is the layout after a layoutEdit, and the change to report for it.
type editResult struct {
	to     *layout
	change *TopicChange
}

func (p *layoutPool) apply(edit layoutEdit) editResult {
	change := &TopicChange{Op: OpCreated, Broker: edit.queue.Broker, After: edit.queue.QueueSpec}
	queues, sum := slices.Clone(edit.from.queues), edit.from.sum
	at, found := edit.from.indexOfBroker(edit.queue.Broker)
	if found {
		change.Op, change.Before = OpChanged, queues[at].QueueSpec
		sum -= hashQueue(queues[at])
		queues = slices.Delete(queues, at, at+1)
	}
	if edit.isRemoval {
		change.Op = OpDeleted
	} else {
		sum += hashQueue(edit.queue)
		queues = slices.Insert(queues, at, edit.queue)
	}
	return editResult{p.intern(queues, sum), change}
}

func (p *layoutPool) intern(queues []QueueData, sum uint64) *layout {
	if l := p.bySum[sum].Value(); l != nil && slices.Equal(l.queues, queues) {
		return l
	}
	if len(p.bySum) >= p.sweepAt {
		maps.DeleteFunc(p.bySum, func(_ uint64, w weak.Pointer[layout]) bool { return w.Value() == nil })
		p.sweepAt = max(2*len(p.bySum), minLayoutSweep)
	}
	l := &layout{queues: slices.Clip(queues), sum: sum}
	p.bySum[sum] = weak.Make(l)
	return l
}
