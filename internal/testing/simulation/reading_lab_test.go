package simulation

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/server"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

const (
	readTopic = "Orders"
	// allParts is the number of parts in a registration. The last one has readTopic.
	allParts = 2
	// readerLag is the time in which each reader must have noticed a change.
	readerLag = 5 * time.Second
	// labGrace is the nodes' shutdown.grace.
	labGrace = 10 * time.Second
)

// readingLab has three nodes, two brokers, and readers of the first node. It runs in a synctest bubble.
type readingLab struct {
	t        *testing.T
	network  *network
	hasPeers bool
	nodes    [3]labNode
	brokers  map[string]*labBroker
	// partsForFirstNode is how many parts of each registration reach the first node.
	partsForFirstNode int
	// refusesPeers makes new connections from the first node fail at once.
	refusesPeers atomic.Bool

	apps                        *process
	http                        *http.Client
	longPoll, stream, websocket follower
	lookupFollowers             []*lookupFollower
	resets, deletions           atomic.Int32
	tasks                       sync.WaitGroup
}

type labNode struct {
	machine *machine
	server  *server.Simulated
	stop    func() // waits until the node has ended
}

func (n *labNode) addr() string { return n.machine.ip.String() + ":9876" }

type labBroker struct {
	process      *process
	clients      [3]*nstest.Client // by node
	version      int64
	hasLostTopic bool
}

func startReadingLab(t *testing.T, hasPeers bool) *readingLab {
	l := &readingLab{t: t, network: newNetwork(), hasPeers: hasPeers, partsForFirstNode: allParts}
	newProcess := func() *process { return l.network.startProcess(l.network.addMachine(), "") }
	l.apps, l.brokers = newProcess(), map[string]*labBroker{"a": {process: newProcess()}, "b": {process: newProcess()}}
	for i := range l.nodes {
		l.nodes[i].machine = l.network.addMachine()
	}
	for i := range l.nodes {
		l.startNode(i)
	}
	l.registerAll()
	l.pass(time.Minute) // until then, the nodes say that they are warming up
	l.startReaders()
	l.startLookupFollowers()
	l.pass(readerLag)
	return l
}

func (l *readingLab) close() {
	l.apps.exit()
	for i := range l.nodes {
		l.tasks.Go(l.nodes[i].stop)
	}
	l.tasks.Wait()
}

func (l *readingLab) must(err error) {
	if err != nil {
		l.t.Error(err)
	}
}

func (l *readingLab) startNode(i int) {
	n, dir := &l.nodes[i], l.t.TempDir()
	p := l.network.startProcess(n.machine, "")
	flags := map[string]string{"shutdown.grace": labGrace.String(), "http.listen": ""}
	if i == 0 {
		flags["http.listen"] = n.machine.ip.String() + ":8876"
	}
	if l.hasPeers {
		flags["peers"] = strings.Join([]string{l.nodes[0].addr(), l.nodes[1].addr(), l.nodes[2].addr()}, ",")
	}
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		if i == 0 && l.refusesPeers.Load() {
			return nil, syscall.EHOSTUNREACH
		}
		return p.dial(ctx, network, addr)
	}
	s, err := server.StartSimulated(server.SimulatedOptions{
		Settings:        config.Source{Home: dir, State: dir, Flags: flags},
		Network:         server.Network{Listen: p.listen, Dial: dial},
		Log:             slog.New(slog.DiscardHandler),
		WrapTaskContext: func(ctx context.Context) context.Context { return ctx },
	})
	if err != nil {
		l.t.Fatal(err)
	}
	// Unlike a wait for a sync.Once, a wait for the channel lets the bubble's time pass.
	var isStopping atomic.Bool
	n.server, n.stop = s, func() {
		if !isStopping.Swap(true) {
			l.must(s.Stop())
			p.exit()
		}
		<-p.ctx.Done()
	}
}

// pass lets time pass, in which the brokers stay registered.
func (l *readingLab) pass(d time.Duration) {
	const period = 30 * time.Second
	for ; d >= period; d -= period {
		time.Sleep(period)
		l.registerAll()
	}
	time.Sleep(d)
	synctest.Wait()
}

// connect returns nil if the node refuses the connection.
func (l *readingLab) connect(from *process, node int) *nstest.Client {
	conn, err := from.dial(from.ctx, "tcp", l.nodes[node].addr())
	if err != nil {
		return nil
	}
	return nstest.NewClient(conn, wire.JSONHeader)
}

func (l *readingLab) registerAll() {
	for _, name := range []string{"a", "b"} {
		l.registerPart(name, 1, "First", "Second")
		if l.brokers[name].hasLostTopic {
			l.registerPart(name, 2, "Third", "Fourth")
		} else {
			l.registerPart(name, 2, "Third", "Fourth", readTopic)
		}
	}
}

// registerPart registers each broker in a cluster of its own name, so that a topic can be deleted from one of them.
func (l *readingLab) registerPart(name string, part int, topics ...string) {
	b := l.brokers[name]
	b.version++
	body := wire.RegisterBody{DataVersion: wire.DataVersion{Timestamp: 1, Counter: b.version}}
	for _, topic := range topics {
		body.Topics = append(body.Topics, wire.TopicConfig{Name: topic, ReadQueues: 4, WriteQueues: 4, Perm: wire.DefaultPerm})
	}
	header := nstest.RegisterFields(&wire.RegisterBrokerHeader{Broker: wire.BrokerIdentity{
		Cluster: wire.TextOf(name), Name: wire.TextOf(name), ID: wire.IntOf(0), Addr: wire.TextOf(b.process.machine.ip.String() + ":10911"),
	}})
	send := func(c *nstest.Client) bool {
		if c == nil {
			return false
		}
		_, err := nstest.Must(c.Call(wire.RegisterBroker, header, nstest.RegisterJSON(&body)))
		return err == nil
	}
	for node := range l.nodes {
		isLost := node == 0 && part > l.partsForFirstNode
		if !isLost && !send(b.clients[node]) {
			b.clients[node] = l.connect(b.process, node)
			send(b.clients[node])
		}
	}
}

func (l *readingLab) restartBroker() {
	old := l.brokers["b"].process
	old.exit()
	time.Sleep(time.Second)
	l.brokers["b"] = &labBroker{process: l.network.startProcess(old.machine, "")}
	l.registerAll()
}

// administer sends a request to each node that accepts connections, as mqadmin does.
func (l *readingLab) administer(code wire.RequestCode, namesAndValues ...string) {
	var fields wire.Fields
	for i := 0; i < len(namesAndValues); i += 2 {
		fields.Set(namesAndValues[i], namesAndValues[i+1])
	}
	for node := range l.nodes {
		if c := l.connect(l.apps, node); c != nil {
			_, err := nstest.Must(c.Call(code, fields, nil))
			l.must(err)
			c.Close()
		}
	}
}

func (l *readingLab) restartWithParts(parts int) {
	l.nodes[0].stop()
	l.startNode(0)
	l.partsForFirstNode = parts
	l.registerAll()
}

func (l *readingLab) sendAllParts() { l.partsForFirstNode = allParts }

// loseBrokers lets the brokers expire on the first node. Until they have, the node cannot know that it is cut off.
func (l *readingLab) loseBrokers() {
	l.partsForFirstNode = 0
	l.pass(150 * time.Second)
}

func (l *readingLab) drain() {
	l.nodes[0].server.Drain()
	l.pass(labGrace + readerLag)
}

func (l *readingLab) cancelDrain() { l.must(l.nodes[0].server.CancelDrain()) }

func (l *readingLab) beginStop() { l.tasks.Go(l.nodes[0].stop) }
