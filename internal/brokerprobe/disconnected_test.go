package brokerprobe

import (
	"testing"
	"time"

	"fingerpost/registry"
)

var closed = registry.Cause{Face: "remoting", Action: "connectionClosed", Actor: "127.0.0.1:5000"}

// disconnectA ends the connection over which the broker a has registered.
func (b *bed) disconnectA() {
	b.Registry.Release(b.connectionOfA, closed)
	b.pass(0)
}

// kill closes the broker's port and its connections.
func (b *bed) kill(broker *fakeBroker) {
	b.closePorts()
	broker.reset()
}

func (b *bed) closePorts() {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.brokers)
}

func (b *bed) wantRegistered(want bool) {
	b.Helper()
	if got := b.Registry.Snapshot().Member("a", 0) != nil; got != want {
		b.Fatalf("a is registered: %v, want %v", got, want)
	}
}

// restart replaces the registry with one that is restored from it.
func (b *bed) restart() {
	b.Helper()
	img := b.Registry.Snapshot().Image()
	b.Registry = registry.New(registry.Options{})
	if err := b.Registry.Restore(img, registry.Cause{}); err != nil {
		b.Fatal(err)
	}
}

func TestDisconnectedBrokerStaysWhileItResponds(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		b.keepsRevision(func() {
			a.reset()
			b.disconnectA()
			b.pass(time.Minute)
		})
		b.want("a", responding, "")
		b.kill(a)
		b.pass(interval)
		b.wantRegistered(false)
	})
}

func TestKilledBrokerLeavesAtOnce(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		b.pass(time.Second)
		b.kill(a)
		b.disconnectA()
		b.wantRegistered(false)
		changes, _ := b.Registry.History()
		if last := changes[len(changes)-1]; last.Cause != closed || last.Members[0].Op != registry.OpDisconnected {
			b.Errorf("the change is %+v", last)
		}
	})
}

func TestSilentDisconnectedBrokerLeavesAfterAShortWait(t *testing.T) {
	for _, silentBefore := range []time.Duration{0, timeout * 3 / 4, 2 * timeout} {
		inBed(t, func(b *bed) {
			a := b.brokerA()
			b.start()
			a.freeze()
			b.pass(silentBefore)
			b.disconnectA()
			b.pass(interval - time.Millisecond)
			b.wantRegistered(true)
			b.pass(time.Millisecond)
			b.wantRegistered(false)
		})
	}
}

func TestBrokerThatConnectsAgainIsOnlySuspended(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		a.freeze()
		b.disconnectA()
		b.registerA()
		b.pass(2 * timeout)
		b.want("a", suspended, registry.ProbeNoResponse)
	})
}

func TestBrokerThatNeverRespondedLeavesWithItsConnection(t *testing.T) {
	inBed(t, func(b *bed) {
		b.brokerA().freeze()
		b.start()
		b.Registry.Release(b.connectionOfA, closed)
		b.wantRegistered(false)
	})
}

func TestRestoredBrokerThatCouldNotBeProbedStays(t *testing.T) {
	inBed(t, func(b *bed) {
		b.registerA()
		unprobed := registry.ProbeResult{Of: b.Registry.Snapshot().Member("a", 0), State: unreachable, Reason: registry.ProbeNoConnection}
		b.Registry.SetProbeResults([]registry.ProbeResult{unprobed}, registry.Cause{})
		b.restart()
		b.start()
		b.pass(time.Minute)
		b.wantRegistered(true)
		if got := b.dials(); len(got) > 0 {
			b.Errorf("dialled %v", got)
		}
	})
}

// When a cut path heals, the registration that the broker gave up on arrives, and right behind it the end of its
// connection. The registration ends the suspension, and no probe has been answered since.
func TestBrokerThatReturnsFromASuspensionOutlastsItsConnection(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		a.freeze()
		b.pass(2 * timeout)
		b.registerA()
		b.disconnectA()
		b.wantRegistered(true)
		a.thaw()
		b.pass(time.Minute)
		b.want("a", responding, "")
	})
}

func TestDoubleCheckOutweighsAConnectionThatWasDroppedSilently(t *testing.T) {
	for _, isAlive := range []bool{true, false} {
		inBed(t, func(b *bed) {
			a := b.brokerA()
			b.start()
			a.with(func() { a.dropped = a.accepted })
			b.pass(interval) // a probe is waiting
			if !isAlive {
				b.closePorts()
			}
			b.disconnectA()
			b.wantRegistered(isAlive)
			b.pass(time.Minute)
			b.wantRegistered(isAlive)
		})
	}
}

func TestStoppingRemovesNobody(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		stop := b.start()
		a.freeze()
		b.disconnectA()
		b.closePorts() // a dialer fails too once it has been stopped
		stop()
		b.pass(0)
		b.wantRegistered(true)
	})
}

func TestDoubleChecksDoNotOverlap(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		a.freeze()
		b.pass(timeout * 3 / 4)
		b.disconnectA()
		b.wantDials(ConnectionsPerBroker)
	})
}

func TestDoubleCheckFollowsAFailedOne(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.start()
		a.freeze()
		b.pass(3 * timeout)
		a.thaw()
		b.pass(timeout)
		b.want("a", responding, "")

		// Only a double check can now show that the broker is alive.
		a.with(func() { a.dropped = a.accepted })
		b.pass(interval)
		b.disconnectA()
		b.pass(timeout)
		b.wantRegistered(true)
	})
}

func TestRegistrationQueuedDuringAPauseKeepsOnlyALiveBroker(t *testing.T) {
	for name, isAlive := range map[string]bool{"alive": true, "dead": false} {
		t.Run(name, func(t *testing.T) {
			inBed(t, func(b *bed) {
				a := b.brokerA()
				b.start()
				b.Registry.Running(0)
				b.pass(30 * time.Second) // the registry takes the overdue call of Running for a pause
				b.Registry.Running(time.Hour)
				if !isAlive {
					b.kill(a)
				}
				b.disconnectA()
				b.pass(time.Second)

				b.registerA()
				b.disconnectA()
				b.pass(5 * time.Second)
				b.wantRegistered(isAlive)
			})
		})
	}
}
