package brokerprobe

import (
	"crypto/tls"
	"net/netip"
	"sync"
	"testing"
	"time"

	"fingerpost/registry"
)

// checkRestored restarts the server with warm restart on and regular probes off.
func (b *bed) checkRestored() {
	b.restart()
	var wg sync.WaitGroup
	wg.Go(func() { CheckRestored(b.Context(), b.Options) })
	b.Cleanup(wg.Wait)
	b.pass(0)
}

// inBothModes runs a test with and without regular probes. The test calls restart.
func inBothModes(t *testing.T, test func(b *bed, restart func())) {
	t.Run("warm restart alone", func(t *testing.T) {
		inBed(t, func(b *bed) { test(b, b.checkRestored) })
	})
	t.Run("with probes", func(t *testing.T) {
		inBed(t, func(b *bed) {
			test(b, func() {
				b.restart()
				b.start()
			})
		})
	})
}

func (b *bed) registerOther() { register(b, b.Registry, "other", "127.0.0.1:10921", "127.0.0.1") }

func (b *bed) otherBroker() *fakeBroker {
	b.registerOther()
	return b.listen("127.0.0.1:10921")
}

func TestRestoredBrokerBesideALiveOne(t *testing.T) {
	for name, x := range map[string]struct {
		setUp func(*bed)
		after time.Duration
		stays bool
	}{
		"responds": {setUp: func(b *bed) { b.brokerA() }, after: time.Minute, stays: true},
		"refuses":  {setUp: (*bed).registerA},
		"silent":   {setUp: func(b *bed) { b.brokerA().freeze() }, after: interval},
		"falls silent": {
			setUp: func(b *bed) { time.AfterFunc(time.Second, b.brokerA().freeze) },
			after: timeout,
		},
		"refuses, but is wiped": {setUp: (*bed).registerWipedA, after: time.Minute, stays: true},
	} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(b *bed, restart func()) {
				b.otherBroker()
				x.setUp(b)
				restart()
				b.pass(x.after)
				b.wantRegistered(x.stays)
			})
		})
	}
}

func (b *bed) registerWipedA() {
	a := registry.Registration{
		MemberInfo: registry.MemberInfo{Cluster: "c", Name: "a", Addr: "127.0.0.1:10911", Timeout: time.Hour},
		From:       netip.MustParseAddr("127.0.0.1"),
	}
	for _, topic := range []string{"TBW102", "Orders"} {
		a.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{WriteQueues: 4, Perm: registry.PermReadWrite}})
	}
	if _, err := b.Registry.Register(a, new(connection), registry.Cause{}); err != nil {
		b.Fatal(err)
	}
	b.Registry.WipeWritePerm("a", registry.Cause{})
}

func TestRestoredBrokerThatCannotBeProbedStays(t *testing.T) {
	for name, x := range map[string]struct{ setUp func(*bed) }{
		"behind NAT": {
			setUp: func(b *bed) { register(b, b.Registry, "a", "127.0.0.2:10911", "127.0.0.1") },
		},
		"has no TLS version in common": {
			setUp: func(b *bed) {
				a := b.brokerA()
				a.tls = serverTLS()
				a.tls.MaxVersion = tls.VersionTLS11
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBed(t, func(b *bed) {
				b.otherBroker()
				x.setUp(b)
				b.checkRestored()
				b.pass(time.Minute)
				b.wantRegistered(true)
			})
		})
	}
}

func TestSilenceOfRestoredBrokerCountsOnceAnotherResponds(t *testing.T) {
	inBed(t, func(b *bed) {
		other := b.otherBroker()
		other.freeze()
		b.brokerA().freeze()
		b.checkRestored()
		b.registerOther()
		b.pass(3 * timeout)
		b.wantRegistered(true)
		other.thaw()
		b.pass(timeout)
		b.wantRegistered(false)
	})
}

func TestRestoredBrokersOutlastALateNetwork(t *testing.T) {
	for name, isAlive := range map[string]bool{"alive": true, "dead": false} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(b *bed, restart func()) {
				b.registerA()
				b.registerOther()
				restart()
				b.pass(timeout / 2)
				b.wantRegistered(true)

				b.listen("127.0.0.1:10921")
				if isAlive {
					b.listen("127.0.0.1:10911")
				}
				b.pass(interval)
				b.wantRegistered(isAlive)
			})
		})
	}
}

func TestAllProbesFail(t *testing.T) {
	t.Run("warm restart alone", func(t *testing.T) {
		inBed(t, func(b *bed) {
			b.registerA()
			b.registerOther()
			b.checkRestored()
			b.pass(time.Minute)
			b.wantRegistered(true)
		})
	})
	for name, setUp := range map[string]func(*bed){"refused": (*bed).registerA, "silent": func(b *bed) { b.brokerA().freeze() }} {
		t.Run(name+", with probes", func(t *testing.T) {
			inBed(t, func(b *bed) {
				setUp(b)
				b.restart()
				b.start()
				b.pass(timeout - time.Second)
				b.wantRegistered(true)
				b.pass(time.Second + interval)
				b.wantRegistered(false)
			})
		})
	}
}

func TestDeadBrokerLeavesBesideOneThatCannotBeProbed(t *testing.T) {
	inBed(t, func(b *bed) {
		b.registerA()
		register(b, b.Registry, "behind NAT", "127.0.0.2:10921", "127.0.0.1")
		b.checkRestored()
		b.pass(timeout - time.Second) // the network may be late
		b.wantRegistered(true)
		b.pass(interval)
		b.wantRegistered(false)
	})
}

func TestProbesEndWhenRestoredBrokersHaveRegistered(t *testing.T) {
	inBed(t, func(b *bed) {
		a := b.brokerA()
		b.checkRestored()
		b.registerA()
		b.pass(interval)
		a.with(func() {
			if a.probes == 0 || a.open != 0 {
				b.Errorf("%d probes, and %d connections are still open", a.probes, a.open)
			}
		})
		b.want("a", registry.ProbePending, "")
		b.disconnectA()
		b.wantRegistered(false)
	})
}
