package peers

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// fanoutTimeout is less than the 10 s for which the commands wait, so that they get the results.
const fanoutTimeout = 8 * time.Second

// ErrNotOnPeer means that a peer does not have what would be changed.
var ErrNotOnPeer = errors.New("not found on the peer")

// Change is an operator's change as a request over remoting. It may be repeated.
type Change struct {
	Code   wire.RequestCode
	Fields wire.Fields
	// DryRun only checks that the peers have what would be changed.
	DryRun bool
}

// Outcome is the result of a [Change] on one peer.
type Outcome struct {
	Peer      string
	Connected bool
	// TopicCount is the number of affected topics, if the peer reports it.
	TopicCount *int
	Err        error
}

// FanOut sends a change to all peers at once, and returns the outcomes sorted by address.
func (w *Watcher) FanOut(ctx context.Context, change Change) []Outcome {
	// This server has made the change, so it continues even if the caller disconnects.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), fanoutTimeout)
	defer cancel()
	addrs := w.currentAddrs(ctx)
	outcomes := make([]Outcome, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() { outcomes[i] = w.apply(ctx, addr, change) })
	}
	wg.Wait()
	signal(w.wipes.due)
	return slices.DeleteFunc(outcomes, func(o Outcome) bool { return errors.Is(o.Err, ErrSame) })
}

// currentAddrs looks up the peers again, so that a change also reaches a node that has just been added.
func (w *Watcher) currentAddrs(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, fanoutTimeout/4)
	defer cancel()
	return slices.Compact(slices.Sorted(slices.Values(w.list.opts.Client.Names.Resolve(ctx, w.list.opts.Addrs))))
}

// apply makes a change on one peer. The outcome has [ErrSame] if that is this server.
func (w *Watcher) apply(ctx context.Context, addr string, change Change) Outcome {
	r := newReader(w.list, addr) // for a node that the list does not have yet
	if p := w.list.find(addr); p != nil {
		r = p.reader
	}
	same := Outcome{Peer: addr, Err: ErrSame}
	if r.isSelf.Load() && !w.list.opts.Client.Names.IsName(addr) { // a name may lead to another node by now
		return same
	}
	out := Outcome{Peer: addr}
	out.Err = r.visit(ctx, func(s session) (err error) {
		if change.Code == wire.WipeWritePermOfBroker || change.Code == wire.AddWritePermOfBroker {
			out.TopicCount, err = change.setWritePerm(ctx, s.Client, s.node)
			return err
		}
		return change.sendIfNeeded(ctx, s.Client)
	})
	if r.isSelf.Load() && !isUnresolved(out.Err) { // this server cannot reach itself while it drains
		return same
	}
	_, unconnected := errors.AsType[dialError](out.Err)
	out.Connected = !unconnected
	return out
}

// setWritePerm returns the number of affected topics. Name servers report success for a broker that they do not know.
func (c Change) setWritePerm(ctx context.Context, client *nsclient.Client, node *nsclient.Node) (topicCount *int, err error) {
	if !c.DryRun {
		response, err := client.Call(ctx, c.Code, c.Fields, nil)
		if err != nil {
			return nil, err
		}
		for _, field := range []string{wire.FieldWipeTopicCount, wire.FieldAddTopicCount} {
			if n, err := strconv.Atoi(response.Ext.Text(field).Value); err == nil {
				topicCount = &n
			}
		}
	}
	name := c.Fields.Text(wire.FieldBrokerName).Value
	listed := slices.ContainsFunc(node.Brokers, func(b wire.BrokerData) bool { return b.Name == name })
	changed := topicCount != nil && *topicCount > 0 // some releases do not list services
	if !listed && !changed {
		return nil, ErrNotOnPeer
	}
	return topicCount, nil
}

// sendIfNeeded sends a change of a key or topic, unless there is nothing to delete.
func (c Change) sendIfNeeded(ctx context.Context, client *nsclient.Client) error {
	err := c.findTarget(ctx, client)
	switch {
	case nsclient.Is(err, wire.QueryNotFound), nsclient.Is(err, wire.TopicNotExist):
		return ErrNotOnPeer
	case c.DryRun, err != nil && !nsclient.Refused(err): // a peer that refuses lookups may accept the change
		return err
	}
	_, err = client.Call(ctx, c.Code, c.Fields, nil)
	return err
}

// findTarget looks up what a deletion would remove.
func (c Change) findTarget(ctx context.Context, client *nsclient.Client) error {
	switch c.Code {
	case wire.DeleteKVConfig:
		_, err := client.Call(ctx, wire.GetKVConfig, c.Fields, nil)
		return err
	case wire.DeleteTopicInNamesrv:
		route, err := client.Route(ctx, c.Fields.Text(wire.FieldTopic).Value)
		cluster := c.Fields.Text(wire.FieldClusterName).Value
		if err != nil || cluster == "" {
			return err
		}
		if !slices.ContainsFunc(route.Brokers, func(b wire.BrokerData) bool { return b.Cluster == cluster }) {
			return ErrNotOnPeer
		}
	default:
	}
	return nil
}
