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
	w.recheckWipes()
	return slices.DeleteFunc(outcomes, func(o Outcome) bool { return errors.Is(o.Err, ErrSame) })
}

// currentAddrs looks up the peers again, so that a change also reaches a node that has just been added.
func (w *Watcher) currentAddrs(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, fanoutTimeout/4)
	defer cancel()
	return slices.Compact(slices.Sorted(slices.Values(w.opts.Client.Names.Resolve(ctx, w.opts.Addrs))))
}

// others returns the peers that are not known to be this server.
func (w *Watcher) others() []*peer {
	return slices.DeleteFunc(slices.Clone(w.all()), (*peer).isSelf)
}

// identify returns a peer's brokers, or [ErrSame]. From then on, the peer answers from its own registry.
func (w *Watcher) identify(ctx context.Context, client *nsclient.Client) (*nsclient.Node, error) {
	node, err := nodeOf(ctx, client, !w.opts.Mirror)
	if err == nil && node.Epoch == w.opts.Registry.Snapshot().Epoch {
		return nil, ErrSame
	}
	return node, err
}

// apply makes a change on one peer. The outcome has [ErrSame] if that is this server.
func (w *Watcher) apply(ctx context.Context, addr string, change Change) Outcome {
	p := w.find(addr)
	wasSelf := p != nil && p.isSelf()
	same := Outcome{Peer: addr, Err: ErrSame}
	if wasSelf && !w.opts.Client.Names.IsName(addr) { // a name may lead to another node by now
		return same
	}
	client, err := w.Dial(ctx, addr)
	if err != nil {
		if _, nodesUnknown := errors.AsType[nsclient.LookupError](err); wasSelf && !nodesUnknown {
			return same // this server cannot reach itself while it drains
		}
		return Outcome{Peer: addr, Err: err}
	}
	defer func() { _ = client.Close() }() // the response has been read
	out := Outcome{Peer: addr, Connected: true}
	node, err := w.identify(ctx, client)
	switch {
	case err != nil && wasSelf:
		return same
	case err != nil:
		out.Err = err
	case change.Code == wire.WipeWritePermOfBroker || change.Code == wire.AddWritePermOfBroker:
		out.TopicCount, out.Err = change.setWritePerm(ctx, client, node)
	default:
		out.Err = change.sendIfNeeded(ctx, client)
	}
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
