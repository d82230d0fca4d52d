package server

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// These are the times that "Reading routes" in docs/rest-reference.md sums up.
const (
	promptly = 3 * time.Second
	// afterLatePeers applies after a start, if a peer is down and no other has a broker.
	afterLatePeers = 10*time.Second + promptly
	// afterNextRegistration applies after a start, if a broker that splits its registrations has just dropped a topic.
	afterNextRegistration = 30*time.Second + promptly
	// afterCatchUp applies where a node cannot tell a healthy cluster from being cut off.
	afterCatchUp = time.Minute + promptly
)

// The read gate must not only refuse incomplete data, but also let complete data pass.
func TestNodeThatHearsEveryBrokerServesItsFeeds(t *testing.T) {
	t.Parallel()
	for seed := range testenv.Seeds(30) {
		synctest.Test(t, func(t *testing.T) {
			c := startHealthyCluster(t, seed)
			defer c.stop()
			work := []func() string{
				c.restartNode, c.restartNode, c.loseNode, c.replaceMember, c.replaceAll, c.replaceAll, c.restartAll, c.retireMember,
				c.dropRetryTopic, c.deleteTopic,
			}
			c.check("start", true)
			for _, i := range c.random.Perm(len(work)) {
				c.pass(35*time.Second + time.Duration(c.random.IntN(40))*time.Second)
				c.restarted, c.hasJustDroppedTopic = nil, false
				c.check(work[i](), false)
			}
		})
	}
}

// healthyCluster has one to three nodes, and members that all nodes can hear.
type healthyCluster struct {
	routineCluster // for its network and its random numbers
	setUp          string
	steps          []string
	isSplit        bool
	peers          []string
	up             []*healthyNode
	// restarted and hasJustDroppedTopic describe the latest step.
	restarted           *healthyNode
	hasJustDroppedTopic bool
	members             []registry.MemberInfo
	// localService, unless its name is empty, registers only with the first node.
	localService registry.MemberInfo
	retryTopics  []string
	// lastListOfLostNode has the members of the node that is down for good. It is nil if no running node remembers them.
	lastListOfLostNode []registry.MemberInfo
}

type healthyNode struct {
	index int
	dir   string
	node  *node
	// feed has the addresses of the members that the node's stream has delivered. It is nil while the stream waits.
	feed     atomic.Pointer[[]string]
	stopFeed func()
}

func startHealthyCluster(t *testing.T, seed uint64) *healthyCluster {
	c := &healthyCluster{routineCluster: routineCluster{T: t, random: rand.New(rand.NewPCG(seed, 0))}}
	c.isWarm, c.isSplit = c.random.IntN(3) == 0, c.random.IntN(3) == 0
	for i := range []int{1, 2, 2, 3, 3, 3}[c.random.IntN(6)] {
		c.peers = append(c.peers, fmt.Sprint("127.0.0.1:", 9000+i))
		c.up = append(c.up, &healthyNode{index: i, dir: t.TempDir()})
	}
	kinds := []string{"b", "b", "bb", "bbb", "s", "s", "ss", "bs", "bbs"}[c.random.IntN(9)]
	for _, kind := range kinds {
		c.members = append(c.members, c.newMember(kind == 's'))
	}
	if c.random.IntN(4) == 0 {
		c.localService = c.newMember(true)
	}
	c.topics = []string{"Orders", "Payments", "Campaign"}
	c.retryTopics = []string{"%RETRY%g_Campaign", "%RETRY%g", "%DLQ%g"}
	c.setUp = fmt.Sprintf("seed %d: %d nodes, members %q, local service %q, warm %v, split %v",
		seed, len(c.up), kinds, c.localService.Name, c.isWarm, c.isSplit)
	for _, n := range c.up {
		c.start(n)
	}
	return c
}

func (c *healthyCluster) newMember(isService bool) registry.MemberInfo {
	m := registry.MemberInfo{
		Cluster: "c", Name: c.newName("member"), Addr: c.newName("127.0.0.1:"), Timeout: 2 * time.Minute, Source: registry.FromRemoting,
	}
	if isService {
		m.Service, m.Source = true, registry.FromREST
	}
	return m
}

func (c *healthyCluster) start(n *healthyNode) {
	httpAddr := fmt.Sprint("127.0.0.1:", 8000+n.index)
	s, err := StartSimulated(SimulatedOptions{
		Settings: config.Source{Home: n.dir, State: n.dir, Flags: map[string]string{
			"bindAddress": "127.0.0.1", "listenPort": strconv.Itoa(9000 + n.index), "peers": strings.Join(c.peers, ","),
			"http.listen": httpAddr, "http.insecureNoAuth": "true", "warmRestart.enabled": strconv.FormatBool(c.isWarm),
		}},
		Network: Network{Listen: c.listen, Dial: c.dial}, Log: slog.New(slog.DiscardHandler),
		WrapTaskContext: func(ctx context.Context) context.Context { return ctx },
	})
	c.must(err)
	ctx, cancel := context.WithCancel(c.Context())
	var follower sync.WaitGroup
	n.node, n.stopFeed = s.node, func() {
		cancel()
		follower.Wait()
	}
	follower.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) { // a node ends a stream that has waited for long
			c.follow(ctx, n, httpAddr)
		}
	})
}

// follow keeps n.feed up to date, until the stream ends.
func (c *healthyCluster) follow(ctx context.Context, n *healthyNode, httpAddr string) {
	defer n.feed.Store(nil)
	client := &http.Client{Transport: &http.Transport{DialContext: c.dial, DisableKeepAlives: true}}
	url := "http://" + httpAddr + "/api/v1/watch?format=ndjson&snapshot=true&kind=member"
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	response, err := client.Do(request)
	if err != nil {
		return
	}
	defer response.Body.Close()
	addrs := make(map[string]string) // by broker name
	for items := json.NewDecoder(response.Body); ; {
		var item api.WatchItem
		if items.Decode(&item) != nil {
			return
		}
		for _, change := range item.Changes {
			delete(addrs, change.BrokerName)
			if addr, isOnline := change.After["brokerAddr"].(string); isOnline {
				addrs[change.BrokerName] = addr
			}
		}
		switch {
		case item.Event == api.ItemReset, item.Waiting:
			clear(addrs)
			n.feed.Store(nil)
		case item.Event == api.ItemBookmark, item.Event == api.ItemChange:
			n.feed.Store(new(slices.Sorted(maps.Values(addrs))))
		}
	}
}

func (c *healthyCluster) stopNode(n *healthyNode, isGraceful bool) {
	n.stopFeed()
	c.must(n.node.stop(isGraceful))
}

func (c *healthyCluster) stop() {
	for _, n := range c.up {
		c.stopNode(n, false)
	}
}

func (c *healthyCluster) membersOf(n *healthyNode) []registry.MemberInfo {
	if n.index == 0 && c.localService.Name != "" {
		return append(slices.Clone(c.members), c.localService)
	}
	return c.members
}

func (c *healthyCluster) registerAll() {
	queues := registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: registry.PermReadWrite}}
	for _, n := range c.up {
		for _, m := range c.membersOf(n) {
			parts := [][]string{slices.Concat([]string{"TBW102"}, c.retryTopics, c.topics, []string{m.Name})}
			if c.isSplit && !m.Service {
				half := len(parts[0]) / 2
				parts = [][]string{parts[0][:half], parts[0][half:]}
			}
			for _, part := range parts {
				c.changes++
				m.Version.Counter = c.changes
				registration := registry.Registration{MemberInfo: m}
				for _, topic := range part {
					registration.Topics.Add(topic, queues)
				}
				_, err := n.node.registry.Register(registration, nil, registry.Cause{})
				c.must(err)
			}
		}
	}
}

// pass lets time pass, in which the members stay registered.
func (c *healthyCluster) pass(d time.Duration) {
	const period = 30 * time.Second
	for ; d > 0; d -= period {
		c.registerAll()
		time.Sleep(min(d, period))
	}
	synctest.Wait()
}

// stopMembers removes members from all nodes, and lets a few seconds pass.
func (c *healthyCluster) stopMembers(members ...registry.MemberInfo) {
	for _, n := range c.up {
		for _, m := range members {
			_, err := n.node.registry.Unregister(m.Cluster, m.Name, m.Addr, m.ID, registry.Cause{})
			c.must(err)
		}
	}
	time.Sleep(time.Duration(c.random.IntN(20_000)) * time.Millisecond)
}

func (c *healthyCluster) restartNode() string {
	c.restarted = c.up[c.random.IntN(len(c.up))]
	c.stopNode(c.restarted, true)
	c.start(c.restarted)
	if len(c.up) == 1 {
		c.lastListOfLostNode = nil
	}
	time.Sleep(time.Duration(c.random.IntN(5_000)) * time.Millisecond)
	return fmt.Sprint("restart node ", c.restarted.index)
}

func (c *healthyCluster) loseNode() string {
	if len(c.up) == 1 || c.random.IntN(4) == 0 {
		return "nothing"
	}
	c.stopNode(c.up[len(c.up)-1], false)
	c.up, c.lastListOfLostNode = c.up[:len(c.up)-1], slices.Clone(c.members)
	return "lose the last node"
}

// successorOf returns a member at a new address. A broker keeps its name.
func (c *healthyCluster) successorOf(old registry.MemberInfo) registry.MemberInfo {
	m := c.newMember(old.Service)
	if !old.Service {
		m.Name = old.Name
	}
	return m
}

func (c *healthyCluster) replaceMember() string {
	m := &c.members[c.random.IntN(len(c.members))]
	c.stopMembers(*m)
	*m = c.successorOf(*m)
	return "replace with " + m.Name
}

func (c *healthyCluster) replaceAll() string {
	c.stopMembers(c.members...)
	for i, m := range c.members {
		c.members[i] = c.successorOf(m)
	}
	return "replace all members"
}

func (c *healthyCluster) restartAll() string {
	c.stopMembers(c.members...)
	return "restart all members"
}

func (c *healthyCluster) retireMember() string {
	last := len(c.members) - 1
	if last == 0 {
		return "nothing"
	}
	c.stopMembers(c.members[last])
	c.members = c.members[:last]
	return "retire the last member"
}

// dropRetryTopic tells no node, and is followed by a restart while the other nodes still know the topic.
func (c *healthyCluster) dropRetryTopic() string {
	c.retryTopics, c.hasJustDroppedTopic = c.retryTopics[1:], true
	return "drop a retry topic, " + c.restartNode()
}

// deleteTopic acts like mqadmin: brokers drop the pop retry topic too, but the nodes are told only of the topic itself.
func (c *healthyCluster) deleteTopic() string {
	last := len(c.topics) - 1
	for _, n := range c.up {
		n.node.registry.DeleteTopic(c.topics[last], "", registry.Cause{})
	}
	c.topics = c.topics[:last]
	return "delete a topic, " + c.dropRetryTopic()
}

// timeLimit returns how long a node may take once all members have registered.
func (c *healthyCluster) timeLimit(n *healthyNode, hasStarted bool) time.Duration {
	hasBroker := slices.ContainsFunc(c.members, func(m registry.MemberInfo) bool { return !m.Service })
	counts := func(members []registry.MemberInfo) int {
		return len(slices.DeleteFunc(slices.Clone(members), func(m registry.MemberInfo) bool { return m.Service && hasBroker }))
	}
	reachesNoPeer := len(c.up) == 1
	switch {
	case c.localService.Name != "" && n.index > 0:
		return afterCatchUp // it does not hear every member
	case reachesNoPeer && counts(c.members) < counts(c.lastListOfLostNode):
		return afterCatchUp
	case hasStarted && c.isSplit && hasBroker && c.hasJustDroppedTopic:
		return afterNextRegistration
	case hasStarted && len(c.up) < len(c.peers) && (reachesNoPeer || !hasBroker):
		return afterLatePeers
	}
	return promptly
}

// check lets the members register, and expects each node to be ready and to deliver them within its time limit.
func (c *healthyCluster) check(step string, isStart bool) {
	c.steps = append(c.steps, step)
	var waited time.Duration
	for _, limit := range []time.Duration{promptly, afterLatePeers, afterNextRegistration, afterCatchUp} {
		for _, n := range c.up {
			if c.timeLimit(n, isStart || n == c.restarted) != limit {
				continue
			}
			c.pass(limit - waited)
			waited = limit
			var want []string
			for _, m := range c.membersOf(n) {
				want = append(want, m.Addr)
			}
			slices.Sort(want)
			got, err := n.feed.Load(), n.node.checkCaughtUp()
			if err != nil || got == nil || !slices.Equal(*got, want) {
				c.Fatalf("%s\nsteps: %s\nnode %d after %v: not ready: %v; its feed has %v, want %v",
					c.setUp, strings.Join(c.steps, "; "), n.index, limit, err, got, want)
			}
		}
	}
}
