package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// waitLimit bounds the wait for something that must happen. Only a failing test reaches it, even on a very slow machine.
const waitLimit = 5 * time.Minute

// These flags keep a server's own timeouts from deciding a test.
const (
	// keepIdleConnections keeps the brokers of [startBroker] connected.
	keepIdleConnections = "--server-channel-max-idle-time-seconds=3600"
	// keepLateBrokers is for brokers that ask for a short timeout, in order to send frequent heartbeats.
	keepLateBrokers = "--scan-not-active-broker-interval=600000"
	// finishHandshakes leaves time to generate a self-signed RSA key, which happens within the first handshake that needs it.
	finishHandshakes = "--tls-server-handshake-timeout=5m"
	// finishSaves is for servers in the test's process. A stop that times out leaves a save to end with the process,
	// so here it would go on writing while the directory is removed.
	finishSaves = "--shutdown-timeout=4m"
)

// longHeartbeatTimeout is for a broker that registers over REST and sends no heartbeats.
func longHeartbeatTimeout() *int64 { return new(time.Hour.Milliseconds()) }

// exampleEnv returns an environment in which the Python and Node.js packages time out only at the nodes that the test
// silences. On a busy machine, Node.js can spend a whole timeout on loading its HTTP client.
func exampleEnv(t *testing.T, silentURLs ...string) []string {
	t.Helper()
	dir := noTimeoutsDir(t)
	return append(os.Environ(),
		"SILENT_NODES="+strings.Join(silentURLs, " "),
		fmt.Sprintf("NODE_OPTIONS=--require %q", filepath.Join(dir, "preload.cjs")),
		"PYTHONPATH="+dir,
		"PYTHONDONTWRITEBYTECODE=1",
	)
}

// scriptEnv is exampleEnv for scripts that do not find the Python package by themselves.
func scriptEnv(t *testing.T, silentURLs ...string) []string {
	t.Helper()
	return append(exampleEnv(t, silentURLs...), "PYTHONPATH="+noTimeoutsDir(t)+string(filepath.ListSeparator)+"../../api/python")
}

func noTimeoutsDir(t *testing.T) string {
	t.Helper()
	return noError(filepath.Abs("testdata/notimeouts"))(t)
}

// maxSearchesSince returns how often a client may have searched a silent node for a missing topic.
func maxSearchesSince(began time.Time) int {
	const frozenPeriod = 30 * time.Second // as in the clients
	return 1 + int(time.Since(began)/frozenPeriod)
}
