//go:build linux

package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// The clients in Go, Python and Node.js follow the same rules. Each case has three real nodes, which
// the three clients use at the same time.
func TestClientCases(t *testing.T) {
	t.Parallel()
	languages := installedLanguages(t)
	withoutPeers := trioOptions{withoutPeers: true} // such a node is ready while it is empty
	cases := map[string]struct {
		nodes trioOptions
		run   func(*clientCase)
	}{
		"a node restarts empty":             {nodes: withoutPeers, run: (*clientCase).nodeRestartsEmpty},
		"all nodes restart empty":           {nodes: withoutPeers, run: (*clientCase).allNodesRestartEmpty},
		"a node freezes":                    {run: (*clientCase).nodeFreezes},
		"a node is behind":                  {run: (*clientCase).nodeIsBehind},
		"a proxy sends 200":                 {run: func(c *clientCase) { c.proxyResponds(http.StatusOK) }},
		"a proxy's page is no success":      {nodes: withoutPeers, run: (*clientCase).proxyPageIsNoSuccess},
		"a proxy sends 404":                 {run: func(c *clientCase) { c.proxyResponds(http.StatusNotFound) }},
		"a proxy sends 502":                 {run: func(c *clientCase) { c.proxyResponds(http.StatusBadGateway) }},
		"a successor takes over":            {run: (*clientCase).successorTakesOver},
		"a node restarts during a takeover": {nodes: withoutPeers, run: (*clientCase).nodeRestartsDuringTakeover},
		"a topic leaves the nodes in turn":  {run: (*clientCase).topicLeavesInTurn},
		"tokens and a private CA":           {nodes: trioOptions{https: true}, run: (*clientCase).tokensAndPrivateCA},
		"a worker changes its topics":       {nodes: withoutPeers, run: (*clientCase).workerChangesTopics},
		"workers share a broker":            {nodes: withoutPeers, run: (*clientCase).workersShareBroker},
		"new topics after a takeover":       {nodes: withoutPeers, run: (*clientCase).newTopicsAfterTakeover},
		"a majority is late":                {nodes: withoutPeers, run: (*clientCase).majorityIsLate},
		"idle connections are reset":        {nodes: withoutPeers, run: (*clientCase).idleConnectionsAreReset},
		"a node is silent during a miss":    {nodes: withoutPeers, run: (*clientCase).nodeIsSilentDuringMiss},
		"200 topics":                        {nodes: trioOptions{https: true}, run: (*clientCase).manyTopics},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // not all at once: with the race detector, the nodes would need 3 GB
			test.run(newClientCase(t, test.nodes, languages))
		})
	}
}

func (c *clientCase) nodeRestartsEmpty() {
	clients := c.startServices(c.urls())
	first, others := c.nodes[0], c.nodes[1:]
	c.restartEmpty(first)
	c.awaitRegistered(serviceHost, c.nodes...)
	clients.await(c.changeRoutes(others...), c.topics...)

	// A client that knows no route yet does not believe the empty node either.
	newcomers := c.startClients(c.settings(c.urls()))
	newcomers.send("follow", c.topics...)
	newcomers.await(c.currentRoute(), c.topics...)
	newcomers.expect(c.currentRoute(), "route", "Orders")
	newcomers.checkNeverReported(topicNotFound)
	clients.checkNothingLost()
}

func (c *clientCase) allNodesRestartEmpty() {
	clients := c.startServices(c.urls())
	for _, n := range c.nodes {
		n.end(c.t, syscall.SIGKILL)
	}
	clients.await(c.currentRoute()+staleSuffix, c.topics...)
	clients.expect(noResponse, "route", "Orders")
	for _, n := range c.nodes {
		c.start(n)
	}
	clients.await(c.currentRoute(), c.topics...)
	c.awaitRegistered(serviceHost, c.nodes...)
	clients.await(c.changeRoutes(c.nodes...), c.topics...)
	clients.checkNothingLost()
}

func (c *clientCase) nodeFreezes() {
	c.silentURLs = c.urls()[:1]
	clients := c.startServices(c.urls())
	first, others := c.nodes[0], c.nodes[1:]
	first.signal(c.t, syscall.SIGSTOP)
	route := c.changeRoutes(others...)
	c.awaitHeartbeats(others...)
	clients.expect(route, "route", "Orders")
	clients.await(route, c.topics...)

	first.signal(c.t, syscall.SIGCONT)
	c.awaitHeartbeats(first)
	clients.checkNothingLost()
}

// The clients know only the node that is behind, which has to ask its peers for the routes.
func (c *clientCase) nodeIsBehind() {
	first, others := c.nodes[0], c.nodes[1:]
	c.restartEmpty(first)
	clients := c.startServices([]string{first.url})
	clients.await(c.changeRoutes(others...), c.topics...)
	if status, body := get(c.t, first.url+"/readyz", ""); status != http.StatusServiceUnavailable {
		c.t.Fatalf("the node is not behind: %d %s", status, body)
	}
	clients.await(c.changeRoutes(c.nodes...), c.topics...)
	clients.checkNothingLost()
}

func (c *clientCase) proxyResponds(status int) {
	first, second := c.startProxy(c.nodes[0]), c.startProxy(c.nodes[1])
	clients := c.startServices([]string{first.url, second.url})
	first.respondWith(status)
	route := c.changeRoutes(c.nodes...)
	clients.await(route, c.topics...)
	clients.expect(route, "route", "Orders")

	second.respondWith(status)
	clients.await(route+staleSuffix, c.topics...)
	c.awaitBrokerRequests(second, 2)

	first.respondWith(forward)
	clients.await(c.changeRoutes(c.nodes...), c.topics...)
	c.awaitHeartbeats(c.nodes[0])
	clients.checkNothingLost()
}

func (c *clientCase) proxyPageIsNoSuccess() {
	const foreign = "foreign-answer"
	proxy := c.startProxy(c.nodes[0])
	clients := c.startClients(c.settings([]string{proxy.url}))
	clients.register(serviceHost)
	clients.expect(accepted, "wait", ampleMillis)

	// Go returns the error of an unregistration, and the others notify of it.
	proxy.blocksDeletes.Store(true)
	clients.send("unregister")
	for _, d := range clients.drivers {
		c.await(d.language.name+" to report the blocked unregistration", func() bool {
			return slices.Contains(slices.Concat(d.results()[registrationSubject], d.results()["notified"]), foreign)
		})
	}

	proxy.respondWith(http.StatusOK)
	newcomers := c.startClients(c.settings([]string{proxy.url}))
	newcomers.expect(foreign, "route", "Orders")
	newcomers.register(serviceHost)
	newcomers.await(foreign, "notified")
	newcomers.expect("false", "health")
}

func (c *clientCase) successorTakesOver() {
	predecessors := c.startServices(c.urls())
	successors := c.startClients(c.settings(c.urls()))
	successors.register(successorHost)
	predecessors.await("member-taken-over", registrationSubject)
	c.awaitRegistered(successorHost, c.nodes...)

	successors.send("unregister")
	successors.await(unregistered, registrationSubject)
	c.awaitUnregistered(c.nodes...)
}

// The successor has reached one node of two. The restarted node would accept the predecessor again.
func (c *clientCase) nodeRestartsDuringTakeover() {
	takenOver, restarted := c.nodes[0], c.nodes[1]
	proxy := c.startProxy(restarted)
	predecessors := c.startServices([]string{takenOver.url, proxy.url})
	c.registerOnce(successorHost, takenOver)
	c.restartEmpty(restarted)
	c.awaitBrokerRequests(proxy, 3)
	c.awaitUnregistered(restarted)

	// The successor sends no heartbeats, so it would not return if its predecessor removed it.
	predecessors.send("unregister")
	predecessors.await(unregistered, registrationSubject)
	c.awaitRegistered(successorHost, takenOver)
}

func (c *clientCase) topicLeavesInTurn() {
	clients := c.startServices(c.urls())
	for i, n := range c.nodes[:2] {
		c.setTopics(n, "Payments")
		clients.await(c.changeRoutes(c.nodes[i+1:]...), "Orders")
	}
	clients.checkNothingLost()

	c.setTopics(c.nodes[2], "Payments")
	clients.await(topicNotFound, "Orders")
	clients.expect(topicNotFound, "route", "Orders")

	// One node is enough for the topic to return.
	clients.await(c.changeRoutes(c.nodes[1]), "Orders")
	clients.await(c.changeRoutes(c.nodes...), c.topics...)
}

func (c *clientCase) tokensAndPrivateCA() {
	trusted := c.startClients(c.settings(c.urls()))
	trusted.expect(c.currentRoute(), "route", "Orders")
	trusted.expect("DefaultCluster", "clusters")

	withNewline := c.startClients(clientSettings{urls: c.urls(), token: c.token + "\n", caFile: c.caFile})
	withNewline.expect(c.currentRoute(), "route", "Orders")

	withoutCA := c.startClients(clientSettings{urls: c.urls(), token: c.token})
	withoutCA.expect(noResponse, "route", "Orders")

	wrongToken := c.startClients(clientSettings{urls: c.urls(), token: "wrong", caFile: c.caFile})
	wrongToken.expect("unauthenticated", "route", "Orders")
	wrongToken.register(serviceHost)
	wrongToken.await("unauthenticated", registrationSubject)
}

// The names have RocketMQ's maximum length, so they do not fit into one URL.
func (c *clientCase) manyTopics() {
	c.topics = nil
	for i := range 200 {
		c.topics = append(c.topics, fmt.Sprintf("%%RETRY%%%03d|%s", i, strings.Repeat("x", 116)))
	}
	c.changeRoutes(c.nodes...)
	clients := c.startServices(c.urls())
	c.awaitHeartbeats(c.nodes...)
	clients.await(c.changeRoutes(c.nodes...), c.topics...)

	c.nodes[0].end(c.t, syscall.SIGKILL)
	clients.await(c.changeRoutes(c.nodes[1:]...), c.topics...)
	clients.send("table", c.topics...)
	clients.await("complete", "table")
	clients.checkNothingLost()
}
