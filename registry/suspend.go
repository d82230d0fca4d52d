package registry

import (
	"slices"
	"time"
)

// A member that has stopped responding to probes is suspended. It stays registered, and steer.go says what
// happens to its routes. The registry sends no probes, it is only told of their results.

// ProbeState is what probes have shown of a member.
type ProbeState uint8

// The states.
const (
	// ProbePending is the state of a member that is not probed, or not yet.
	ProbePending ProbeState = iota
	ProbeResponding
	ProbeSuspended
	// ProbeUnreachable is the state of a member that cannot be probed. It is never suspended.
	ProbeUnreachable
)

var probeStateNames = [...]string{"pending", "responding", "suspended", "unreachable"}

// String returns the name in the API, such as "suspended".
func (s ProbeState) String() string { return probeStateNames[s] }

// The reasons why a member is suspended or cannot be probed.
const (
	// ProbeNoResponse means that a connection was made, but no response came.
	ProbeNoResponse = "no-response"
	// ProbeNoConnection means that no connection could be made.
	ProbeNoConnection = "no-connection"
	// ProbeRejected means that the other side closed the connection or is no broker, with and without TLS.
	ProbeRejected = "rejected"
	// ProbeNotAllowed means that the address is not one to which this server may connect.
	ProbeNotAllowed = "address-not-allowed"
	// ProbeTooMany means that as many members are probed as can be.
	ProbeTooMany = "too-many-brokers"
)

// ProbeReasons returns all reasons.
func ProbeReasons() []string {
	return []string{ProbeNoResponse, ProbeNoConnection, ProbeRejected, ProbeNotAllowed, ProbeTooMany}
}

// ProbeStatus is the state of a member with its reason.
type ProbeStatus struct {
	State ProbeState
	// Since is when the state began. It is zero if the member has never had another.
	Since time.Time
	// Reason is one of [ProbeReasons] for a member that is suspended or unreachable. Detail is the
	// error, in English, or "".
	Reason, Detail string
}

// Suspended reports whether the member is suspended.
func (m *MemberInfo) Suspended() bool { return m.Probe.State == ProbeSuspended }

// ProbeResult is the new state of a member.
type ProbeResult struct {
	// Of is the registration that was probed.
	Of             *Live
	State          ProbeState
	Reason, Detail string
}

// SetProbeResults applies results as one change. It ignores those of members that have left or have
// registered from another host since. Only a responding member can be suspended, and only a response or
// a registration ends a suspension.
func (r *Registry) SetProbeResults(results []ProbeResult, cause Cause) {
	r.update(cause, func(d *draft) {
		for _, result := range results {
			l := d.next.lives.get(result.Of.k)
			if l != nil && l.Continues(result.Of) && d.next.Placed(l) && l.Probe.accepts(result) {
				d.setProbeStatus(l, result)
			}
		}
	})
}

// Continues reports whether the member has stayed registered, from the same host, since an earlier
// registration.
func (l *Live) Continues(earlier *Live) bool {
	return l.lease == earlier.lease && l.From == earlier.From
}

// accepts reports whether a result is news that may follow the status.
func (p ProbeStatus) accepts(result ProbeResult) bool {
	switch result.State {
	case ProbeResponding:
		return p.State != ProbeResponding
	case ProbeSuspended:
		return p.State == ProbeResponding
	case ProbeUnreachable:
		return p.State == ProbePending || p.State == ProbeUnreachable && p.Reason != result.Reason
	default:
		return false
	}
}

func (d *draft) setProbeStatus(old *Live, result ProbeResult) {
	l := new(*old)
	l.Probe = ProbeStatus{State: result.State, Since: d.reg.now(), Reason: result.Reason, Detail: result.Detail}
	if old.Probe.State == result.State {
		l.Probe.Since = old.Probe.Since
	}
	if l.Suspended() != old.Suspended() {
		before := d.next.groups.get(l.Name)
		g := new(*before)
		g.Members = slices.Clone(before.Members)
		g.Members[g.place(l.Cluster, l.Addr)].Suspended = l.Suspended()
		d.putGroup(before, g)
	}
	if op, isEvent := probeOp(old.Probe.State, result.State); isEvent {
		l.Revision = d.revision()
		d.change.Members = append(d.change.Members, MemberChange{
			Op: op, Broker: l.Name, ID: l.ID, Before: new(old.MemberInfo), After: new(l.MemberInfo),
		})
	}
	d.next.lives.put(l, d.owner)
}

// probeOp returns the change from one state to another. The first response of a member is no event.
func probeOp(from, to ProbeState) (op Op, isEvent bool) {
	switch {
	case to == ProbeSuspended:
		return OpSuspended, true
	case to == ProbeUnreachable:
		return OpUnreachable, true
	case from == ProbeSuspended:
		return OpResumed, true
	default:
		return OpReachable, from == ProbeUnreachable
	}
}

// OfProbe reports whether the change is only one of the member's [ProbeStatus].
func (c *MemberChange) OfProbe() bool {
	return c.Op == OpSuspended || c.Op == OpResumed || c.Op == OpUnreachable || c.Op == OpReachable
}

// probeStatusAfter returns the status of a member that registers again as next. A registration ends
// a suspension, and the member must then respond before it can be suspended again.
func (l *Live) probeStatusAfter(next *Live, now time.Time) ProbeStatus {
	if l.Probe.State == ProbePending || !l.Suspended() && next.Continues(l) {
		return l.Probe
	}
	return ProbeStatus{State: ProbePending, Since: now}
}
