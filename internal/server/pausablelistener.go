package server

import (
	"context"
	"net"
	"sync"
)

// pausableListener can pause and later resume listening at the same address. While it is paused, the operating
// system refuses connections, so a client moves to its next name server. The request that was refused may fail.
type pausableListener struct {
	network Network
	addr    net.Addr

	mu      sync.Mutex
	changed sync.Cond    // signals a change of ln or closed
	ln      net.Listener // nil while the listener is paused
	closed  bool
}

func newPausableListener(network Network, ln net.Listener) *pausableListener {
	l := &pausableListener{network: network, addr: ln.Addr(), ln: ln}
	l.changed.L = &l.mu
	return l
}

// Accept implements [net.Listener]. It blocks while the listener is paused.
func (l *pausableListener) Accept() (net.Conn, error) {
	for ln := l.awaitListener(); ln != nil; {
		c, err := ln.Accept()
		if err == nil {
			return c, nil
		}

		// Return the error only if ln is still the current socket. Otherwise pause or Close caused the
		// error by closing ln.
		next := l.awaitListener()
		if next == ln {
			return nil, err
		}
		ln = next
	}
	return nil, net.ErrClosed
}

// awaitListener blocks while the listener is paused, then returns the open socket. It returns nil after Close.
func (l *pausableListener) awaitListener() net.Listener {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.ln == nil && !l.closed {
		l.changed.Wait()
	}
	return l.ln
}

// Addr implements [net.Listener].
func (l *pausableListener) Addr() net.Addr { return l.addr }

// Close stops listening permanently.
func (l *pausableListener) Close() error {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.pause()
	return nil
}

// pause closes the socket, so that new connections are refused.
func (l *pausableListener) pause() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ln != nil {
		l.ln.Close()
		l.ln = nil
	}
	l.changed.Broadcast()
}

// resume listens again. It fails if another program has taken the address.
func (l *pausableListener) resume() (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return net.ErrClosed
	case l.ln == nil:
		l.ln, err = l.network.Listen(context.Background(), l.addr.Network(), l.addr.String())
		l.changed.Broadcast()
	}
	return err
}

// pausableListeners are the listeners of the remoting ports, which pause and resume together.
type pausableListeners []*pausableListener

func (listeners pausableListeners) pause() {
	for _, l := range listeners {
		l.pause()
	}
}

// resume resumes all listeners. If one fails, all are paused again.
func (listeners pausableListeners) resume() error {
	for _, l := range listeners {
		if err := l.resume(); err != nil {
			listeners.pause()
			return err
		}
	}
	return nil
}
