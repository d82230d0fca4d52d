package api

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"
)

// KeepAlive describes a broker that [Client.KeepAlive] keeps registered.
type KeepAlive struct {
	BrokerName string
	BrokerID   int64
	// Registration is sent first, and again whenever the server has lost it.
	Registration Registration
	// Notify, if not nil, is called after each registration or heartbeat. The next one waits until it
	// returns.
	Notify func(KeepAliveEvent)
}

// KeepAliveEvent is the result of a request. Exactly one of Registered, Pulse and Err is set.
type KeepAliveEvent struct {
	// Registered is the response to a registration, Pulse that to a heartbeat.
	Registered *Registered
	Pulse      *Pulse
	// Err is an error from which KeepAlive tries to recover.
	Err error
	// Next is the time until the next request.
	Next time.Duration
}

const (
	minBackoff        = time.Second
	maxBackoff        = 15 * time.Second
	requestTimeout    = 10 * time.Second
	unregisterTimeout = 5 * time.Second
)

// KeepAlive registers a broker and sends heartbeats at the interval that the server requests. It
// registers again if the server has lost the broker or has another version of its topics, and
// retries temporary failures after 1 to 15 seconds. Name servers do not share registrations, so
// call it for each of them.
//
// When ctx is done, it unregisters the broker and returns the result of that. It returns earlier
// with a *[Problem] if the registration or the credential is invalid, or with the status 409 if
// another broker has taken over.
func (c *Client) KeepAlive(ctx context.Context, k KeepAlive) error {
	l := lease{KeepAlive: k, client: c}
	for ctx.Err() == nil {
		event := l.renew(ctx)
		if ctx.Err() != nil {
			break
		}
		if event.Err == nil {
			l.backoff = 0
		} else {
			delay, retry := l.retryDelay(event.Err)
			if !retry {
				return event.Err
			}
			event.Next = delay
		}
		if k.Notify != nil {
			k.Notify(event)
		}
		select {
		case <-time.After(event.Next):
		case <-ctx.Done():
		}
	}
	return l.unregister(context.WithoutCancel(ctx))
}

// lease is the state of a running KeepAlive.
type lease struct {
	KeepAlive
	client     *Client
	registered bool
	version    *DataVersion // of the registered topics; nil if the registration has none
	backoff    time.Duration
}

// renew sends the request that is due.
func (l *lease) renew(ctx context.Context) KeepAliveEvent {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if l.registered {
		return l.heartbeat(ctx)
	}
	return l.register(ctx)
}

func (l *lease) register(ctx context.Context) KeepAliveEvent {
	resp, err := l.client.Register(ctx, l.BrokerName, l.BrokerID, l.Registration, RegisterOptions{})
	if err != nil {
		return KeepAliveEvent{Err: err}
	}
	l.registered = true
	if l.Registration.TopicConfigTable != nil {
		l.version = new(resp.DataVersion)
	}
	return KeepAliveEvent{Registered: resp, Next: jittered(resp.NextHeartbeatMillis)}
}

func (l *lease) heartbeat(ctx context.Context) KeepAliveEvent {
	pulse, err := fetch[Pulse](ctx, l.client, l.withAddress(heartbeatRequest(l.BrokerName, l.BrokerID, l.version)))
	if err != nil {
		return KeepAliveEvent{Err: err}
	}
	if pulse.Changed {
		l.registered = false
		return KeepAliveEvent{Pulse: pulse}
	}
	return KeepAliveEvent{Pulse: pulse, Next: jittered(pulse.NextHeartbeatMillis)}
}

// unregister removes the broker, unless it is already gone or replaced.
func (l *lease) unregister(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, unregisterTimeout)
	defer cancel()
	r := memberResource(l.BrokerName, l.BrokerID).writing(http.MethodDelete, Write{})
	err := l.client.do(ctx, l.withAddress(r), nil)
	if p, ok := errors.AsType[*Problem](err); ok && (p.Status == http.StatusNotFound || p.Code == "member-taken-over") {
		return nil
	}
	return err
}

// withAddress keeps a request from renewing or removing a successor with the same credential.
func (l *lease) withAddress(r request) request {
	return r.withQuery(url.Values{"brokerAddr": {l.Registration.BrokerAddr}})
}

// retryDelay records a failure, and returns whether and when to send the next request.
func (l *lease) retryDelay(err error) (delay time.Duration, retry bool) {
	if errors.Is(err, errInvalidSegment) {
		return 0, false
	}
	if p, ok := errors.AsType[*Problem](err); ok {
		if p.Status == http.StatusNotFound && l.registered {
			l.registered = false
			return 0, true
		}
		temporary := p.Status == http.StatusRequestTimeout || p.Status == http.StatusTooManyRequests ||
			p.Status >= http.StatusInternalServerError
		if !temporary {
			return 0, false
		}
		delay = p.RetryAfter
	}
	l.backoff = min(max(minBackoff, 2*l.backoff), maxBackoff)
	return max(delay, l.backoff), true
}

// jittered varies an interval by up to 10%, so that brokers that start together spread out.
func jittered(millis int64) time.Duration {
	interval := max(time.Duration(millis)*time.Millisecond, minBackoff)
	return interval - interval/10 + rand.N(interval/5)
}
