package handlers

import (
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/legacy"
	"fingerpost/internal/overview"
	"fingerpost/internal/peers"
	"fingerpost/registry"
)

// Site describes how clients reach the server: see [httpapi.Site] for its fields. It is no alias, because releases
// define the type in this package.
type Site httpapi.Site

// Deps are the dependencies of a [Handler]. All are required unless noted.
type Deps struct {
	Registry *registry.Registry
	Auth     *auth.Authenticator
	Settings Settings
	Log      *slog.Logger

	// SessionsFile keeps sessions across restarts; "" keeps none.
	SessionsFile string
	// AdminTokenFile is the file with the administrator token, which callers on this machine are
	// told, or "".
	AdminTokenFile string
	// LinkCommand is a command that prints a link to sign in, which they are told, too.
	LinkCommand string

	// Connections returns the connections to the remoting port.
	Connections func() []api.Connection
	// Overview describes the registry.
	Overview *overview.Watcher
	// Peers compares the peers; nil means that there are none.
	Peers *peers.Watcher
	// Console asks brokers for their traffic; nil means that nobody does.
	Console Console
	// Drain takes the node out of service; nil means that it cannot be drained.
	Drain Drainer
	// Mirrored is whether the registry is that of other name servers, and cannot be changed here.
	Mirrored bool
	// Checks are additional health checks.
	Checks []Check
	// HasRoom reports whether there is memory for a registration of this size in bytes, by a broker that may be
	// registered already.
	HasRoom func(size int, registered func() bool) bool

	// Dashboard serves /ui/, Feed the websocket at /ws, OpenAPI the API's description, and
	// Metrics the metrics. Each may be nil.
	Dashboard, Feed, OpenAPI, Metrics http.Handler
	// MetricsNeedViewer requires the role viewer for metrics.
	MetricsNeedViewer bool
	// Pprof serves /debug/pprof/ to administrators. It may be nil.
	Pprof http.Handler
	// Registerer receives the metrics of the handler.
	Registerer prometheus.Registerer

	Site Site
	// MaxWatchers is the maximum number of open websockets and streams.
	MaxWatchers int
	// Version describes the program. The handler sets Epoch and the times.
	Version api.Version
	// Environment returns the name of the environment.
	Environment func() string
	// Addresses returns the addresses of the remoting port for a caller who reached HTTP at
	// host.
	Addresses func(host string) api.Addresses

	// Legacy configures deprecated features. It may be zero.
	Legacy legacy.HTTP
}

// Settings provides the server's settings.
type Settings interface {
	// Items returns all settings in the order of the manual, without secrets.
	Items() []api.ConfigItem
	// Version returns the version of the settings, for conditional changes.
	Version() uint64
	// Patch changes all given settings or none; nil removes a setting from the file. A version
	// other than 0 must be the current one. With dry nothing is changed. Errors are
	// *registry.Error, possibly joined: Invalid and Denied with the key in Field, Conflict,
	// Unsaved.
	Patch(values map[string]*string, version uint64, dry bool, cause registry.Cause) (api.ConfigUpdate, error)
}

// Probe is the probe that a check belongs to. /healthz includes all checks.
type Probe uint8

// The probes.
const (
	// Live checks fail if the process must be restarted.
	Live Probe = iota
	// Ready checks fail if the server should get no traffic.
	Ready
	// Healthy checks fail if an operator should act.
	Healthy
)

// Check is a health check.
type Check struct {
	// Name is the name, such as "kv-persist".
	Name  string
	Probe Probe
	// Run returns an error, which is shown to everybody, or nil. It must not wait.
	Run func() error
}
