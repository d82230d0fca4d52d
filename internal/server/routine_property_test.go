package server

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

func TestRoutineWorkLeavesAllNodesGreen(t *testing.T) {
	t.Parallel()
	for seed := range testenv.Seeds(2) {
		synctest.Test(t, func(t *testing.T) {
			t.Log("seed", seed)
			c := &routineCluster{T: t, random: rand.New(rand.NewPCG(seed, 0)), isWarm: seed%2 == 1}
			defer c.stopNodes()
			for i := range c.nodes {
				c.dirs[i] = t.TempDir()
				c.startNode(i)
			}
			work := []func(){c.createTopic, c.createTopic, c.deleteTopic, c.addService, c.addService, c.restartBrokers, c.restartNode, c.restartNode}
			for range 2 {
				for _, i := range c.random.Perm(len(work)) {
					c.pass(1 + c.random.IntN(2))
					work[i]()
				}
				c.pass(9)
				c.checkGreen()
			}
		})
	}
}

// routineCluster is three nodes on an in-memory network, with two broker sets and some REST members.
type routineCluster struct {
	*testing.T
	random           *rand.Rand
	isWarm           bool
	moreFlags        map[string]string
	listeners        sync.Map // a *nstest.Pipes by address
	dirs             [3]string
	nodes            [3]*node // nil while stopped
	topics, services []string
	changes          int64
}

var routineBrokers = []registry.MemberInfo{
	{Cluster: "c", Name: "a", ID: 0, Addr: "127.0.0.1:1", Timeout: 2 * time.Minute},
	{Cluster: "c", Name: "a", ID: 1, Addr: "127.0.0.1:2", Timeout: 2 * time.Minute},
	{Cluster: "c", Name: "b", ID: 0, Addr: "127.0.0.1:3", Timeout: 2 * time.Minute},
}

func (c *routineCluster) listen(_ context.Context, _, addr string) (net.Listener, error) {
	pipes := nstest.NewPipes()
	c.listeners.Store(addr, pipes)
	return pipes, nil
}

func (c *routineCluster) dial(_ context.Context, _, addr string) (net.Conn, error) {
	if pipes, ok := c.listeners.Load(addr); ok {
		return pipes.(*nstest.Pipes).Dial()
	}
	return nil, net.ErrClosed
}

func (c *routineCluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *routineCluster) startNode(i int) {
	settings := config.Source{Home: c.dirs[i], State: c.dirs[i], Flags: map[string]string{
		"bindAddress": "127.0.0.1", "listenPort": strconv.Itoa(9000 + i), "peers": "127.0.0.1:9000,127.0.0.1:9001,127.0.0.1:9002",
		"http.listen": "127.0.0.1:8876", "http.insecureNoAuth": "true", "warmRestart.enabled": strconv.FormatBool(c.isWarm),
	}}
	maps.Copy(settings.Flags, c.moreFlags)
	s, err := StartSimulated(SimulatedOptions{
		Settings: settings, Network: Network{Listen: c.listen, Dial: c.dial}, Log: slog.New(slog.DiscardHandler),
		WrapTaskContext: func(ctx context.Context) context.Context { return ctx },
	})
	c.must(err)
	c.nodes[i] = s.node
	// A simulated node saves no history, but the history holds the members that a restarted node waits for.
	saver := s.node.warmRestart
	saver.mu.Lock()
	defer saver.mu.Unlock()
	saver.overview, saver.savesDisabled = s.node.overview, false
}

func (c *routineCluster) running() []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes[:]), func(n *node) bool { return n == nil })
}

func (c *routineCluster) stopNodes() {
	for _, n := range c.running() {
		c.must(n.stop(false))
	}
}

// request sends a request to each running node, and expects success.
func (c *routineCluster) request(method, path, body string) {
	for i, n := range c.running() {
		request := httptest.NewRequestWithContext(c.Context(), method, "http://127.0.0.1:8876"+path, strings.NewReader(body))
		request.RemoteAddr = "127.0.0.1:1"
		request.Header.Set("Content-Type", "application/json")
		response := httptest.NewRecorder()
		n.http.server.Handler.ServeHTTP(response, request)
		if response.Code >= http.StatusMultipleChoices {
			c.Fatalf("node %d: %s %s: %s", i, method, path, response.Body)
		}
	}
}

// pass lets some registration intervals pass.
func (c *routineCluster) pass(intervals int) {
	for range intervals {
		for _, m := range routineBrokers {
			c.register(m)
		}
		for _, name := range c.services {
			const body = `{"clusterName":"services","brokerAddr":"%s:1","topicConfigTable":{"Replies-%[1]s":{"readQueueNums":1,"writeQueueNums":1}}}`
			c.request(http.MethodPut, "/api/v1/brokers/"+name+"/members/0", fmt.Sprintf(body, name))
		}
		time.Sleep(25 * time.Second)
	}
}

func (c *routineCluster) register(m registry.MemberInfo) {
	m.Version.Counter = c.changes
	queues := registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: registry.PermReadWrite}}
	for _, n := range c.running() {
		registration := registry.Registration{MemberInfo: m}
		for _, topic := range append([]string{"Orders"}, c.topics...) {
			registration.Topics.Add(topic, queues)
			registration.Topics.Add("%RETRY%group_"+topic, queues)
		}
		_, err := n.registry.Register(registration, nil, registry.Cause{Face: "remoting", Action: "registerBroker"})
		c.must(err)
	}
}

func (c *routineCluster) newName(prefix string) string {
	c.changes++
	return fmt.Sprint(prefix, c.changes)
}

func (c *routineCluster) createTopic() { c.topics = append(c.topics, c.newName("Topic")) }

func (c *routineCluster) addService() { c.services = append(c.services, c.newName("worker")) }

// deleteTopic acts like mqadmin: brokers drop the pop retry topic too, but the nodes are told only of the topic itself.
func (c *routineCluster) deleteTopic() {
	if len(c.topics) > 0 {
		c.request(http.MethodDelete, "/api/v1/topics/"+c.topics[0], "")
		c.topics = c.topics[1:]
		c.changes++
	}
}

func (c *routineCluster) restartBrokers() {
	for _, m := range routineBrokers {
		for _, n := range c.running() {
			_, err := n.registry.Unregister(m.Cluster, m.Name, m.Addr, m.ID, registry.Cause{Face: "remoting"})
			c.must(err)
		}
		time.Sleep(5 * time.Second)
		c.register(m)
	}
}

// restartNode restarts a node, while a REST member unregisters from the others.
func (c *routineCluster) restartNode() {
	i := c.random.IntN(len(c.nodes))
	c.must(c.nodes[i].stop(true))
	c.nodes[i] = nil
	if len(c.services) > 0 {
		c.request(http.MethodDelete, "/api/v1/brokers/"+c.services[0]+"/members/0", "")
		c.services = c.services[1:]
	}
	c.pass(c.random.IntN(2))
	c.startNode(i)
}

func (c *routineCluster) checkGreen() {
	for i, n := range c.nodes {
		if o := n.overview.Current().Render(overview.Viewer{MayListTopics: true}); len(o.Incidents) > 0 {
			c.Fatalf("node %d:\n%s", i, o.Text())
		}
	}
	c.request(http.MethodGet, "/healthz?verbose", "")
}
