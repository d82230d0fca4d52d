package server

import (
	"context"
	"time"

	"fingerpost/internal/peers"
	"fingerpost/remoting"
	"fingerpost/web"
)

// The defaults of [tuning]. The `builtin` struct tags in config/legacy.go repeat these values for
// display, so change both together.
const (
	headerTimeout           = 5 * time.Second
	idleTimeout             = 120 * time.Second
	saveTimeout             = 5 * time.Second
	stopTimeout             = 10 * time.Second
	connDrainTimeout        = 5 * time.Second
	warmRestartSaveInterval = 10 * time.Second
	warmRestartMaxAge       = 10 * time.Minute
)

// tuning holds timeouts, options and hooks that are normally fixed. Only deprecated settings
// (legacy.go) and simulation tests (simulated.go) override them.
type tuning struct {
	// headerTimeout and idleTimeout apply to HTTP connections.
	headerTimeout, idleTimeout time.Duration
	// clientCAFile and certRolesFile, if set, authenticate HTTPS clients by their certificates.
	clientCAFile, certRolesFile string
	// webSocketOptions holds the protocol options of the dashboard's WebSocket.
	webSocketOptions web.FeedOptions

	// addressListTimeout is how long a request for the list of name servers may take.
	addressListTimeout time.Duration
	// overrideAddressList, unless nil, may replace the list of name servers that clients fetch over
	// HTTP. unit is the client's unitName. selfAddrs are this server's own entries in the list.
	overrideAddressList func(unit string) (list, selfAddrs []string, isOverridden bool)
	// failOnEmptyAddressList makes the server respond with HTTP 503 instead of an empty list of name
	// servers.
	failOnEmptyAddressList bool

	// At shutdown, saveTimeout limits the first save of the registry, and stopTimeout limits stopping the server's
	// components.
	saveTimeout, stopTimeout time.Duration
	// connDrainTimeout returns how long a shutdown waits for client connections to become idle before
	// closing them.
	connDrainTimeout func() time.Duration

	// overloadDelay is the value of [remoting.Limits.OverloadDelay]. Zero turns overload detection off.
	overloadDelay time.Duration
	// wrapTaskContext, unless nil, wraps the context of each background task.
	wrapTaskContext func(context.Context) context.Context

	// peerOptions configures the comparison with other name servers. warmRestartOptions configures
	// the file that keeps this server's state across restarts.
	peerOptions        peers.Options
	warmRestartOptions warmRestartOptions
	// beforeSweep, unless nil, is called before each check for expired brokers.
	beforeSweep func()
	// reportLegacyDenials calls report with the number of requests that the deprecated access rules
	// denied, by request class and reason.
	//
	// It must report reasonUnlisted for every class, even with a count of 0, because
	// [node.collectDenials] adds the denials of the current allow lists to those counts.
	reportLegacyDenials func(report func(class, reason string, count uint64))
}

func defaultTuning() tuning {
	return tuning{
		headerTimeout:      headerTimeout,
		idleTimeout:        idleTimeout,
		addressListTimeout: headerTimeout,
		saveTimeout:        saveTimeout,
		stopTimeout:        stopTimeout,
		connDrainTimeout:   func() time.Duration { return connDrainTimeout },
		overloadDelay:      remoting.OverloadDelay,
		warmRestartOptions: warmRestartOptions{
			saveInterval: func() time.Duration { return warmRestartSaveInterval },
			maxAge:       warmRestartMaxAge,
		},
		reportLegacyDenials: func(report func(class, reason string, count uint64)) {
			for _, class := range []string{classBroker, classAdmin, classConfig} {
				report(class, reasonUnlisted, 0)
			}
		},
	}
}
