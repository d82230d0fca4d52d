package registry

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var (
	txBroker = broker{cluster: "c", name: "a", addr: "a:1", topics: "T1 T2:4/4/4"}
	txOther  = broker{cluster: "c", name: "b", addr: "b:1", topics: "T1 T3"}
)

// conditionalWrites each change a registry in which txBroker is registered and wiped.
var conditionalWrites = map[string]func(Conditional) error{
	"Register": func(c Conditional) error {
		_, err := c.Register(Registration{MemberInfo: txOther.info()}, nil, Cause{})
		return err
	},
	"Remove": func(c Conditional) error {
		_, err := c.Remove("a", 0, Claim{Force: true}, Cause{})
		return err
	},
	"DeclareTopic": func(c Conditional) error {
		_, err := c.DeclareTopic("T9", []QueueData{{Broker: "a"}}, Cause{})
		return err
	},
	"DeleteTopic": func(c Conditional) error {
		_, err := c.DeleteTopic("T1", "", Cause{})
		return err
	},
	"DeleteTopicOf": func(c Conditional) error {
		_, err := c.DeleteTopicOf("T1", "a", Cause{})
		return err
	},
	"WipeWritePerm": func(c Conditional) error {
		_, _, err := c.WipeWritePerm("w", Cause{})
		return err
	},
	"RestoreWritePerm": func(c Conditional) error {
		_, _, err := c.RestoreWritePerm("a", Cause{})
		return err
	},
	"ForceWritePerm": func(c Conditional) error {
		_, _, err := c.ForceWritePerm("a", Cause{})
		return err
	},
}

// newTransactionFixture has the wiped broker a and the writable broker w on one connection.
func newTransactionFixture(t *testing.T) *fixture {
	t.Helper()
	b := newUncheckedFixture(t, Options{})
	b.mustRegister(txBroker, "first")
	b.mustRegister(broker{cluster: "c", name: "w", addr: "w:1", topics: "T1 T4"}, "first")
	b.WipeWritePerm("a", Cause{})
	return b
}

func panics(f func()) (panicked bool) {
	defer func() { panicked = recover() != nil }()
	f()
	return false
}

// The clock is read at the start of a transaction, during it and just before it is published.
// Each of these readings panics in turn.
func TestPanicInTransactionChangesNothing(t *testing.T) {
	writes := map[string]func(*fixture){
		"Register over another connection": func(b *fixture) {
			changed := txBroker
			changed.topics = "T1 T2 T5"
			b.mustRegister(changed, "second")
		},
		"Register with a connection": func(b *fixture) { b.mustRegister(txOther, "second") },
		"Unregister":                 func(b *fixture) { b.Unregister("c", "a", "a:1", 0, Cause{}) },
		"Release":                    func(b *fixture) { b.Release(b.conn("first"), Cause{}) },
		"SetRules":                   func(b *fixture) { b.SetRules(Rules{}, nil, Cause{}) },
		"PutKV":                      func(b *fixture) { b.PutKV("n", "k", "v", KVCondition{}, Cause{}) },
		"Sweep": func(b *fixture) {
			b.clock.advance(2 * DefaultTimeout)
			b.Sweep(time.Hour, Cause{})
		},
	}
	for name, write := range conditionalWrites {
		writes[name] = func(b *fixture) { write(b.If(nil)) }
	}
	for name, write := range writes {
		t.Run(name, func(t *testing.T) {
			for reading := 1; ; reading++ {
				b := newTransactionFixture(t)
				before, sub := b.Subscribe(8)
				left := reading
				b.now = func() time.Time {
					if left--; left == 0 {
						panic("injected")
					}
					return b.clock.now()
				}
				if !panics(func() { write(b) }) {
					if reading <= 2 {
						t.Fatalf("the clock was read only %d times, want at least 2", reading-1)
					}
					return
				}
				b.wantUntouched(before, sub)
				write(b)
				b.want("the revision after a retry", fmt.Sprint(b.Snapshot().Revision), fmt.Sprint(before.Revision+1))
				checkInvariants(t, b.Registry)
			}
		})
	}
}

// wantUntouched checks that a registry from newTransactionFixture is unlocked and unchanged.
func (b *fixture) wantUntouched(before *Snapshot, sub *Subscription) {
	b.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		b.History() // takes the writers' lock
	}()
	select {
	case <-done:
	case <-time.After(time.Minute):
		b.Fatal("History hangs, want the writers' lock released")
	}
	if b.Snapshot() != before || len(pendingChanges(sub)) > 0 {
		b.Error("a change was published, want none")
	}
	b.want("the first connection", infoNames(b.Held(b.conn("first"))), "a a:1, w w:1")
	if b.Holds(b.conn("second")) || len(b.conns["first"].evictions()) > 0 {
		b.Error("the connections have changed, want them unchanged")
	}
	if !b.Heartbeat("c", "a:1", "a", nil) || !b.Heartbeat("c", "w:1", "w", nil) {
		b.Error("a lease has ended, want both active")
	}
	checkInvariants(b, b.Registry)
}

func TestPreconditionDecidesEveryWrite(t *testing.T) {
	errStale := errors.New("stale")
	for name, write := range conditionalWrites {
		t.Run(name, func(t *testing.T) {
			b := newTransactionFixture(t)
			before, sub := b.Subscribe(8)
			if err := write(b.If(func(*Snapshot) error { return errStale })); !errors.Is(err, errStale) {
				t.Errorf("the error is %v, want %v", err, errStale)
			}
			if !panics(func() { write(b.If(func(*Snapshot) error { panic("injected") })) }) {
				t.Error("the panic was lost")
			}
			b.wantUntouched(before, sub)

			unchanged := b.If(func(s *Snapshot) error {
				if s.Revision != before.Revision {
					return errStale
				}
				return nil
			})
			var writers sync.WaitGroup
			var applied atomic.Int32
			for range 8 {
				writers.Go(func() {
					if write(unchanged) == nil {
						applied.Add(1)
					}
				})
			}
			writers.Wait()
			if n, changes := applied.Load(), len(pendingChanges(sub)); n != 1 || changes != 1 {
				t.Errorf("%d writes with the same precondition succeeded and made %d changes, want 1", n, changes)
			}
		})
	}
}
