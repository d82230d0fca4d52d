package simulation

import (
	"net"
	"slices"
	"sync"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// The rules of BrokerController and BrokerOuterAPI, with their default settings.
const (
	// A broker registers when it starts, after firstRegistration, and from then on once in a registrationPeriod.
	firstRegistration   = 10 * time.Second
	registrationPeriod  = 30 * time.Second
	registrationTimeout = 24 * time.Second
)

const clusterName = "DefaultCluster"

// broker is a model of a RocketMQ broker. Its fields outlast its processes, and are guarded by world.mu.
type broker struct {
	service
	world *world
	index brokerIndex
	id    int64 // 0 for the master
	// What is saved in topics.json, and thus survives a restart.
	topics  [topicCount]bool
	version wire.DataVersion
	// run is the current process, or the last one.
	run *brokerRun
}

// brokerRun is one process of a broker.
type brokerRun struct {
	*broker
	caller   *caller
	due      chan []wire.TopicConfig // requests a registration at once: of these topics, or of all for nil
	stopping bool                    // guarded by world.mu
}

func (b *broker) start(p *process) {
	r := &brokerRun{broker: b, caller: b.world.newCaller(p), due: make(chan []wire.TopicConfig, 16)}
	b.run = r
	if b.id == 0 {
		b.world.wiped[b.index.group()] = false // operators rely on a restart to end a wipe
	}
	ln, err := p.listen(p.ctx, "tcp", b.addr)
	if err != nil {
		b.world.t.Errorf("broker %s: %v", b.index, err)
		return
	}
	b.world.tasks.Go(func() { r.serve(ln) })
	b.world.tasks.Go(r.keepRegistering)
}

// stop unregisters from one node after another, and exits.
func (b *broker) stop() {
	r, fields := b.run, nstest.IdentityFields(new(b.identity()))
	r.stopping = true
	b.world.tasks.Go(func() {
		r.caller.process.sleep(r.startTime) // not in the instant in which a node on the same machine saves
		for node := range nodeCount {
			_, _ = r.caller.call(node, wire.Request(wire.UnregisterBroker, fields, nil), requestTimeout) // only logged
		}
		r.caller.process.exit()
	})
}

func (b *broker) loseDisk() {
	b.topics = [topicCount]bool{}
	b.version = wire.DataVersion{StateVersion: b.version.StateVersion, Timestamp: time.Now().UnixMilli()}
}

func (b *broker) nextVersion() {
	b.version.Timestamp = time.Now().UnixMilli()
	b.version.Counter++
}

// registerNow makes a running broker register some topics, or all of them.
func (b *broker) registerNow(topics ...wire.TopicConfig) {
	select {
	case b.run.due <- topics:
	default: // the process has ended
	}
}

// serve answers every request, which is all that a probe asks for.
func (r *brokerRun) serve(ln net.Listener) {
	for {
		accepted, err := ln.Accept()
		if err != nil {
			return
		}
		r.world.tasks.Go(func() {
			c := accepted.(*conn)
			defer c.Close()
			for {
				req, err := readCommand(c)
				if err != nil || writeCommand(c, wire.Response(wire.Success, req.Opaque)) != nil {
					return
				}
			}
		})
	}
}

func (r *brokerRun) keepRegistering() {
	p := r.caller.process
	if !p.sleep(r.startTime) {
		return
	}
	r.register(nil)
	for next := time.Now().Add(firstRegistration); p.ctx.Err() == nil; {
		select {
		case <-p.ctx.Done():
		case topics := <-r.due:
			p.awaitThaw()
			r.register(topics)
		case <-time.After(time.Until(next)):
			p.awaitThaw()
			next = nextTurn(next, registrationPeriod)
			r.register(nil)
		}
	}
}

// register registers with all nodes at the same time, and waits for them.
func (r *brokerRun) register(topics []wire.TopicConfig) {
	r.world.mu.Lock()
	if r.stopping || r.caller.process.ctx.Err() != nil {
		r.world.mu.Unlock()
		return
	}
	r.followMaster()
	fields, body := r.registration(topics)
	r.world.mu.Unlock()

	var calls sync.WaitGroup
	for node := range nodeCount {
		req := wire.Request(wire.RegisterBroker, slices.Clone(fields), body)
		calls.Go(func() { _, _ = r.caller.call(node, req, registrationTimeout) }) // a failure is only logged
	}
	calls.Wait()
}

// followMaster copies the topics of the master, if that runs.
func (b *broker) followMaster() {
	if master := b.world.master(b.index.group()); master != b && master.isResponsive() {
		b.topics, b.version = master.topics, master.version
	}
}

func (b *broker) identity() wire.BrokerIdentity {
	return wire.BrokerIdentity{
		Cluster: wire.TextOf(clusterName),
		Name:    wire.TextOf(groupName(b.index.group())),
		Addr:    wire.TextOf(b.addr),
		ID:      wire.IntOf(b.id),
	}
}

// registration returns the request that registers some topics, or all for nil.
func (b *broker) registration(topics []wire.TopicConfig) (wire.Fields, []byte) {
	if topics == nil {
		for _, name := range []string{"SELF_TEST_TOPIC", groupName(b.index.group())} {
			topics = append(topics, wire.TopicConfig{Name: name, ReadQueues: 1, WriteQueues: 1, Perm: wire.DefaultPerm})
		}
		for topic, has := range b.topics {
			if has {
				topics = append(topics, b.world.cluster.topicConfig(topic))
			}
		}
	}
	header := wire.RegisterBrokerHeader{Broker: b.identity(), HAServerAddr: wire.TextOf(b.machine.ip.String() + ":10912")}
	version := b.version
	if b.world.cluster.version4 {
		version.StateVersion = 0
	} else {
		header.EnableActingMaster = wire.Bool{Present: true}
	}
	body := nstest.RegisterJSON(&wire.RegisterBody{DataVersion: version, Topics: topics})
	header.BodyCRC = wire.IntOf(int64(wire.BodyCRC(body)))
	return nstest.RegisterFields(&header), body
}
