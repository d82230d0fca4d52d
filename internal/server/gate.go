package server

import (
	"context"
	"net"
	"sync"
)

// pausableListener can pause and later resume listening at the same address. While it is paused, the operating
// system refuses connections, so a client tries its next name server within the same request.
type pausableListener struct {
	network Network
	addr    net.Addr

	mu      sync.Mutex
	changed sync.Cond    // signals a change of ln or closed
	ln      net.Listener // nil while the listener is paused
	closed  bool
}

func newPausableListener(network Network, ln net.Listener) *pausableListener {
	g := &pausableListener{network: network, addr: ln.Addr(), ln: ln}
	g.changed.L = &g.mu
	return g
}

// Accept implements [net.Listener]. It blocks while the listener is paused.
func (g *pausableListener) Accept() (net.Conn, error) {
	for ln := g.awaitListener(); ln != nil; {
		c, err := ln.Accept()
		if err == nil {
			return c, nil
		}
		// Return the error only if ln is still the current socket. Otherwise pause or Close caused the
		// error by closing ln.
		next := g.awaitListener()
		if next == ln {
			return nil, err
		}
		ln = next
	}
	return nil, net.ErrClosed
}

// awaitListener blocks while the listener is paused, then returns the open socket. It returns nil after Close.
func (g *pausableListener) awaitListener() net.Listener {
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.ln == nil && !g.closed {
		g.changed.Wait()
	}
	return g.ln
}

// Addr implements [net.Listener].
func (g *pausableListener) Addr() net.Addr { return g.addr }

// Close stops listening permanently.
func (g *pausableListener) Close() error {
	g.mu.Lock()
	g.closed = true
	g.mu.Unlock()
	g.pause()
	return nil
}

// pause closes the socket, so that new connections are refused.
func (g *pausableListener) pause() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ln != nil {
		g.ln.Close()
		g.ln = nil
	}
	g.changed.Broadcast()
}

// resume listens again. It fails if another program has taken the address.
func (g *pausableListener) resume() (err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.closed:
		return net.ErrClosed
	case g.ln == nil:
		g.ln, err = g.network.Listen(context.Background(), g.addr.Network(), g.addr.String())
		g.changed.Broadcast()
	}
	return err
}

// pausableListeners are the listeners of the remoting ports, which pause and resume together.
type pausableListeners []*pausableListener

func (listeners pausableListeners) pause() {
	for _, g := range listeners {
		g.pause()
	}
}

// resume resumes all listeners. If one fails, all are paused again.
func (listeners pausableListeners) resume() error {
	for _, g := range listeners {
		if err := g.resume(); err != nil {
			listeners.pause()
			return err
		}
	}
	return nil
}
