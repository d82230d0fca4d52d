package api

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// followWait is the length of a long poll, and the longest delay between attempts while no node
// answers. A paused node is noticed after this time plus nodeTimeout.
const followWait = 5 * time.Second

// registrationPeriod is the longest time between two registrations of a RocketMQ broker.
const registrationPeriod = time.Minute

// Follow describes the routes that [Nodes.Follow] keeps current.
type Follow struct {
	Topics []string
	// Options apply to all routes. Their Read is ignored.
	Options RouteOptions
	// Notify, if not nil, is called with the first result for a topic, when its route changes, and
	// when all nodes cease to answer or one answers again. Calls never overlap.
	//
	// route is the one in memory, or nil. err is a *[Problem] with the code topic-not-found, or says
	// why no node answers; route is then the last one known.
	Notify func(topic string, route *TopicRoute, err error)
}

// Follow keeps the routes of topics in memory until ctx is done, with one long poll for each. It
// returns at once. Its goroutines end with ctx, and nothing waits for them: a call of f.Notify may
// still be running then.
//
// The function that it returns gives the route of one of these topics, which must not be modified.
// It waits only until the first lookup has ended. While no node answers, it gives the last route.
// Its error is a *[Problem] with the code topic-not-found if a ready node says so and no other has
// the topic, or else says why no node has answered yet. Brokers may not have reached a node that
// has just started, so a route stays for a minute unless the process that sent it says that it is gone.
func (n *Nodes) Follow(ctx context.Context, f Follow) func(topic string) (*TopicRoute, error) {
	var notifying sync.Mutex
	followers := make(map[string]*follower, len(f.Topics))
	for _, topic := range f.Topics {
		if followers[topic] != nil {
			continue
		}
		followers[topic] = &follower{
			nodes:   n,
			topic:   topic,
			options: f.Options,
			node:    int(n.preferred.Load()),
			begun:   make(chan struct{}),
			lacking: make(map[string]time.Time),
		}
		go followers[topic].run(ctx, func(route *TopicRoute, err error) {
			notifying.Lock()
			defer notifying.Unlock()
			if f.Notify != nil && ctx.Err() == nil {
				f.Notify(topic, route, err)
			}
		})
	}
	return func(topic string) (*TopicRoute, error) {
		if followers[topic] == nil {
			return nil, fmt.Errorf("api: the topic %q is not in Follow.Topics", topic)
		}
		return followers[topic].route(ctx)
	}
}

// follower keeps the route of one topic. It uses long polls and not a watch: each response is a
// whole route, so no change can be missed, and a node that is behind answers them from a peer.
type follower struct {
	nodes   *Nodes
	topic   string
	options RouteOptions
	node    int // the index of the node that answered last
	// lacking says, by epoch, since when a process has said that the known route does not exist.
	lacking map[string]time.Time

	known atomic.Pointer[lookup] // the last answer, or the last failure if there has been none
	begun chan struct{}          // closed when known is set
}

// lookup is the result of asking the nodes for a route. Either route or err is set.
type lookup struct {
	route *TopicRoute
	etag  string
	epoch string // of the process that answered
	err   error
	// answered is whether a node has sent the route, or has said that there is none.
	answered bool
}

func (f *follower) route(ctx context.Context) (*TopicRoute, error) {
	if f.known.Load() == nil {
		select {
		case <-f.begun:
		case <-ctx.Done():
			return nil, fmt.Errorf("api: the route of %s is not known: %w", f.topic, ctx.Err())
		}
	}
	known := f.known.Load()
	return known.route, known.err
}

func (f *follower) run(ctx context.Context, notify func(*TopicRoute, error)) {
	var known lookup
	var wait, backoff time.Duration
	reported := false // whether the caller knows that no node answers
	for ctx.Err() == nil {
		began := time.Now()
		found := f.lookUp(ctx, known, wait)
		if ctx.Err() != nil {
			return
		}
		if !found.answered {
			if !known.answered {
				f.publish(found)
			}
			if !reported {
				notify(known.route, found.err)
			}
			reported, wait, backoff = true, 0, min(max(minBackoff, 2*backoff), followWait)
			sleep(ctx, backoff)
			continue
		}
		isNews := reported || !known.answered || !reflect.DeepEqual(found.route, known.route)
		known, reported, wait, backoff = found, false, followWait, 0
		f.publish(found)
		if isNews {
			notify(found.route, found.err)
		} else {
			sleep(ctx, minBackoff-time.Since(began)) // in case a proxy answers without waiting
		}
	}
}

func (f *follower) publish(l lookup) {
	if f.known.Swap(&l) == nil {
		close(f.begun)
	}
}

// lookUp asks one node after the other until one has the route. Only the first may wait for a change.
// One node's topic-not-found is not enough, because a node without peers is ready while it is empty.
func (f *follower) lookUp(ctx context.Context, known lookup, wait time.Duration) lookup {
	var missing lookup
	var failures []error
	isGone := false
	for _, i := range f.nodes.order(f.node) {
		found := f.ask(ctx, i, known, wait)
		wait = 0
		switch {
		case found.route != nil:
			f.node = i
			clear(f.lacking)
			return found
		case !found.answered:
			failures = append(failures, f.nodes.named(i, found.err))
		default:
			isGone = isGone || f.provesGone(found, known)
			if !missing.answered {
				f.node, missing = i, found
			}
		}
	}
	switch {
	case isGone:
		return missing
	case missing.answered:
		return known
	}
	return lookup{err: errors.Join(failures...)}
}

// provesGone reports whether a topic-not-found outweighs the known route: the process has had the
// route itself, or brokers have had time to register with it.
func (f *follower) provesGone(missing, known lookup) bool {
	if known.route == nil || missing.epoch == known.epoch {
		return true
	}
	if _, seen := f.lacking[missing.epoch]; !seen {
		f.lacking[missing.epoch] = time.Now()
	}
	return time.Since(f.lacking[missing.epoch]) >= registrationPeriod
}

func (f *follower) ask(ctx context.Context, node int, known lookup, wait time.Duration) lookup {
	options := f.options
	options.Read = Read{State: &State{ETag: known.etag}, Wait: wait}
	var epoch string
	r := routeRequest(f.topic, options)
	r.epoch = &epoch
	route, err := fetch[TopicRoute](ctx, f.nodes.reader(node), r)
	switch {
	case errors.Is(err, ErrUnchanged) && known.route != nil:
		known.epoch = epoch
		return known
	case err != nil:
		return lookup{err: err, epoch: epoch, answered: hasCode(err, "topic-not-found")}
	case route.QueueDatas == nil: // the API's lists are never null
		return lookup{err: errors.New("api: the response is not a route")}
	}
	return lookup{route: route, etag: options.State.ETag, epoch: epoch, answered: true}
}
