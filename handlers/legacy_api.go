package handlers

import (
	"net/http"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/legacy"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/texttable"
	"fingerpost/registry"
)

// legacyAPI is the deprecated part of the REST API. Its fields are what it needs of the current one.
type legacyAPI struct {
	Settings    legacy.HTTP
	Registry    *registry.Registry
	Peers       *peers.Watcher
	Connections func() []api.Connection
	// Stopping reports whether the server is about to stop.
	Stopping func() bool
	BasePath string
	// HasOpenAPI is whether the server serves its description.
	HasOpenAPI bool
	// Problems returns the meaning of all error codes, sorted by code.
	Problems func() []api.Problem
	// View returns the view from which a response is created.
	View func(*call) *convert.View
	// RefuseOnMirror is middleware for changes of the registry.
	RefuseOnMirror func(http.Handler) http.Handler

	Brokers   legacyBrokers
	Members   legacyMembers
	Topics    legacyTopics
	PeerLists legacyPeers
	Events    legacyEvents
}

// legacyBrokers are the functions of the current operations on broker sets.
type legacyBrokers struct {
	// Find returns the broker set that the path names.
	Find    func(*call) (*registry.Group, error)
	Version versionFunc
}

// legacyMembers are the steps of a registration.
type legacyMembers struct {
	Path      func(*call) (name string, id int64, err error)
	Version   versionFunc
	Claim     func(*call) registry.Claim
	CheckRoom func(c *call, name string, id int64) error
	Timeout   func(millis int64) time.Duration
	Topics    func(map[string]api.TopicConfig) (registry.Topics, error)
	Register  func(*call, registry.Conditional, registry.Registration) (reply, error)
	// MaxRegistration is the maximum size of its body in bytes.
	MaxRegistration int64
}

// legacyTopics are the functions of the current operations on topics.
type legacyTopics struct {
	// Guard refuses a read that lists topics to callers who may not see them.
	Guard   func(handlerFunc) handlerFunc
	Version versionFunc
}

// legacyPeers are the functions of the current operations on peers.
type legacyPeers struct {
	// Find returns the report on the peer that the path names.
	Find  func(*call) (*peers.Report, error)
	Table func(...api.Peer) *texttable.Table
	// WithResults adds the results of a change on the peers to a table.
	WithResults func(*texttable.Table, api.PeerResults) *texttable.Table
}

// legacyEvents are the parts of the current list of events.
type legacyEvents struct {
	Filter  func(*call) (*convert.Filter, error)
	Selects func(*call, *convert.View, *convert.Filter, *registry.Change) bool
	Empty   func(*call, registry.Tail) api.EventList
	Table   func(*api.EventList) *texttable.Table
}

// Configure applies the deprecated settings to a server's options, and installs the hook.
func (a *legacyAPI) Configure(o *serverOptions) {
	o.hookFor = a.hookFor
	a.configureLimits(&o.limits)
	if a.Settings.Forms {
		o.formatProblem = formatLegacyProblem
	}
	if a.Settings.NameServers != nil {
		o.outsideBase = isNameServerList
	}
}

// hookFor returns the hook that gives an operation its deprecated parameters, fields and forms.
func (a *legacyAPI) hookFor(op *operation) hook {
	maxBody, adapt := a.bodyLimit(op), a.adapter(op)
	offersLines := op.Offers("format", "ndjson")
	return func(c *call, next handlerFunc) (reply, error) {
		c.overrides.maxBody = maxBody
		if err := a.readParams(c); err != nil {
			return reply{}, err
		}
		rep, err := adapt(c, next)
		if err != nil || rep.sent {
			return rep, err
		}
		return a.finish(c, rep, offersLines && wantsLines(c)), nil
	}
}

// adapter returns what only one operation needs.
func (a *legacyAPI) adapter(op *operation) hook {
	switch op.ID {
	case "listEvents":
		return a.sortEvents
	case "putKey":
		return a.acceptText
	case "beatMembers":
		return a.limitBatch
	}
	if a.Settings.Forms {
		switch op.ID {
		case "getRoute":
			return withRouteHeadings
		case "livez", "readyz", "healthz":
			return probeByAccept
		}
	}
	return func(c *call, next handlerFunc) (reply, error) { return next(c) }
}
