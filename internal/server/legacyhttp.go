package server

import (
	"time"

	"fingerpost/config"
	"fingerpost/internal/legacy"
)

// legacyHTTP returns what the REST API needs for deprecated features.
func (n *node) legacyHTTP(cfg *config.Config) legacy.HTTP {
	return legacy.HTTP{
		Forms:       cfg.Legacy.Forms,
		Limits:      httpLimits(&cfg.Legacy),
		NameServers: n.mainPortList(cfg),
		Measures:    n.remotingMeasures,
	}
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
