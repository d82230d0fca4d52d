package peers

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"fingerpost/registry"
)

// A wipe from a warm restart is only a stand-in. While this server was down, the broker may have
// restarted or an operator may have restored its permission, and nothing here would show it.

// restoredWipe is a wipe of the last process that has not been settled.
type restoredWipe struct {
	revision uint64
	// registered is whether the master had registered here at the last reading.
	registered bool
}

func wipesOf(s *registry.Snapshot) map[string]*restoredWipe {
	wipes := make(map[string]*restoredWipe)
	for _, broker := range wipedBrokers(s) {
		wipes[broker] = &restoredWipe{revision: s.Wiped(broker).Revision}
	}
	return wipes
}

// holds reports whether the broker still has this wipe, and not none or a newer one.
func (x *restoredWipe) holds(s *registry.Snapshot, broker string) bool {
	wipe := s.Wiped(broker)
	return wipe != nil && wipe.Revision == x.revision
}

// settleWipes asks the peers about the restored wipes until all are settled or ctx ends.
func (w *Watcher) settleWipes(ctx context.Context) {
	defer w.settling.Store(false)
	for len(w.restoredWipes) > 0 {
		w.settleOnce(ctx, w.informed())
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return
		}
	}
}

// settleOnce ends each restored wipe that is missing on a peer that has heard from the broker. One such peer
// is enough, because the others may only have restored the wipe too.
//
// A wipe that they all have stays for good once the broker has registered here too: until then, they may
// not have learned of its restart either. Peers that do not answer are awaited during the warm-up.
func (w *Watcher) settleOnce(ctx context.Context, st *state) {
	s := w.opts.Registry.Snapshot()
	maps.DeleteFunc(w.restoredWipes, func(broker string, x *restoredWipe) bool { return !x.holds(s, broker) })
	witnesses := w.witnesses(st)
	if len(witnesses) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()
	perms := readWritePermsOf(ctx, witnesses, sampleOf(s))
	for broker, x := range w.restoredWipes {
		found := PartialWipe{Broker: broker}
		for i, p := range witnesses {
			if p.inventory.Load().hasHeardMaster(broker) {
				found.count(p.addr, perms[i])
			}
		}
		isConfirmed := len(found.Wiped) == len(w.others()) || len(found.Wiped) > 0 && time.Since(w.began) >= *w.opts.WarmUp
		switch {
		case len(found.Writable) > 0:
			w.endWipe(broker, x)
			delete(w.restoredWipes, broker)
		case isConfirmed && x.registered:
			delete(w.restoredWipes, broker)
		}
		master := s.Member(broker, 0)
		x.registered = master != nil && !master.Unconfirmed()
	}
}

// witnesses returns the peers of this cluster that answer and have heard from a broker with a restored wipe.
func (w *Watcher) witnesses(st *state) (witnesses []*peer) {
	brokers := slices.Collect(maps.Keys(w.restoredWipes))
	for _, in := range st.inventories {
		answers := in != nil && in.link != nil && !slices.Contains(st.foreign, in.addr)
		if !answers || !slices.ContainsFunc(brokers, in.hasHeardMaster) {
			continue
		}
		if p := w.find(in.addr); p != nil && p.inventory.Load() != nil { // else it has just left the list
			witnesses = append(witnesses, p)
		}
	}
	return witnesses
}

var errWipeReplaced = errors.New("the restored wipe has ended or has been replaced")

func (w *Watcher) endWipe(broker string, x *restoredWipe) {
	unchanged := w.opts.Registry.If(func(s *registry.Snapshot) error {
		if !x.holds(s, broker) {
			return errWipeReplaced
		}
		return nil
	})
	_, _, _ = unchanged.RestoreWritePerm(broker, registry.Cause{Face: "server", Action: "comparePeers"}) // else nothing is left to do
}
