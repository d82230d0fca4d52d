package registry

import (
	"cmp"
	"sync/atomic"
)

// A broker's restart ends its wipe. Usually the broker leaves the registry in between, and the wipe goes
// with it. But this server may miss that: it was down itself, or the broker's machine was reset and closed no
// connection. The registration of the new process then comes over a new connection, and shows the restart
// in one of two ways:
//
//   - Its request number has started over, and is less than half of the last one. A number that is only a little lower
//     proves nothing: a broker that knows this server under two names registers over two connections in parallel.
//   - Its data version is a later one whose counter has not increased. This is rare, because RocketMQ's brokers
//     save their data version.

// requestCounter is a [Holder] that knows the number of the request that it is serving.
type requestCounter interface {
	RequestNumber() (n uint32, ok bool)
}

// sender is where a member's last registration came from.
type sender struct {
	holder  atomic.Pointer[Holder] // nil before the first
	request atomic.Uint32          // 0 if unknown
	// previous is the connection before holder. A registration that was delayed there can arrive after a newer one.
	previous atomic.Pointer[Holder]
}

func requestNumber(h Holder) (n uint32, ok bool) {
	if counter, counts := h.(requestCounter); counts {
		return counter.RequestNumber()
	}
	return 0, false
}

// note records a registration over h.
func (s *sender) note(h Holder) {
	if !s.is(h) {
		s.previous.Store(s.holder.Swap(new(h)))
	}
	n, _ := requestNumber(h)
	s.request.Store(n)
}

func (s *sender) is(h Holder) bool {
	last := s.holder.Load()
	return last != nil && *last == h
}

// isNewConnection reports whether h is neither the current connection nor the previous one.
func (s *sender) isNewConnection(h Holder) bool {
	previous := s.previous.Load()
	return !s.is(h) && (previous == nil || *previous != h)
}

// hasRestarted reports whether a registration with this data version comes from another process than the
// member's last one. h is its connection, or nil.
func (l *Live) hasRestarted(h Holder, version DataVersion) bool {
	if h == nil || !l.lease.sender.isNewConnection(h) {
		return false
	}
	if n, ok := requestNumber(h); ok && n < l.lease.sender.request.Load()/2 {
		return true
	}
	last := l.lastVersion()
	return version.Timestamp > last.Timestamp && version.Counter <= last.Counter
}

// lastVersion returns the data version that the broker last registered, with this process or an earlier one.
func (l *Live) lastVersion() DataVersion {
	return cmp.Or(l.savedVersion, l.Version)
}

// endWipeAfterRegistration ends a wipe if the registration shows a restart or the return of the master, or has made
// all topics writable. It also reports the end of a wipe that left the registry with its broker set.
func (d *draft) endWipeAfterRegistration(p *plan, h Holder) {
	name, isMaster := p.reg.Name, p.reg.ID == 0
	isWiped := d.next.Wiped(name) != nil
	// A registration that is copied from elsewhere does not show whether the wipe has ended there.
	isFromBroker := h != nil || p.reg.Source == FromREST
	switch {
	case isWiped && isMaster && p.own != nil && p.own.hasRestarted(h, p.reg.Version):
		d.setPerms(name, registeredPerm)
		d.endWipe(name, WipeEndedByRestart)
	case isWiped && isMaster && p.isReturn:
		code := ""
		if isFromBroker && p.own == nil {
			code = WipeEndedByReturn
		}
		d.setPerms(name, registeredPerm) // also for the topics of later parts of its list
		d.endWipe(name, code)
	case isWiped && len(p.changed)+len(p.removed) > 0:
		d.endWipe(name, "")
	}
	if isMaster && d.reg.leftWiped[name] && d.next.BrokerTopicCount(name) > 0 {
		delete(d.reg.leftWiped, name)
		d.undo = append(d.undo, func() { d.reg.leftWiped[name] = true })
		if isFromBroker && !isWiped && !d.next.IsReadOnly(name) {
			d.reportRestored(name, WipeEndedByReturn)
		}
	}
}

// maxLeftWiped bounds the number of broker sets that are remembered to have left while they were wiped.
const maxLeftWiped = 10_000

// rememberWipe records that a wiped broker set leaves, so that its return can be reported as the end of the wipe.
func (d *draft) rememberWipe(broker string) {
	left := d.reg.leftWiped
	if left[broker] {
		return
	}
	if len(left) >= maxLeftWiped {
		clear(left)
	}
	left[broker] = true
	d.undo = append(d.undo, func() { delete(left, broker) })
}
