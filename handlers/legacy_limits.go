package handlers

import (
	"cmp"
	"net/netip"
	"strconv"
	"time"

	"fingerpost/api"
	"fingerpost/internal/admission/share"
)

// configureLimits replaces the built-in limits for which there is a deprecated setting.
func (a *legacyAPI) configureLimits(to *limits) {
	set := &a.Settings.Limits
	if set.BodyTimeout > 0 {
		// Without a credential it is a sixth, but no less than the built-in time, if the setting allows that.
		to.anonymousBodyTimeout = max(set.BodyTimeout/6, min(set.BodyTimeout, to.anonymousBodyTimeout))
		to.bodyTimeout = set.BodyTimeout
	}
	to.longPolls = cmp.Or(set.Waiters, to.longPolls)
	to.watchesPerAddress = set.WatchersPerAddress
	if set.Writes != nil || set.Heartbeats != nil {
		to.writeDelay = a.writeDelay
	}
	if set.FailedLogins != nil {
		to.loginDelay = a.loginDelay
	}
}

// maxLoginSetting is the most that http.maxBody allows for a login, which anybody can send.
const maxLoginSetting = 4 << 10

// bodyLimit returns the configured maximum size of an operation's body, 0 for the built-in one.
func (a *legacyAPI) bodyLimit(op *operation) int64 {
	set := &a.Settings.Limits
	switch op.ID {
	case "putMember", "patchMember":
		return int64(set.RegistrationBody)
	case "queryRoutes", "beatMembers":
		return int64(set.BatchBody)
	case "putKey":
		return int64(set.KVValue)
	case "login":
		return int64(min(set.Body, maxLoginSetting))
	}
	return int64(set.Body)
}

// writeDelay counts a change or a heartbeat against the caller's rate limit.
func (a *legacyAPI) writeDelay(c *call) time.Duration {
	limiter := a.Settings.Limits.Writes
	if c.op.action == "heartbeat" {
		limiter = a.Settings.Limits.Heartbeats
	}
	return limiter.Take(c.who.Name, 1)
}

// loginDelay applies http.failedLoginsPerMinute to an address.
func (a *legacyAPI) loginDelay(from netip.Addr, failed bool) time.Duration {
	limiter, key := a.Settings.Limits.FailedLogins, share.Group(from).String()
	if failed {
		return limiter.Take(key, 1)
	}
	return limiter.Wait(key)
}

// limitBatch counts the heartbeats in a batch, of which writeDelay has counted one.
func (a *legacyAPI) limitBatch(c *call, next handlerFunc) (reply, error) {
	limiter := a.Settings.Limits.Heartbeats
	if limiter == nil {
		return next(c)
	}
	c.overrides.decode = func(into any, limit int64) error {
		if err := c.decodeJSON(into, limit); err != nil {
			return err
		}
		n := len(into.(*api.HeartbeatBatch).Members)
		c.subject = strconv.Itoa(n) + " members" // as the handler does, which a refusal does not reach
		if n > limiter.Burst() {
			return newProblem("rate-limited", "A request may have {max} heartbeats, not {value}.", "max", limiter.Burst(), "value", n)
		}
		return rateLimited(limiter.Take(c.who.Name, n-1))
	}
	return next(c)
}

// checkKVEntries refuses a new key if the table has reached http.maxKVEntries.
func (a *legacyAPI) checkKVEntries(c *call) error {
	limit := a.Settings.Limits.KVEntries
	if _, exists := c.snap.KV(c.param("namespace"), c.param("key")); limit == 0 || exists {
		return nil
	}
	entries := 0
	for _, name := range c.snap.KVNamespaces() {
		keys, _ := c.snap.KVNamespace(name)
		entries += len(keys)
	}
	if entries >= limit {
		return newProblem("body-too-large", "The key-value table has reached its maximum of {max} keys.", "max", limit)
	}
	return nil
}
