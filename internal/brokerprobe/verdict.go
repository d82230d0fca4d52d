package brokerprobe

import (
	"time"

	"fingerpost/registry"
)

// evidence is what is known of a broker between two responses.
type evidence struct {
	state registry.ProbeState
	// since is when the state began, heard when the broker last responded or its probes began.
	since, heard time.Time
	// running is since when this process has run without a pause.
	running time.Time
	// doubted is when a double check began that has had no response, or zero.
	doubted time.Time
	// failed is whether a probe has failed since the last response.
	failed bool
}

// silence returns for how long the broker has not responded although it could have been heard.
func (e evidence) silence(now time.Time) time.Duration {
	return min(now.Sub(e.since), now.Sub(e.heard), now.Sub(e.running))
}

// verdict returns the state that the broker should have now. Only a response makes it a responding one.
func (e evidence) verdict(now time.Time, timeout time.Duration) registry.ProbeState {
	switch {
	case e.silence(now) < timeout:
		return e.state
	case e.state == registry.ProbeResponding:
		return registry.ProbeSuspended
	case e.state == registry.ProbePending && e.failed:
		return registry.ProbeUnreachable
	default:
		return e.state
	}
}

// disconnectedWait returns how long a broker without a connection has to pass a double check. It is short,
// because Java would not have that broker in its routes at all.
func disconnectedWait(timeout time.Duration) time.Duration { return timeout / 4 }

// failsDoubleCheck reports whether a broker without a connection has been silent for too long: a quarter of the timeout
// after it lost the connection, or three quarters if it fell silent later, because that check begins after half.
func (e evidence) failsDoubleCheck(now time.Time, timeout time.Duration) bool {
	return !e.doubted.IsZero() && min(now.Sub(e.doubted), now.Sub(e.running)) >= disconnectedWait(timeout)
}

// wasPaused reports whether this process missed a round of probes between two checks.
func wasPaused(last, now time.Time, timeout time.Duration) bool {
	// While a machine sleeps, its monotonic clock may stand still.
	gap := max(now.Sub(last), now.Round(0).Sub(last.Round(0)))
	return gap > timeout/probesPerTimeout
}

const (
	// maxBackoff is the longest wait before a broker that cannot be probed is tried again.
	maxBackoff = 30 * time.Second
	// maxRejectedBackoff replaces maxBackoff for a broker that rejects probes, because the broker logs each probe as an
	// error.
	maxRejectedBackoff = 5 * time.Minute
)

// backoff returns the wait after a failed probe of a broker that cannot be probed, given the wait before
// that probe.
func backoff(last, timeout time.Duration, reason string) time.Duration {
	limit := maxBackoff
	if reason == registry.ProbeRejected {
		limit = maxRejectedBackoff
	}
	return min(max(2*last, timeout/probesPerTimeout), limit)
}
