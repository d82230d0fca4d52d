package handlers

import (
	"cmp"
	"net/http"
	"time"

	"fingerpost/internal/admission/share"
)

// bodyLimit returns the maximum size of the request body: that of a deprecated setting, or else builtIn.
func (c *call) bodyLimit(builtIn int64) int64 {
	limits := &c.h.deps.Legacy.Limits
	configured := limits.Body
	switch c.op.Pattern {
	case v1 + "/brokers/{brokerName}/members/{brokerId}":
		configured = limits.RegistrationBody
	case v1 + "/routes/query", v1 + "/heartbeats":
		configured = limits.BatchBody
	case v1 + "/kv/{namespace}/{key}":
		configured = limits.KVValue
	case v1 + "/session": // anybody can send it
		configured = min(configured, maxLogin)
	}
	return cmp.Or(int64(configured), builtIn)
}

// topicLimit returns the maximum number of topics in a registration.
func (c *call) topicLimit() int { return cmp.Or(c.h.deps.Legacy.Limits.Topics, maxTopics) }

// checkKVEntries refuses a new key if the table has reached http.maxKVEntries.
func (c *call) checkKVEntries(namespace, key string) error {
	limit := c.h.deps.Legacy.Limits.KVEntries
	if _, exists := c.snap.KV(namespace, key); limit == 0 || exists {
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

// limitWriteRate counts a change or a heartbeat against the caller's rate limit.
func (c *call) limitWriteRate() error {
	limiter := c.h.deps.Legacy.Limits.Writes
	if c.op.action == actionHeartbeat || c.op.key() == (operationKey{method: http.MethodPost, pattern: v1 + "/heartbeats"}) {
		limiter = c.h.deps.Legacy.Limits.Heartbeats
	}
	return rateLimited(limiter.Take(c.who.Name, 1))
}

// limitHeartbeatBatch counts a batch of n heartbeats, of which limitWriteRate has counted one.
func (c *call) limitHeartbeatBatch(n int) error {
	limiter := c.h.deps.Legacy.Limits.Heartbeats
	if limiter != nil && n > limiter.Burst() {
		return newProblem("rate-limited", "A request may have {max} heartbeats, not {value}.", "max", limiter.Burst(), "value", n)
	}
	return rateLimited(limiter.Take(c.who.Name, n-1))
}

// checkFailedLogins refuses passwords from an address that has exceeded http.failedLoginsPerMinute. Valid tokens are
// always accepted: they cannot be guessed, and nobody must be able to lock out others at the same address.
func (c *call) checkFailedLogins() error {
	if !c.limitsLogins() {
		return nil
	}
	return rateLimited(c.h.deps.Legacy.Limits.FailedLogins.Wait(share.Group(c.address()).String()))
}

// countFailedLogin counts an invalid credential, and returns a problem if there were too many.
func (c *call) countFailedLogin() error {
	if !c.limitsLogins() {
		return nil
	}
	return rateLimited(c.h.deps.Legacy.Limits.FailedLogins.Take(share.Group(c.address()).String(), 1))
}

func (c *call) limitsLogins() bool {
	recheck := c.ResponseWriter == nil || c.waited // of a watch that is already open
	return c.h.deps.Legacy.Limits.FailedLogins != nil && !recheck
}

// rateLimited returns the problem of a caller who must wait, or nil if wait is 0.
func rateLimited(wait time.Duration) error {
	if wait == 0 {
		return nil
	}
	p := newProblem("rate-limited", "The rate limit is exceeded. Try again in {wait}.", "wait", wait.Round(time.Second))
	p.retryAfter = wait
	return p
}
