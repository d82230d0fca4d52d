package simulation

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestNetworkFailsLikeTCP(t *testing.T) {
	powerOff := func(n *network, server *process) {
		n.change(func() { server.machine.off++ })
		server.vanish()
	}
	for name, x := range map[string]struct {
		fault func(n *network, client, server *process)
		// What a request over an old connection ends with, and what a dial does.
		request, dial error
	}{
		"a killed process": {
			fault:   func(_ *network, _, server *process) { server.exit() },
			request: syscall.ECONNRESET,
			dial:    syscall.ECONNREFUSED,
		},
		"a frozen process": {
			fault:   func(_ *network, _, server *process) { server.setFrozen(true) },
			request: os.ErrDeadlineExceeded,
		},
		"a machine that is off": {
			fault:   func(n *network, _, server *process) { powerOff(n, server) },
			request: os.ErrDeadlineExceeded,
			dial:    context.DeadlineExceeded,
		},
		"a machine that has booted": {
			fault: func(n *network, _, server *process) {
				powerOff(n, server)
				n.change(func() { server.machine.off-- })
			},
			request: syscall.ECONNRESET,
			dial:    syscall.ECONNREFUSED,
		},
		"a reset path": {
			fault:   func(n *network, client, server *process) { n.reset(client.machine, server.machine) },
			request: syscall.ECONNRESET,
		},
		"a cut path": {
			fault: func(n *network, client, server *process) {
				n.change(func() { n.path(client.machine, server.machine).cut++ })
			},
			request: os.ErrDeadlineExceeded,
			dial:    context.DeadlineExceeded,
		},
		"a cut that heals in time": {
			fault: func(n *network, client, server *process) {
				n.change(func() { n.path(client.machine, server.machine).cut++ })
				time.AfterFunc(requestTimeout/2, func() { n.change(func() { n.path(client.machine, server.machine).cut-- }) })
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNetwork()
				client, server := n.startProcess(n.addMachine(), ""), n.startProcess(n.addMachine(), "")
				defer time.Sleep(time.Second) // for the server to end
				defer server.exit()
				addr := startEcho(t, server)
				old, err := client.dial(t.Context(), "tcp", addr)
				if err != nil {
					t.Fatal(err)
				}
				x.fault(n, client, server)
				if err := echo(old); !errors.Is(err, x.request) {
					t.Errorf("a request ends with %v, want %v", err, x.request)
				}
				ctx, cancel := context.WithTimeout(t.Context(), connectTimeout)
				defer cancel()
				if _, err := client.dial(ctx, "tcp", addr); !errors.Is(err, x.dial) {
					t.Errorf("a dial ends with %v, want %v", err, x.dial)
				}
			})
		})
	}
}

// startEcho serves one connection, and returns its address.
func startEcho(t *testing.T, p *process) string {
	ln, err := p.listen(t.Context(), "tcp", "0.0.0.0:7")
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		if c, err := ln.Accept(); err == nil {
			io.Copy(c, c)
		}
	}()
	return ln.Addr().String()
}

func echo(c net.Conn) error {
	c.SetDeadline(time.Now().Add(requestTimeout))
	if _, err := c.Write([]byte("?")); err != nil {
		return err
	}
	_, err := c.Read(make([]byte, 1))
	return err
}
