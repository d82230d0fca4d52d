package demo

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
)

func TestEventsHappenAndHeal(t *testing.T) {
	type state struct{ members, queues int }
	healthy := state{members: 12, queues: 24}
	during := []state{{members: 11, queues: 24}, {members: 12, queues: 48}, {members: 8, queues: 16}}

	err := withServer(t.Context(), t.TempDir(), Options{}, func(ctx context.Context, n node) error {
		c := newCluster(n.client, 6)
		expect := func(want state) {
			t.Helper()
			if err := c.renew(ctx); err != nil {
				t.Fatal(err)
			}
			route, err := n.client.Route(ctx, sharedTopic, api.RouteOptions{})
			if err != nil {
				t.Fatal(err)
			}
			var got state
			for _, broker := range route.BrokerDatas {
				got.members += len(broker.BrokerAddrs)
			}
			for _, queues := range route.QueueDatas {
				got.queues += int(queues.ReadQueueNums)
			}
			if got != want {
				t.Errorf("the route has %+v, want %+v", got, want)
			}
		}
		expect(healthy)
		for i, happen := range events {
			heal := happen(terminal{output: io.Discard}, c, 0)
			expireSilentMembers(t, c)
			expect(during[i])
			heal()
			expect(healthy)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestFirstFailureWaitsForASlowReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(nil, 1)
		c.setZoneDown(zones[0], true) // so that no heartbeat needs a server
		ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
		defer cancel()
		var output strings.Builder
		play(ctx, terminal{output: &output}, c)
		if got := output.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "The master of demo-1 fails") {
			t.Errorf("want only the master's failure, got:\n%s", got)
		}
	})
}

// expireSilentMembers saves the test from waiting for the heartbeat timeout.
func expireSilentMembers(t *testing.T, c *cluster) {
	t.Helper()
	for _, set := range c.sets {
		for _, m := range []member{set.master, set.slave} {
			if !m.down {
				continue
			}
			if err := c.client.Unregister(t.Context(), set.name, m.id, api.UnregisterOptions{}); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// interrupter is a terminal whose user presses Ctrl+C at the first line.
type interrupter struct {
	strings.Builder
	interrupt func()
}

func (i *interrupter) Write(p []byte) (int, error) {
	i.interrupt()
	return i.Builder.Write(p)
}

func TestLeavesTheMachineAlone(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"HOME", "XDG_STATE_HOME", "TMPDIR"} {
		t.Setenv(name, dir)
	}
	t.Setenv("FINGERPOST_CONFIG_FILE", "missing.properties") // would stop a server
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	port := busy.Addr().(*net.TCPAddr).Port

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	output := &interrupter{interrupt: cancel}
	if err := Run(ctx, Options{Brokers: 1, RemotingPort: port, HTTPPort: port, Output: output}); err != nil {
		t.Fatal(err)
	}
	text := output.String()
	onLoopback := strings.Contains(text, "  http://127.0.0.1:") && strings.Contains(text, "  127.0.0.1:")
	if !onLoopback || strings.Contains(text, busy.Addr().String()) {
		t.Errorf("want free ports on loopback, got:\n%s", text)
	}
	if !strings.Contains(text, fmt.Sprint("Another program uses port ", port)) {
		t.Errorf("the other ports are not explained:\n%s", text)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
