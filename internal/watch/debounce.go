package watch

import (
	"maps"
	"time"

	"fingerpost/api"
)

const (
	// maxMerged is the number of changes at which a merged item is sent early.
	maxMerged = 10_000
	// maxQuietPeriods bounds the delay of an item when changes never pause.
	maxQuietPeriods = 10
)

// debouncer merges change sets into one item until none has arrived for the quiet period.
type debouncer struct {
	quiet time.Duration

	due      <-chan time.Time // nil while nothing is pending
	deadline time.Time
	item     api.WatchItem
	index    map[subject]int // into item.Changes
}

// subject identifies what a change is about.
type subject struct {
	kind, cluster, broker, topic, peer, namespace, key string

	brokerID int64
	rejected bool // a rejection does not replace a change of the member
}

func subjectOf(c *api.Change) subject {
	s := subject{kind: c.Kind, broker: c.BrokerName, topic: c.Topic, peer: c.Peer, rejected: c.Op == "rejected"}
	if c.Kind == api.KindCluster {
		s.cluster = c.Cluster
	}
	if c.BrokerID != nil {
		s.brokerID = *c.BrokerID
	}
	if c.Namespace != nil {
		s.namespace = *c.Namespace
	}
	if c.Key != nil {
		s.key = *c.Key
	}
	return s
}

func (d *debouncer) pending() bool { return d.due != nil }

func (d *debouncer) full() bool { return len(d.item.Changes) >= maxMerged }

// add merges a change set. The item has the revision and the cause of the last one.
func (d *debouncer) add(set *api.ChangeSet) {
	if !d.pending() {
		d.deadline = time.Now().Add(maxQuietPeriods * d.quiet)
		d.item = api.WatchItem{Event: api.ItemChange, Counts: make(map[string]int)}
		d.index = make(map[subject]int)
	}
	d.due = time.After(min(d.quiet, time.Until(d.deadline)))
	d.item.Revision, d.item.Time, d.item.Cause = set.Revision, set.Time, &set.Cause
	d.item.Truncated = d.item.Truncated || set.Truncated
	d.item.Collapsed++
	for _, change := range set.Changes {
		key := subjectOf(&change)
		if i, ok := d.index[key]; ok {
			d.item.Changes[i] = merge(d.item.Changes[i], change)
			continue
		}
		d.index[key] = len(d.item.Changes)
		d.item.Changes = append(d.item.Changes, change)
		d.item.Counts[change.Kind]++
	}
}

// take removes the pending item and returns it.
func (d *debouncer) take() api.WatchItem {
	item := d.item
	*d = debouncer{quiet: d.quiet}
	return item
}

// merge returns the later change, extended to lead from the state before the earlier one.
func merge(earlier, later api.Change) api.Change {
	later.Before = overlay(later.Before, earlier.Before)
	later.After = overlay(earlier.After, later.After)
	later.Mapping = later.Mapping || earlier.Mapping
	later.Undo = "" // it would undo only the later change
	return later
}

// overlay returns top with the fields that only base has. A nil map is a thing that does not exist.
func overlay(base, top map[string]any) map[string]any {
	if base == nil || top == nil {
		return top
	}
	out := maps.Clone(base)
	maps.Copy(out, top)
	return out
}
