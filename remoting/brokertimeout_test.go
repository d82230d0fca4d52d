package remoting_test

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func withBrokerTimeout(timeout, idle time.Duration) option {
	return with(func(s *remoting.Server) {
		s.BrokerTimeout = timeout
		s.Idle = func() time.Duration { return idle }
	})
}

func TestSilentBrokerLeavesAfterBrokerTimeout(t *testing.T) {
	for name, c := range map[string]struct{ timeout, idle, want time.Duration }{
		"not set":                    {idle: 2 * time.Minute, want: 2 * time.Minute},
		"default, short idle time":   {timeout: 2 * time.Minute, idle: 90 * time.Second, want: 90 * time.Second},
		"above the idle time":        {timeout: 3 * time.Minute, idle: 2 * time.Minute, want: 3 * time.Minute},
		"below the idle time":        {timeout: 3 * time.Minute, idle: time.Hour, want: 3 * time.Minute},
		"connections are never idle": {timeout: 3 * time.Minute, want: 3 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := startPipes(t, withBrokerTimeout(c.timeout, c.idle))
			newBroker("b1", "a:1").register(t, b.client(wire.JSONHeader))
			isRegisteredAfter := func(d time.Duration) bool {
				time.Sleep(d)
				synctest.Wait()
				b.reg.Sweep(time.Minute, registry.Cause{})
				return b.reg.Snapshot().Member("b1", 0) != nil
			}

			if !isRegisteredAfter(c.want - time.Second) {
				t.Errorf("%s: the broker was removed before %s", name, c.want)
			}
			if isRegisteredAfter(2 * time.Second) {
				t.Errorf("%s: the broker is still registered after %s", name, c.want)
			}
		})
	}
}

// Nothing sweeps the registry here, as if the broker had a long timeout of its own.
func TestBrokerConnectionGetsTheLongerOfBothTimeouts(t *testing.T) {
	for idle, want := range map[time.Duration]time.Duration{2 * time.Minute: 3 * time.Minute, 5 * time.Minute: 5 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			b := startPipes(t, withBrokerTimeout(3*time.Minute, idle))
			newBroker("b1", "a:1").register(t, b.client(wire.JSONHeader))
			isRegisteredAfter := func(d time.Duration) bool {
				time.Sleep(d)
				synctest.Wait()
				return b.reg.Snapshot().Member("b1", 0) != nil
			}

			if !isRegisteredAfter(want - time.Second) {
				t.Errorf("idle time %s: the connection was closed before %s", idle, want)
			}
			if isRegisteredAfter(2 * time.Second) {
				t.Errorf("idle time %s: the connection is still open after %s", idle, want)
			}
		})
	}
}

func TestBrokerTimeoutLeavesIdleTimeOfClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := startPipes(t, withBrokerTimeout(3*time.Minute, 2*time.Minute)).client(wire.JSONHeader)
		succeed(t, client, wire.GetBrokerClusterInfo, nil, nil)

		time.Sleep(121 * time.Second)
		if isConnected(client) {
			t.Error("an idle client is still connected")
		}
	})
}
