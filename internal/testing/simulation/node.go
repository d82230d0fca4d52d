package simulation

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fingerpost/config"
	"fingerpost/internal/server"
	"fingerpost/registry"
)

// probeTimeout is the recommended brokerProbe.timeout.
const probeTimeout = 10 * time.Second

// node runs the shipped name server. Its fields are guarded by world.mu.
type node struct {
	service
	world    *world
	index    int
	diskLost bool
	// unreachable are the brokers that one of its processes could not probe.
	unreachable brokerSet
	// Of the current process, or the last one.
	terminate context.CancelFunc
	ended     chan struct{}
	state     nodeState
}

// nodeState is what a node knows and answers.
type nodeState struct {
	// observed is whether the node is running and the following are current.
	observed bool
	// served are the routes with which it answers, and own those that brokers and operators have given it.
	served, own [topicCount]route
	// behind is whether it asks its peers for routes.
	behind bool
	// restored are the brokers that come from its disk and have not registered since.
	registered, restored, suspended, wiped brokerSet
	// unprobed are those of the restored brokers that an earlier process could not probe. They stay until they expire.
	unprobed brokerSet
}

func (n *node) start(p *process) {
	terminated, terminate := context.WithCancel(p.ctx)
	previous, ended, diskLost := n.ended, make(chan struct{}), n.diskLost
	n.terminate, n.ended, n.diskLost, n.state = terminate, ended, false, nodeState{}
	n.world.tasks.Go(func() {
		defer close(ended)
		defer p.exit()
		if previous != nil {
			<-previous
		}
		if err := n.run(terminated, p, diskLost); err != nil && p.ctx.Err() == nil {
			n.world.t.Errorf("%s: %v", n.name, err)
		}
	})
}

func (n *node) stop() { n.terminate() }

func (n *node) loseDisk() { n.diskLost = true }

// run runs the server until it is terminated or its process ends.
func (n *node) run(terminated context.Context, p *process, diskLost bool) error {
	dir := filepath.Join(n.world.dir, n.name)
	if diskLost {
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}
	if !p.sleep(n.startTime) {
		return nil
	}
	s, err := server.StartSimulated(server.SimulatedOptions{
		Settings:    config.Source{Home: dir, State: dir, Flags: n.settings()},
		Network:     server.Network{Listen: p.listen, Dial: p.dial},
		Log:         slog.New(slog.DiscardHandler),
		TaskContext: func(ctx context.Context) context.Context { return freezable{Context: ctx, process: p} },
	})
	if err != nil {
		return err
	}
	n.world.tasks.Go(func() { n.observe(terminated, p, s) })
	<-terminated.Done()
	if p.ctx.Err() != nil {
		return s.Kill()
	}
	return s.Stop()
}

func (n *node) settings() map[string]string {
	settings := map[string]string{"http.listen": ""}
	if n.world.recommended {
		var peers []string
		for _, peer := range n.world.nodes {
			peers = append(peers, peer.addr)
		}
		settings["peers"] = strings.Join(peers, ",")
		settings["brokerProbe.timeout"] = probeTimeout.String()
		settings["warmRestart.enabled"] = "true"
	}
	return settings
}

// observe keeps the node's state current. It asks for routes from the node's own machine, and only if the answer
// can have changed.
func (n *node) observe(terminated context.Context, p *process, s *server.Simulated) {
	c := n.world.newCaller(n.world.network.startProcess(n.machine))
	var seen *registry.Snapshot
	var state nodeState
	for terminated.Err() == nil && p.sleep(time.Until(n.world.nextObservation())) {
		snapshot, behind := s.Snapshot(), s.Behind()
		if snapshot == seen && state.observed && !behind && !state.behind {
			continue
		}
		n.world.mu.Lock()
		seen, state = snapshot, n.stateOf(snapshot)
		n.world.mu.Unlock()
		state.observed, state.behind = true, behind
		for topic := range topicCount {
			var err error
			state.served[topic], err = n.world.lookUp(c, n.index, topic)
			state.observed = state.observed && err == nil
		}
		c.channels[n.index].close()
		state.observed = state.observed && snapshot == s.Snapshot() && behind == s.Behind()

		n.world.mu.Lock()
		if terminated.Err() == nil {
			n.state = state
		}
		n.world.mu.Unlock()
	}
}

// stateOf returns what is in a registry. world.mu must be held.
func (n *node) stateOf(s *registry.Snapshot) (state nodeState) {
	for _, g := range s.Groups() {
		for _, m := range g.Members {
			b := n.world.brokerAt[m.Addr]
			state.registered |= only(b)
			l := s.LiveOf(m)
			n.unreachable.addIf(b, l.Probe.State == registry.ProbeUnreachable)
			state.restored.addIf(b, l.Unconfirmed())
			state.unprobed.addIf(b, l.Unconfirmed() && !l.From.IsValid() && n.unreachable.has(b))
			state.suspended.addIf(b, m.Suspended)
			state.wiped.addIf(b, s.Wiped(g.Name) != nil)
		}
	}
	for topic, name := range topicNames {
		t := s.Topic(name)
		if t == nil {
			continue
		}
		for _, q := range t.Queues() {
			for _, m := range s.Group(q.Broker).Members {
				state.own[topic].addMember(n.world.brokerAt[m.Addr], m.ID)
			}
			state.own[topic].addQueues(groupNamed(q.Broker), q.Perm)
		}
	}
	return state
}
