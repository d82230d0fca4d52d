package legacy

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/peers"
	"fingerpost/remoting/wire"
)

const fanoutTimeout = 10 * time.Second

// ErrNotOnPeer is the result of a dry run on a peer that does not have what would be changed.
var ErrNotOnPeer = errors.New("not found on the peer")

// PeerWrite is a change as a request over remoting.
type PeerWrite struct {
	Code   wire.RequestCode
	Fields wire.Fields
}

// PeerOutcome is the result of a [PeerWrite] on one peer.
type PeerOutcome struct {
	Peer      string
	Connected bool
	// TopicCount is the number of affected topics, if the peer reports it.
	TopicCount *int
	Err        error
}

// FanOut sends the request to all peers at once. A dry run only reads.
func (w PeerWrite) FanOut(ctx context.Context, to *peers.Watcher, dryRun bool) []PeerOutcome {
	// The change has been made here, so it continues even if the caller disconnects.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), fanoutTimeout)
	defer cancel()
	var outcomes []PeerOutcome
	for _, p := range to.List() {
		if p.State != peers.Self {
			outcomes = append(outcomes, PeerOutcome{Peer: p.Peer})
		}
	}
	var wg sync.WaitGroup
	for i := range outcomes {
		o := &outcomes[i]
		wg.Go(func() {
			client, err := to.Dial(ctx, o.Peer)
			if err != nil {
				o.Err = err
				return
			}
			defer func() { _ = client.Close() }() // the response has been read
			o.Connected = true
			if dryRun {
				o.Err = w.findTarget(ctx, client)
			} else {
				o.TopicCount, o.Err = w.send(ctx, client)
			}
		})
	}
	wg.Wait()
	return outcomes
}

func (w PeerWrite) send(ctx context.Context, client *nsclient.Client) (topicCount *int, err error) {
	response, err := client.Call(ctx, w.Code, w.Fields, nil)
	if err != nil {
		return nil, err
	}
	for _, name := range []string{wire.FieldWipeTopicCount, wire.FieldAddTopicCount} {
		if n, err := strconv.Atoi(response.Ext.Text(name).Value); err == nil {
			topicCount = &n
		}
	}
	return topicCount, nil
}

// findTarget checks that the peer has what the request changes.
func (w PeerWrite) findTarget(ctx context.Context, client *nsclient.Client) (err error) {
	switch w.Code {
	case wire.PutKVConfig: // needs only a peer that responds
		_, err = client.Node(ctx)
	case wire.DeleteKVConfig:
		_, err = client.Call(ctx, wire.GetKVConfig, w.Fields, nil)
	case wire.DeleteTopicInNamesrv:
		_, err = client.Route(ctx, w.Fields.Text(wire.FieldTopic).Value)
	default:
		err = findBrokerOnPeer(ctx, client, w.Fields.Text(wire.FieldBrokerName).Value)
	}
	if nsclient.Is(err, wire.QueryNotFound) || nsclient.Is(err, wire.TopicNotExist) {
		return ErrNotOnPeer
	}
	return err
}

func findBrokerOnPeer(ctx context.Context, client *nsclient.Client, name string) error {
	node, err := client.Node(ctx)
	if err == nil && !slices.ContainsFunc(node.Brokers, func(b wire.BrokerData) bool { return b.Name == name }) {
		return ErrNotOnPeer
	}
	return err
}
