package registry

import (
	"testing"
	"time"
)

// A sweep ends a lease before it publishes the snapshot without the member.
func TestLeaseThatHasJustEndedCannotBeRenewed(t *testing.T) {
	b := newFixture(t)
	res, err := restMember(t, b.Registry, "me", "h:1")
	if err != nil {
		t.Fatal(err)
	}
	lease := res.Live.lease
	lease.end()
	defer lease.resume()
	if b.Heartbeat("c", "h:1", "bridge", nil) {
		t.Error("Heartbeat succeeded, want it to fail")
	}
	if _, known, _ := b.Probe("c", "h:1", "bridge", nil, nil); known {
		t.Error("Probe knows the member, want it unknown")
	}
	_, err = b.Renew("bridge", 0, Claim{Owner: "me"})
	mustCode(t, err, "member-not-found")
	if res.Live.expire(clockStart.Add(time.Hour)) {
		t.Error("the lease expired a second time, want only once")
	}
}

// A heartbeat reads its snapshot without the lock.
func TestHeartbeatThatWasOvertakenBindsNothing(t *testing.T) {
	a := broker{cluster: "c", name: "a", addr: "@A"}
	for _, returns := range []bool{false, true} {
		b := newFixture(t)
		stale := b.mustRegister(a, "k1").Live
		b.Release(b.conn("k1"), Cause{})
		if returns {
			b.mustRegister(a, "k2")
		}
		stale.lease.resume() // as the heartbeat found it
		if b.renew(stale, "a", b.conn("k3")) || b.Holds(b.conn("k3")) {
			t.Errorf("the old lease is bound (the broker has returned: %v)", returns)
		}
	}
}

func TestHeartbeatWithAnotherNameBindsNothing(t *testing.T) {
	b := newFixture(t)
	b.mustRegister(broker{cluster: "c", name: "a", addr: "@A"}, "k1")
	if !b.Heartbeat("c", "@A", "b", b.conn("k2")) || b.Holds(b.conn("k2")) {
		t.Error("the heartbeat has failed, or has bound the lease")
	}
}

func TestRepeatOfAnEndedLeaseMustRegister(t *testing.T) {
	b, conn := newFixture(t), new(numberedConn)
	b.registerOver(conn, DataVersion{})
	if _, isRepeat := b.Reaffirm("c", "@a", Fingerprint{Len: 1}, nil); !isRepeat || !b.Holds(conn) {
		t.Error("a repeat without a connection has failed, or has unbound the lease")
	}
	lease := b.Snapshot().Member("a", 0).lease
	lease.end()
	defer lease.resume()
	if _, isRepeat := b.Reaffirm("c", "@a", Fingerprint{Len: 1}, conn); isRepeat {
		t.Error("Reaffirm accepted an ended lease, want a full registration")
	}
}
