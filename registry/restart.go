package registry

import "sync/atomic"

// A broker's restart ends its wipe. Usually the broker leaves the registry in between, and the wipe goes
// with it. But this server may miss that: it was down itself, or the broker's machine was reset and closed no
// connection. The registration of the new process then comes over a new connection, and shows the restart
// in one of two ways:
//
//   - Its request number is lower than that of the last registration.
//   - Its data version is a new one whose counter has not increased. This is rare, because RocketMQ's brokers
//     save their data version.

// requestCounter is a [Holder] that knows the number of the request that it is serving.
type requestCounter interface {
	RequestNumber() (n uint32, ok bool)
}

// sender is where a member's last registration came from.
type sender struct {
	holder  atomic.Pointer[Holder] // nil for a restored member
	request atomic.Uint32          // 0 if unknown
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
		s.holder.Store(new(h))
	}
	n, _ := requestNumber(h)
	s.request.Store(n)
}

func (s *sender) is(h Holder) bool {
	last := s.holder.Load()
	return last != nil && *last == h
}

// hasRestarted reports whether a registration with this data version comes from another process than the
// member's last one. h is its connection, or nil.
func (l *Live) hasRestarted(h Holder, version DataVersion) bool {
	if h == nil || l.lease.sender.is(h) {
		return false
	}
	if n, ok := requestNumber(h); ok && n < l.lease.sender.request.Load() {
		return true
	}
	last := l.lastVersion()
	return version.Timestamp != last.Timestamp && version.Counter <= last.Counter
}

// lastVersion returns the data version that the broker last registered, with this process or an earlier one.
func (l *Live) lastVersion() DataVersion {
	if l.saved {
		return l.savedVersion
	}
	return l.Version
}

// endWipeAfterRestart restores the write permissions of a wiped master that has restarted.
func (d *draft) endWipeAfterRestart(p *plan, h Holder) {
	name := p.reg.Name
	if p.own == nil || p.reg.ID != 0 || d.next.Wiped(name) == nil || !p.own.hasRestarted(h, p.reg.Version) {
		return
	}
	d.setPerms(name, registeredPerm)
	d.endWipe(name)
}
