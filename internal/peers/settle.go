package peers

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"fingerpost/registry"
)

// A wipe from a warm restart may be out of date. While this server was down, the broker may have
// restarted or an operator may have restored its permission, and nothing here would show it.

// savedWipe is a wipe of the last process that has not been settled.
type savedWipe struct {
	revision uint64
	// registered is whether the master had registered here at the last reading.
	registered bool
}

// settler asks the peers about the saved wipes. Only run uses wipes.
type settler struct {
	list    *list
	began   time.Time
	wipes   map[string]*savedWipe // by broker
	hasWork atomic.Bool           // whether there are any
}

func newSettler(l *list, s *registry.Snapshot) *settler {
	w := &settler{list: l, began: time.Now(), wipes: make(map[string]*savedWipe)}
	for _, broker := range wipedBrokers(s) {
		w.wipes[broker] = &savedWipe{revision: s.Wiped(broker).Revision}
	}
	w.hasWork.Store(len(w.wipes) > 0)
	return w
}

// holds reports whether the broker still has this wipe, and not none or a newer one.
func (x *savedWipe) holds(s *registry.Snapshot, broker string) bool {
	wipe := s.Wiped(broker)
	return wipe != nil && wipe.Revision == x.revision
}

// run returns when all wipes are settled or ctx ends. informed returns the relay's state.
func (w *settler) run(ctx context.Context, informed func() *state) {
	defer w.hasWork.Store(false)
	for len(w.wipes) > 0 {
		w.settleOnce(ctx, informed())
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return
		}
	}
}

// settleOnce ends each saved wipe that is missing on a peer that has confirmed the broker. One such peer
// is enough, because the others may only have restored the wipe too.
//
// A wipe that they all have stays for good once the broker has registered here too: until then, they may
// not have learned of its restart either. Peers that do not answer are awaited during the warm-up.
func (w *settler) settleOnce(ctx context.Context, st *state) {
	s := w.list.opts.Registry.Snapshot()
	maps.DeleteFunc(w.wipes, func(broker string, x *savedWipe) bool { return !x.holds(s, broker) })
	witnesses := w.witnesses(st)
	if len(witnesses) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()
	perms := readWritePermsOf(ctx, witnesses, sampleOf(s))
	for broker, x := range w.wipes {
		found := PartialWipe{Broker: broker}
		for i, p := range witnesses {
			if p.inventory.Load().hasConfirmedMaster(broker) {
				found.count(p.addr, perms[i])
			}
		}
		peersAgree := len(found.Wiped) == len(w.list.others()) || len(found.Wiped) > 0 && time.Since(w.began) >= *w.list.opts.WarmUp
		switch {
		case len(found.Writable) > 0:
			w.endWipe(broker, x)
			delete(w.wipes, broker)
		case peersAgree && x.registered:
			delete(w.wipes, broker)
		}
		master := s.Member(broker, 0)
		x.registered = master != nil && !master.Unconfirmed()
	}
}

// witnesses returns the peers of this cluster that answer and have confirmed a broker with a saved wipe.
func (w *settler) witnesses(st *state) (witnesses []*peer) {
	brokers := slices.Collect(maps.Keys(w.wipes))
	for _, in := range st.inventories {
		answers := in != nil && in.link != nil && !slices.Contains(st.foreign, in.addr)
		if !answers || !slices.ContainsFunc(brokers, in.hasConfirmedMaster) {
			continue
		}
		if p := w.list.find(in.addr); p != nil && p.inventory.Load() != nil { // else it has just left the list
			witnesses = append(witnesses, p)
		}
	}
	return witnesses
}

var errWipeReplaced = errors.New("the saved wipe has ended or has been replaced")

func (w *settler) endWipe(broker string, x *savedWipe) {
	unchanged := w.list.opts.Registry.If(func(s *registry.Snapshot) error {
		if !x.holds(s, broker) {
			return errWipeReplaced
		}
		return nil
	})
	_, _, _ = unchanged.RestoreWritePerm(broker, registry.Cause{Face: "server", Action: "comparePeers"}) // else nothing is left to do
}
