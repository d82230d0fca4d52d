package legacynode

import (
	"time"

	"fingerpost/config"
	"fingerpost/internal/legacy"
)

// HTTP returns what the REST API needs. nameServers returns the list of name servers for a unit.
func (n *Node) HTTP(nameServers func(unit string) string) legacy.HTTP {
	old := &n.Settings.Current().Legacy
	out := legacy.HTTP{Forms: old.Forms, Limits: httpLimits(old), Measures: n.remotingMeasures}
	if old.NSAddrEnabled {
		out.NameServers = nameServers
	}
	return out
}

func httpLimits(c *config.Legacy) legacy.HTTPLimits {
	return legacy.HTTPLimits{
		BodyTimeout:        c.BodyTimeout,
		Body:               c.MaxBody,
		RegistrationBody:   c.MaxRegistrationBody,
		BatchBody:          c.MaxBatchBody,
		KVValue:            c.MaxKVValue,
		KVEntries:          c.MaxKVEntries,
		Topics:             c.HTTPMaxTopics,
		Waiters:            c.MaxWaiters,
		WatchersPerAddress: c.MaxWatchersPerAddress,
		Writes:             legacy.NewWriteLimiter(c.WritesPerSecond, c.WritesBurst),
		Heartbeats:         legacy.NewLimiter(c.HeartbeatsPerSecond, time.Second, 2*c.HeartbeatsPerSecond),
		FailedLogins:       legacy.NewLimiter(c.FailedLoginsPerMinute, time.Minute, c.FailedLoginsPerMinute),
	}
}
