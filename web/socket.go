package web

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/coder/websocket"
	"golang.org/x/time/rate"

	"fingerpost/api"
)

const (
	checkInterval = 30 * time.Second
	pongTimeout   = 25 * time.Second
	writeTimeout  = 30 * time.Second
	maxIncoming   = 16 << 10

	// A client that sends requests faster is read more slowly.
	requestsPerSecond = 10
	requestBurst      = 20
)

// The reasons for closing a socket, as sent to the page.
var (
	goingAway    = websocket.CloseError{Code: websocket.StatusGoingAway, Reason: "the server is stopping"}
	sessionEnded = websocket.CloseError{Code: websocket.StatusPolicyViolation, Reason: "the session has ended or its role has changed"}
	invalidText  = websocket.CloseError{Code: websocket.StatusInvalidFramePayloadData, Reason: "a text message is not UTF-8"}
)

// ServeHTTP opens a socket and returns when it is closed.
func (f *Feed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	role, ok := f.opts.Authenticate(r)
	if !ok {
		http.Error(w, "the feed requires a credential", http.StatusUnauthorized)
		return
	}
	conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{
		Subprotocols: []string{api.FeedProtocol}, OriginPatterns: f.opts.Origins, CompressionMode: websocket.CompressionDisabled,
	})
	if err != nil {
		// Accept has written the response: the request is no upgrade, or the origin is refused.
		f.opts.Log.Debug("websocket refused", "peer", r.RemoteAddr, "err", err)
		return
	}
	s := &socket{
		slots:         noSlots{},
		feed:          f,
		conn:          conn,
		r:             r,
		role:          role,
		isAnonymous:   func() bool { return false },
		requests:      make(chan *request, requestBurst),
		subscriptions: make(map[string]*subscription),
	}
	s.explicit.Store(f.startsSilent(r))
	if c, ok := w.(caller); ok {
		s.isAnonymous = c.IsAnonymous
	}
	s.anonymous = s.isAnonymous()
	s.ctx, s.cancel = context.WithCancelCause(f.ctx)
	defer s.cancel(nil)
	if t, ok := w.(slots); ok {
		s.slots = t
	}
	switch {
	case conn.Subprotocol() != api.FeedProtocol:
		_ = conn.Close(websocket.StatusPolicyViolation, "request the subprotocol "+api.FeedProtocol) // the page may have disconnected
	case !f.add(s):
		_ = conn.Close(goingAway.Code, goingAway.Reason) // as above
	default:
		defer f.remove(s)
		s.serve()
	}
}

// caller is implemented by response writers that know whether the request has a valid credential
// now. The registry's rules can hide topics from callers without one.
type caller interface {
	IsAnonymous() bool
}

// slots is implemented by response writers whose callers need a slot when the server computes
// something for them.
type slots interface {
	AcquireSlot() error
	ReleaseSlot()
}

type noSlots struct{}

func (noSlots) AcquireSlot() error { return nil }
func (noSlots) ReleaseSlot()       {}

// socket is the connection of a client.
type socket struct {
	slots
	feed *Feed
	conn *websocket.Conn
	r    *http.Request
	role string

	isAnonymous func() bool
	anonymous   bool // when the socket was opened

	requests      chan *request // from read to write
	subscriptions map[string]*subscription
	// explicit is whether the client receives only what it subscribes to.
	explicit atomic.Bool

	ctx    context.Context // ends with the socket; its cause is the reason
	cancel context.CancelCauseFunc
}

// serve returns when the socket is closed.
func (s *socket) serve() {
	s.conn.SetReadLimit(maxIncoming)
	var wg sync.WaitGroup
	wg.Go(func() { s.cancel(s.read()) })
	wg.Go(func() { s.cancel(s.write()) })
	s.cancel(s.check())
	why := context.Cause(s.ctx)
	if reason, ok := errors.AsType[websocket.CloseError](why); ok {
		_ = s.conn.Close(reason.Code, reason.Reason) // the page may have disconnected; read receives its response
	}
	_ = s.conn.CloseNow() // no effect if it is already closed
	wg.Wait()
	s.feed.opts.Log.Debug("websocket closed", "peer", s.r.RemoteAddr, "reason", why)
}

// read passes requests to write until the connection ends. It continues after the end of ctx, to
// receive the close frame.
func (s *socket) read() error {
	requestLimit := rate.NewLimiter(requestsPerSecond, requestBurst)
	snapshotLimit := rate.NewLimiter(rate.Every(time.Second), 10)
	for {
		kind, text, err := s.conn.Read(context.Background())
		if err != nil {
			return err
		}
		if kind == websocket.MessageText && !utf8.Valid(text) {
			return invalidText // RFC 6455, section 8.1
		}
		r, limit := parseRequest(text), requestLimit
		switch {
		case r.Op == api.FeedSubscribe && r.problem == nil:
			s.explicit.Store(true)
		case !r.hasKnownOp() && r.ID == implicitID && !s.explicit.Load():
			r, limit = implicitRequest(), snapshotLimit
		}
		_ = limit.Wait(s.ctx) // fails only at the end of ctx
		select {
		case s.requests <- r:
		case <-s.ctx.Done():
		}
	}
}

func (s *socket) hello() []byte {
	snap := s.feed.opts.Registry.Snapshot()
	return mustJSON(api.FeedMessage{
		Op: opHello, Revision: viewOf(snap).CurrentRevision(), Time: api.TimeOf(time.Now()),
		FeedHello: &api.FeedHello{
			Epoch: snap.Epoch, Version: s.feed.opts.Version, Assets: s.feed.opts.Assets, Role: s.role,
			HeartbeatMillis: 3 * bookmarkInterval.Milliseconds(),
		},
	})
}

// sendMessage sends a message with the current time.
func (s *socket) sendMessage(m api.FeedMessage) error {
	m.Time = api.TimeOf(time.Now())
	return s.send(mustJSON(m))
}

// authorized reports whether the caller still has the rights with which it opened the socket.
func (s *socket) authorized() bool {
	role, ok := s.feed.opts.Authenticate(s.r)
	return ok && role == s.role && s.isAnonymous() == s.anonymous
}

func (s *socket) send(frame []byte) error {
	if !s.authorized() {
		return sessionEnded
	}
	s.feed.sentFrames.Inc()
	s.feed.sentBytes.Add(float64(len(frame)))
	// Not the socket's context: its end would interrupt the message and the close frame.
	ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
	defer cancel()
	return s.conn.Write(ctx, websocket.MessageText, frame)
}

// check regularly checks that the connection is alive and that the caller's role is unchanged.
func (s *socket) check() error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-s.ctx.Done():
			return nil
		}
		if !s.authorized() {
			return sessionEnded
		}
		ctx, cancel := context.WithTimeout(s.ctx, pongTimeout)
		err := s.conn.Ping(ctx)
		cancel()
		if err != nil {
			return err
		}
	}
}
