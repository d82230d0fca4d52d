//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

// The lines that the examples print after a node's URL. The Go client's events are written alike.
const (
	registeredLine = "registered"
	lostLine       = "has lost the registration"
)

const (
	keptTimeoutMillis = 5000
	heartbeatSeconds  = keptTimeoutMillis / 3000.0
)

// routeFollower is a client that prints each route of a topic as a line of JSON, or null.
type routeFollower struct {
	name, topic string
	out         *nstest.Output
}

// follow starts a follower in each language. They run until ctx ends.
func (c *nodeTrio) follow(ctx context.Context, topic string, urls []string) []*routeFollower {
	var followers []*routeFollower
	add := func(program string) (out, log *nstest.Output) {
		f := &routeFollower{name: fmt.Sprintf("%s for %s at %v", program, topic, urls), topic: topic, out: nstest.NewOutput()}
		followers, log = append(followers, f), nstest.NewOutput()
		logOnFailure(c.t, "routes of "+f.name, f.out)
		logOnFailure(c.t, "errors of "+f.name, log)
		return f.out, log
	}
	for file, tool := range followExamples {
		cmd := c.example(ctx, urls, tool, file, topic)
		cmd.Stdout, cmd.Stderr = add(file)
		startUntilCleanup(c.t, cmd)
	}
	out, log := add("Nodes.Follow")
	c.goClient(urls).Follow(ctx, api.Follow{
		Topics: []string{topic},
		Notify: func(_ string, route *api.TopicRoute, err error) {
			problem, _ := errors.AsType[*api.Problem](err)
			notFound := problem != nil && problem.Code == "topic-not-found"
			if neverHadRoute := out.String() == ""; route != nil || notFound || !neverHadRoute {
				json.NewEncoder(out).Encode(route)
			}
			if err != nil {
				fmt.Fprintln(log, err)
			}
		},
	})
	return followers
}

// lastRoute returns the route that was printed last, or nil before the first. It fails if one was missing.
func (f *routeFollower) lastRoute(t *testing.T) *api.TopicRoute {
	t.Helper()
	lines := strings.Split(f.out.String(), "\n")
	lines = lines[:len(lines)-1] // the last is empty or incomplete
	if slices.Contains(lines, "null") {
		t.Fatalf("%s reported a missing route", f.name)
	}
	if len(lines) == 0 {
		return nil
	}
	route := new(api.TopicRoute)
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), route); err != nil {
		t.Fatalf("%s: %v", f.name, err)
	}
	return route
}

// keptBroker is a broker that a client keeps registered with all nodes.
type keptBroker struct {
	name string
	out  *nstest.Output
}

// keepBrokers starts a broker in each language. They run until the test ends.
func (c *nodeTrio) keepBrokers() []*keptBroker {
	var brokers []*keptBroker
	add := func(name string) (out *nstest.Output, addr string) {
		b := &keptBroker{name: name, out: nstest.NewOutput()}
		brokers = append(brokers, b)
		logOnFailure(c.t, name, b.out)
		return b.out, fmt.Sprint("127.0.0.1:", 10911+10*len(brokers))
	}
	for _, file := range []string{"register.py", "register.mjs"} {
		tool := registerExamples[file][0]
		out, addr := add(tool)
		cmd := c.example(c.t.Context(), c.urls(), tool, file)
		cmd.Env = append(cmd.Env, "BROKER="+tool, "ADDRESS="+addr, fmt.Sprint("TTL=", keptTimeoutMillis))
		cmd.Stdout, cmd.Stderr = out, out
		startUntilCleanup(c.t, cmd)
	}

	out, addr := add("go")
	client := c.goClient(c.urls())
	keepAlive := api.KeepAlive{
		BrokerName:   "go",
		Registration: api.Registration{ClusterName: "DefaultCluster", BrokerAddr: addr, HeartbeatTimeoutMillis: new(int64(keptTimeoutMillis))},
		Notify: func(event api.KeepAliveEvent) {
			problem, _ := errors.AsType[*api.Problem](event.Err)
			switch {
			case event.Registered != nil:
				fmt.Fprintln(out, event.Node, registeredLine)
			case problem != nil && problem.Status == 404 && event.Next == 0:
				fmt.Fprintln(out, event.Node, lostLine)
			case event.Err != nil:
				fmt.Fprintf(out, "%s %v; retrying in %.3f s\n", event.Node, event.Err, event.Next.Seconds())
			}
		},
	}
	var running sync.WaitGroup
	running.Go(func() { fmt.Fprintln(out, "ended:", client.KeepAlive(c.t.Context(), keepAlive)) })
	c.t.Cleanup(running.Wait)
	return brokers
}

func (b *keptBroker) count(n *trioNode, line string) int {
	return strings.Count(b.out.String(), n.url+" "+line+"\n")
}

// checkBackByNextHeartbeat checks that the broker tried the node at least as often as it sends heartbeats,
// and that a single heartbeat after each restart made it register.
func (b *keptBroker) checkBackByNextHeartbeat(t *testing.T, n *trioNode) {
	t.Helper()
	for _, match := range retryDelay.FindAllStringSubmatch(b.out.String(), -1) {
		if seconds, err := strconv.ParseFloat(match[1], 64); err != nil || seconds > heartbeatSeconds {
			t.Fatalf("%s is %s, after its next heartbeat", b.name, match[0])
		}
	}
	if lost, registered := b.count(n, lostLine), b.count(n, registeredLine); lost != n.starts-1 || registered != n.starts {
		t.Fatalf("in %d starts, %s refused %d heartbeats of %s and got %d registrations", n.starts, n.url, lost, b.name, registered)
	}
}

func (c *nodeTrio) example(ctx context.Context, urls []string, tool, file string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, tool, append([]string{filepath.Join("../../docs/examples", file)}, args...)...)
	cmd.Env = append(os.Environ(), "NAMESERVERS="+strings.Join(urls, " "), "TOKEN="+c.token)
	return cmd
}

func (c *nodeTrio) goClient(urls []string) *api.Nodes {
	nodes, err := api.NewNodes(urls, api.Options{Token: c.token})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(nodes.CloseIdleConnections)
	return nodes
}
