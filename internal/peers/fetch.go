package peers

import (
	"context"
	"errors"
	"time"
	"unicode/utf8"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	// attemptTimeout is how long one peer has to answer.
	attemptTimeout = time.Second
	// fetchTimeout is how long a caller waits for all peers. A Java client gives up after 3 s.
	fetchTimeout = 2 * time.Second
	// maxTopicLength is the length in bytes of the longest name that is passed on. A peer closes the
	// connection after a request that it cannot read, so callers could otherwise make it look dead.
	maxTopicLength = 4096
)

// ErrNoAnswer means that no peer that is ahead of this server has answered in time.
var ErrNoAnswer = errors.New("no peer has answered in time")

var errAdvertised = errors.New("the peer's address is that of its advertise.listen")

// Route fetches the route of a topic from a peer that is ahead, with registered addresses. It returns nil
// if the peer does not have the topic or this server is not behind, and otherwise fails with [ErrNoAnswer].
func (w *Watcher) Route(topic string) (*registry.Route, error) {
	if len(topic) > maxTopicLength || !utf8.ValidString(topic) {
		return nil, nil
	}
	return fetchShared(w, "route of "+topic, func(ctx context.Context, client *nsclient.Client, in *inventory) (*registry.Route, error) {
		route, err := client.Route(ctx, topic)
		if nsclient.Is(err, wire.TopicNotExist) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		return routeOf(topic, route, in.groups), nil
	})
}

// Groups is like [Watcher.Route] for all brokers, sorted by name. They must not be changed.
func (w *Watcher) Groups() ([]*registry.Group, error) {
	return fetchShared(w, "brokers", func(ctx context.Context, client *nsclient.Client, _ *inventory) ([]*registry.Group, error) {
		node, err := client.NodeForFetching(ctx)
		if err != nil {
			return nil, err
		}
		return groupsOf(node.ClusterInfo), nil
	})
}

// GroupsForTools is like [Watcher.Groups] without services.
func (w *Watcher) GroupsForTools() ([]*registry.Group, error) {
	return fetchShared(w, "brokers for tools", func(ctx context.Context, client *nsclient.Client, _ *inventory) ([]*registry.Group, error) {
		info, err := client.ClusterInfo(ctx)
		if err != nil {
			return nil, err
		}
		return groupsOf(info), nil
	})
}

// request asks a peer, whose inventory is in.
type request[T any] func(ctx context.Context, client *nsclient.Client, in *inventory) (T, error)

// fetchShared is fetch, with one result for all callers that wait for the same key.
func fetchShared[T any](w *Watcher, key string, ask request[T]) (T, error) {
	result, err, _ := w.flights.Do(key, func() (any, error) { return fetch(w, ask) })
	return result.(T), err
}

// fetch asks the peers that are ahead, beginning with the one that has the most members, until one
// answers. A peer that fails is not asked again before a poll has succeeded, so that only the first
// callers wait for a dead one.
func fetch[T any](w *Watcher, ask request[T]) (result T, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	w.awaitFirstPoll()
	for ctx.Err() == nil {
		p, in := w.source()
		if p == nil {
			break
		}
		if result, err = attempt(ctx, p, in, ask); err == nil {
			return result, nil
		}
	}
	if w.Behind() {
		return result, ErrNoAnswer
	}
	return result, nil
}

// attempt asks one peer, and notes its failure.
func attempt[T any](ctx context.Context, p *peer, in *inventory, ask request[T]) (result T, err error) {
	err = p.pool.do(ctx, attemptTimeout, func(ctx context.Context, client *nsclient.Client) (err error) {
		result, err = ask(ctx, client, in)
		return err
	})
	if err != nil && ctx.Err() == nil { // else the time may have passed in the queue for a connection
		p.noteFailure()
	}
	return result, err
}

// awaitFirstPoll delays the callers of a server that has just started and knows no peer to ask yet.
func (w *Watcher) awaitFirstPoll() {
	if p, _ := w.source(); p != nil {
		return
	}
	select {
	case <-w.polled:
	case <-time.After(time.Until(w.began.Add(attemptTimeout))):
	}
}

// dialForFetching connects to a peer, and tells it to answer from its own registry.
func (p *peer) dialForFetching(ctx context.Context) (*nsclient.Client, error) {
	client, err := p.w.Dial(ctx, p.addr)
	if err != nil {
		return nil, err
	}
	node, err := client.NodeForFetching(ctx)
	if err == nil && node.Advertised { // on the peer's main port, the first request has ended that
		node, err = client.NodeForFetching(ctx)
	}
	if err == nil && node.Advertised {
		err = errAdvertised
	}
	if err != nil {
		_ = client.Close() // it is of no use
		return nil, err
	}
	return client, nil
}
