//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
)

// nodeFault is what happens to a node in one step.
type nodeFault string

const (
	killNode    nodeFault = "kill"    // SIGKILL, and a start with the same files
	restartNode nodeFault = "restart" // SIGTERM, and a start with the same files
	replaceNode nodeFault = "replace" // SIGKILL, and a start without files
	pauseNode   nodeFault = "pause"   // SIGSTOP and SIGCONT
)

// Three nodes fail in turn while topics change. Followers in Go, Python and Node.js, directly and
// behind nginx, never lose a route and get every state of it. Brokers are back with their next heartbeat.
func TestThreeNodes(t *testing.T) {
	t.Parallel()
	requireTools(t, "node", nginxProgram())
	requireUrllib3(t)
	variants := map[string]struct {
		seed uint64
		warm bool
	}{
		"cold": {seed: testenv.Seed(1)},
		"warm": {seed: testenv.Seed(2), warm: true},
	}
	runTogether(t, variants, func(t *testing.T, name string) {
		variant := variants[name]
		s := startFaultScenario(t, variant.seed, variant.warm)
		faults := []nodeFault{killNode, killNode, restartNode, restartNode, replaceNode, replaceNode, pauseNode}
		s.random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
		for step, fault := range faults {
			n := s.nodes[step%len(s.nodes)]
			t.Logf("seed %d, step %d: %s %s", variant.seed, step, fault, n.url)
			if fault == pauseNode {
				s.pause(n)
			} else {
				s.restart(n, fault)
			}
		}
		s.deleteTopics()
	})
}

// faultScenario is three nodes with their clients, and a broker whose topics the test changes.
type faultScenario struct {
	*nodeTrio
	random *rand.Rand
	topics []string // of the broker; the first one exists until the end
	queues int32    // of each topic; no number is used twice

	direct, proxied []*routeFollower // of the first topic
	brokers         []*keptBroker
}

func startFaultScenario(t *testing.T, seed uint64, warm bool) *faultScenario {
	t.Helper()
	s := &faultScenario{nodeTrio: startTrio(t, trioOptions{warm: warm}), random: rand.New(rand.NewPCG(seed, 0)), topics: []string{"Orders"}}
	s.changeTopics(nil)
	s.brokers = s.keepBrokers()
	s.direct = s.follow(t.Context(), s.topics[0], s.urls())
	s.proxied = s.follow(t.Context(), s.topics[0], []string{s.startNginx()})
	for _, n := range s.nodes {
		s.awaitBrokers(n)
	}
	s.awaitRoutes(s.nodes[0], s.direct, s.proxied)
	return s
}

// restart takes a node down, and holds back one broker after its start, so that it is behind.
func (s *faultScenario) restart(n *trioNode, fault nodeFault) {
	t, other := s.t, s.nodeAfter(n)
	if fault == restartNode {
		n.end(t, syscall.SIGTERM)
	} else {
		n.end(t, syscall.SIGKILL)
	}
	if fault == replaceNode {
		n.dir = t.TempDir()
	}
	created := fmt.Sprint("Created", len(s.topics))
	s.topics = append(s.topics, created)
	s.changeTopics(n)
	s.awaitRoutes(other, s.direct, s.proxied)

	s.start(n)
	if s.warm && fault == restartNode {
		n.log.Line(t, "the saved registry was restored and is served until brokers register again")
	}
	// The pinned followers know only this node, and follow a topic that it has never seen.
	ctx, stopPinned := context.WithCancel(s.t.Context())
	defer stopPinned()
	pinned := s.follow(ctx, created, []string{n.url})
	s.awaitRoutes(other, pinned)
	s.changeTopics(n)
	s.awaitRoutes(other, s.direct, s.proxied, pinned)
	s.awaitBrokers(n)
	if status, body := get(t, n.url+"/readyz", ""); status != http.StatusServiceUnavailable {
		t.Fatalf("a node that lacks a broker is ready: %d %s", status, body)
	}

	s.changeTopics(nil)
	s.await("the node to be ready", func() bool {
		status, _ := get(t, n.url+"/readyz", "")
		return status == http.StatusOK
	})
	s.awaitRoutes(n, s.direct, s.proxied, pinned)
}

// pause stops a node until the followers that know the other nodes have moved there.
func (s *faultScenario) pause(n *trioNode) {
	// The existing followers may be polling any node, so start some that begin with this one.
	ctx, stopMoving := context.WithCancel(s.t.Context())
	defer stopMoving()
	other := s.nodeAfter(n)
	moving := s.follow(ctx, s.topics[0], []string{n.url, other.url})
	s.awaitRoutes(n, moving)

	n.signal(s.t, syscall.SIGSTOP)
	for range 2 { // the signal may take effect only after the first
		s.changeTopics(n)
		s.awaitRoutes(other, s.direct, moving)
	}
	n.signal(s.t, syscall.SIGCONT)
	s.changeTopics(nil)
	s.awaitRoutes(n, s.direct, s.proxied, moving)
	s.awaitBrokers(n)
}

// deleteTopics checks the final state, and then that the followers do report a route that is missing.
func (s *faultScenario) deleteTopics() {
	for _, n := range s.nodes {
		s.awaitRoutes(n, s.direct, s.proxied)
		s.awaitBrokers(n)
	}
	ofCreated := s.follow(s.t.Context(), s.topics[1], s.urls())
	s.awaitRoutes(s.nodes[0], ofCreated)
	s.topics = s.topics[:1]
	s.changeTopics(nil)
	s.awaitMissingRoutes(ofCreated)

	// A follower drops a route at once only if the node that sent it lacks it, and otherwise after a minute. Round robin
	// may never lead the follower back to that node, so leave nginx only one node.
	for _, n := range s.nodes[1:] {
		n.end(s.t, syscall.SIGKILL)
	}
	s.nodes = s.nodes[:1]
	s.changeTopics(nil)
	s.awaitRoutes(s.nodes[0], s.direct, s.proxied)
	s.topics = []string{"Other"}
	s.changeTopics(nil)
	s.awaitMissingRoutes(s.direct, s.proxied)
	s.nodes[0].end(s.t, syscall.SIGKILL)
}

func (s *faultScenario) awaitMissingRoutes(followers ...[]*routeFollower) {
	s.t.Helper()
	for _, f := range slices.Concat(followers...) {
		s.await(f.name+" to report the missing route", func() bool { return strings.HasSuffix(f.out.String(), "\nnull\n") })
	}
}

// changeTopics registers the topics with a new number of queues, on all nodes but one, which may be nil.
func (s *faultScenario) changeTopics(except *trioNode) {
	s.queues += 1 + s.random.Int32N(4)
	registration := api.Registration{
		ClusterName:            "DefaultCluster",
		BrokerAddr:             "127.0.0.1:10911",
		HeartbeatTimeoutMillis: new(time.Hour.Milliseconds()),
		TopicConfigTable:       map[string]api.TopicConfig{},
	}
	for _, topic := range s.topics {
		registration.TopicConfigTable[topic] = api.TopicConfig{ReadQueueNums: &s.queues, WriteQueueNums: &s.queues}
	}
	for _, i := range s.random.Perm(len(s.nodes)) {
		if n := s.nodes[i]; n != except {
			if _, err := n.client.Register(s.t.Context(), "orders", 0, registration, api.RegisterOptions{}); err != nil {
				s.t.Fatalf("%s: %v", n.url, err)
			}
		}
	}
}

// awaitRoutes waits until followers have the route of a node. None may ever have reported it missing.
func (s *faultScenario) awaitRoutes(n *trioNode, followers ...[]*routeFollower) {
	s.t.Helper()
	for _, f := range slices.Concat(followers...) {
		want, err := api.Get[api.TopicRoute](s.t.Context(), n.client, nil, "topics", f.topic, "route")
		if err != nil || len(want.QueueDatas) != 1 || want.QueueDatas[0].WriteQueueNums != s.queues {
			s.t.Fatalf("%s has the route %+v, want %d queues: %v", n.url, want, s.queues, err)
		}
		s.await(fmt.Sprintf("%s to report %d queues", f.name, s.queues), func() bool {
			return reflect.DeepEqual(f.lastRoute(s.t), want)
		})
	}
}

// awaitBrokers waits until the brokers are registered with a node's current process.
func (s *faultScenario) awaitBrokers(n *trioNode) {
	s.t.Helper()
	for _, b := range s.brokers {
		s.await(b.name+" to register with "+n.url, func() bool { return b.count(n, registeredLine) >= n.starts })
		if _, err := api.Get[api.Member](s.t.Context(), n.client, nil, "brokers", b.name, "members", "0"); err != nil {
			s.t.Fatalf("%s on %s: %v", b.name, n.url, err)
		}
		b.checkBackByNextHeartbeat(s.t, n)
	}
}
