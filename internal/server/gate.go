package server

import (
	"context"
	"net"
	"sync"
)

// gate is a listener that can be shut and reopened at the same address. While it is shut, the
// system refuses connections, so a client tries its next name server within the same request.
type gate struct {
	network Network
	addr    net.Addr

	mu      sync.Mutex
	changed sync.Cond    // signals a change of ln or closed
	ln      net.Listener // nil while the gate is shut
	closed  bool
}

func newGate(network Network, ln net.Listener) *gate {
	g := &gate{network: network, addr: ln.Addr(), ln: ln}
	g.changed.L = &g.mu
	return g
}

// Accept implements [net.Listener]. It waits while the gate is shut.
func (g *gate) Accept() (net.Conn, error) {
	for ln := g.awaitListener(); ln != nil; {
		c, err := ln.Accept()
		if err == nil {
			return c, nil
		}
		next := g.awaitListener()
		if next == ln {
			return nil, err
		}
		ln = next
	}
	return nil, net.ErrClosed
}

// awaitListener returns the listener as soon as the gate is open, or nil after Close.
func (g *gate) awaitListener() net.Listener {
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.ln == nil && !g.closed {
		g.changed.Wait()
	}
	return g.ln
}

// Addr implements [net.Listener].
func (g *gate) Addr() net.Addr { return g.addr }

// Close shuts the gate for good.
func (g *gate) Close() error {
	g.mu.Lock()
	g.closed = true
	g.mu.Unlock()
	g.pause()
	return nil
}

// pause refuses connections from now on.
func (g *gate) pause() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ln != nil {
		g.ln.Close()
		g.ln = nil
	}
	g.changed.Broadcast()
}

// resume accepts connections again. It fails if another program has taken the address.
func (g *gate) resume() (err error) {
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

// gates are the remoting ports, which are shut and opened together.
type gates []*gate

func (gs gates) pause() {
	for _, g := range gs {
		g.pause()
	}
}

// resume opens all gates or none.
func (gs gates) resume() error {
	for _, g := range gs {
		if err := g.resume(); err != nil {
			gs.pause()
			return err
		}
	}
	return nil
}
