package handlers

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// simulatedNode is one process of a name server, in memory.
type simulatedNode struct {
	*nstest.Firewalled
	registry *registry.Registry
	handler  *Handler
}

// simulatedCluster is several name servers, and the instances of a program that registers bridge-1.
type simulatedCluster struct {
	t           *testing.T
	scheme      string
	timeout     time.Duration // of heartbeats
	credentials *auth.Authenticator

	mu        sync.Mutex
	nodes     map[string]*simulatedNode // by host and port
	running   map[string]bool           // the addresses of the instances whose KeepAlive has not returned
	instances int
	ended     sync.WaitGroup
}

func nodeAddr(i int) string { return fmt.Sprintf("node%d:8876", i) }

func (c *simulatedCluster) node(addr string) *simulatedNode {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[addr]
}

// restart replaces a node with an empty one.
func (c *simulatedCluster) restart(addr string) {
	deps := Deps{
		Registry: registry.New(registry.Options{}),
		Auth:     c.credentials,
		Settings: newFakeSettings(),
		Log:      slog.New(slog.DiscardHandler),
	}
	fillDefaultDeps(c.t, &deps)
	h := must(New(deps))(c.t)
	node := &simulatedNode{Firewalled: nstest.ServeFirewalled(c.t, c.scheme, h), registry: deps.Registry, handler: h}
	c.t.Cleanup(node.stop)
	if old := c.node(addr); old != nil {
		old.stop()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[addr] = node
}

func (n *simulatedNode) stop() {
	n.Close()
	n.handler.Close()
}

// client returns a client with a transport of its own, which sends no pings.
func (c *simulatedCluster) client() *api.Nodes {
	transport := new(http.Transport)
	nstest.Connect(transport, func(addr string) *nstest.Firewalled { return c.node(addr).Firewalled })
	c.t.Cleanup(transport.CloseIdleConnections)
	var urls []string
	for i := range len(c.nodes) {
		urls = append(urls, c.scheme+"://"+nodeAddr(i))
	}
	return must(api.NewNodes(urls, api.Options{Token: tokenOf("bridge"), HTTP: &http.Client{Transport: transport}}))(c.t)
}

// startInstance starts an instance with a new address. It also follows its topic, so that its connections are never idle.
func (c *simulatedCluster) startInstance(ctx context.Context) {
	c.instances++
	reg := bridgeRegistration()
	reg.BrokerAddr, reg.HeartbeatTimeoutMillis = fmt.Sprintf("10.0.0.%d:10911", c.instances), new(c.timeout.Milliseconds())
	c.mu.Lock()
	c.running[reg.BrokerAddr] = true
	c.mu.Unlock()
	nodes := c.client()
	c.ended.Go(func() {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		nodes.Follow(ctx, api.Follow{Topics: []string{"%RETRY%g"}})
		_ = nodes.KeepAlive(ctx, api.KeepAlive{BrokerName: "bridge-1", Registration: reg}) // c.running records the outcome
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.running, reg.BrokerAddr)
	})
}

// pass advances the clock. Meanwhile brokers without heartbeats expire.
func (c *simulatedCluster) pass(d time.Duration) {
	for ; d > 0; d -= time.Second {
		time.Sleep(min(d, time.Second))
		for _, node := range c.nodes {
			node.registry.Sweep(time.Second, registry.Cause{})
		}
	}
	synctest.Wait()
}

// expectOneOwner checks that one instance is running, and that every node has its address.
func (c *simulatedCluster) expectOneOwner(when string) {
	c.t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	for addr, node := range c.nodes {
		member := node.registry.Snapshot().Member("bridge-1", 0)
		if member == nil {
			c.t.Fatalf("%s: %s lacks the broker; running: %v", when, addr, c.running)
		}
		if len(c.running) != 1 || !c.running[member.Addr] {
			c.t.Fatalf("%s: %s has %s; running: %v, want that address to be the only running instance", when, addr, member.Addr, c.running)
		}
	}
}

// disturb drops the connections of some nodes, restarts some, or both, as when a machine loses power.
func (c *simulatedCluster) disturb(random *rand.Rand) {
	for i := range len(c.nodes) {
		if random.IntN(2) == 0 {
			c.node(nodeAddr(i)).DropConnections()
		}
		if random.IntN(2) == 0 {
			c.restart(nodeAddr(i))
		}
	}
}

func (c *simulatedCluster) run(random *rand.Rand) {
	ctx, stop := context.WithCancel(c.t.Context())
	defer c.ended.Wait()
	defer stop()
	upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
	c.startInstance(ctx)
	c.pass(time.Second)
	for round := range 2 {
		c.pass(upTo(c.timeout))
		c.disturb(random)
		c.pass(c.timeout)
		c.expectOneOwner(fmt.Sprint("one timeout after the faults of round ", round))

		c.startInstance(ctx)
		c.pass(time.Millisecond + upTo(c.timeout/3)) // the old instance may not have noticed yet
		c.disturb(random)
		c.pass(6 * c.timeout)
		c.expectOneOwner(fmt.Sprint("after the takeover of round ", round))
	}
}

// The seed determines the faults. The client's jitter is not seeded, so the checks must hold for any jitter.
func TestNodesKeepOneOwnerThroughRandomFaults(t *testing.T) {
	nstest.Slow(t, "plays many random steps")
	t.Parallel()
	credentials := newAuthenticator(auth.Options{}, "bridge registrar bridge-*")
	for _, scheme := range []string{"http", "https"} {
		for seed := range testenv.Seeds(8) {
			size, timeout := 2+int(seed%2), []time.Duration{9 * time.Second, 12 * time.Second}[seed/2%2]
			t.Run(fmt.Sprintf("%s, %d nodes, timeout %s, seed %d", scheme, size, timeout, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := &simulatedCluster{
						t: t, scheme: scheme, timeout: timeout, credentials: credentials,
						nodes: make(map[string]*simulatedNode), running: make(map[string]bool),
					}
					for i := range size {
						c.restart(nodeAddr(i))
					}
					c.run(rand.New(rand.NewPCG(seed, 0)))
				})
			})
		}
	}
}

func TestDeadRivalOnOneNodeLeavesTheOthersAlone(t *testing.T) {
	credentials := newAuthenticator(auth.Options{}, "bridge registrar bridge-*")
	synctest.Test(t, func(t *testing.T) {
		c := &simulatedCluster{
			t: t, scheme: "http", timeout: 9 * time.Second, credentials: credentials,
			nodes: make(map[string]*simulatedNode), running: make(map[string]bool),
		}
		for i := range 3 {
			c.restart(nodeAddr(i))
		}
		ctx, stop := context.WithCancel(t.Context())
		defer c.ended.Wait()
		defer stop()
		c.startInstance(ctx)
		c.pass(time.Second)
		reg := c.node(nodeAddr(0)).registry
		rival := reg.Snapshot().Member("bridge-1", 0).MemberInfo
		rival.Addr, rival.Timeout = "10.0.0.99:10911", time.Minute
		must(reg.Register(registry.Registration{MemberInfo: rival}, nil, registry.Cause{}))(t)
		c.pass(2 * c.timeout)
		for _, i := range []int{1, 2} {
			if c.node(nodeAddr(i)).registry.Snapshot().Member("bridge-1", 0) == nil {
				t.Errorf("node %d has lost the live broker", i)
			}
		}
		c.pass(time.Minute)
		c.expectOneOwner("after the rival has expired")
	})
}
