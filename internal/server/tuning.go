package server

import (
	"context"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/remoting"
	"fingerpost/web"
)

// The built-in values. The tags builtin in config/legacy.go repeat them.
const (
	headerTimeout    = 5 * time.Second
	idleTimeout      = 120 * time.Second
	saveTimeout      = 5 * time.Second
	stopTimeout      = 10 * time.Second
	dismissTimeout   = 5 * time.Second
	warmSaveInterval = 10 * time.Second
	warmMaxAge       = 10 * time.Minute
)

// tuning has built-in values and hooks that only deprecated settings and the simulation replace: see legacy.go
// and simulated.go.
type tuning struct {
	// headerTimeout and idleTimeout are those of HTTP connections.
	headerTimeout, idleTimeout time.Duration
	// clientCAFile and certRolesFile, if set, authenticate HTTPS clients by their certificates.
	clientCAFile, certRolesFile string
	// feed has the options of the websocket's protocol.
	feed web.FeedOptions

	// addressListTimeout is how long a request for the list of name servers may take.
	addressListTimeout time.Duration
	// overrideAddressList, unless nil, may replace that list. own are the addresses in it that belong to this node.
	overrideAddressList func(unit string) (list, selfAddrs []string, replaces bool)
	// refuseEmptyList responds with 503 instead of an empty list.
	refuseEmptyList bool

	// saveTimeout is how long the last save of the registry may take, and stopTimeout how long the services may
	// take to stop.
	saveTimeout, stopTimeout time.Duration
	// dismissTimeout returns how long a stop waits for moments in which clients have no request in progress.
	dismissTimeout func() time.Duration

	// overloadDelay is that of [remoting.Limits].
	overloadDelay time.Duration
	// taskContext, unless nil, wraps the context of each background task.
	taskContext func(context.Context) context.Context

	// peers has the intervals of the comparison, warm those of the saves.
	peers peers.Options
	warm  warmOptions
	// beforeSweep, unless nil, is called before each check for expired brokers.
	beforeSweep func()
	// reportLegacyDenials counts the requests that were denied by anything but the address lists, by class and reason. It
	// reports the reason "unlisted" of each class even if its count is 0.
	reportLegacyDenials func(report func(class, reason string, count uint64))
}

func defaultTuning() tuning {
	return tuning{
		headerTimeout:      headerTimeout,
		idleTimeout:        idleTimeout,
		addressListTimeout: headerTimeout,
		saveTimeout:        saveTimeout,
		stopTimeout:        stopTimeout,
		dismissTimeout:     func() time.Duration { return dismissTimeout },
		overloadDelay:      remoting.OverloadDelay,
		warm: warmOptions{
			interval: func() time.Duration { return warmSaveInterval },
			maxAge:   warmMaxAge,
		},
		reportLegacyDenials: func(report func(class, reason string, count uint64)) {
			for _, class := range []string{"broker", "admin", "config"} {
				report(class, "unlisted", 0)
			}
		},
	}
}
