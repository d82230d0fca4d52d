package handlers

import (
	"context"
	"log/slog"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/go-playground/validator/v10"
	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/api"
	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
	"fingerpost/registry"
)

// apiPrefix is the path of the API. Responses below it name their revision and have an ETag.
const apiPrefix = "/api/v1"

// serverOptions configure a [server]. All are required unless noted.
type serverOptions struct {
	// snapshot returns the current state, which a request reads.
	snapshot func() *registry.Snapshot
	auth     *auth.Authenticator
	// sessionsFile keeps sessions across restarts; "" keeps none.
	sessionsFile string
	log          *slog.Logger
	registerer   prometheus.Registerer
	site         Site
	limits       limits
	// waiters wakes the long polls.
	waiters *waiters
	// rules are the validation tags that the validator lacks.
	rules []rule

	// explain returns the problem for any error, with the status and the texts of its code.
	explain func(error) *problem
	// mapError returns the error to report for that of a handler, once a long poll has ended.
	mapError func(*call, error) error
	// digest returns the hash of a response body for its ETag.
	digest func(c *call, body any) string
	// pollInterval returns how often long polls must repeat their read because nothing wakes them, usually 0.
	pollInterval func() time.Duration

	// hookFor returns the hook of an operation. It is called once for each, and may be nil.
	hookFor func(*operation) hook
	// formatProblem, unless nil, replaces the encoding of error responses.
	formatProblem func(*call, *api.Problem) (contentType string, body []byte)
	// outsideBase, unless nil, reports whether a path is also served without the base path.
	outsideBase func(path string) bool
}

// server serves operations: it authenticates callers, enforces the limits, and writes the responses. Its
// methods may be called concurrently.
type server struct {
	// anonymousSlots and authenticatedSlots bound how many reads are computed at once.
	anonymousSlots, authenticatedSlots *share.Queue

	opts      serverOptions
	router    chi.Router
	ops       []*operation // sorted by path
	opsByKey  map[operationKey]*operation
	unrouted  *operation // of requests for no operation
	origins   *http.CrossOriginProtection
	validator func() *validator.Validate
	sessions  auth.Sessions
	anonymous auth.Principal
	metrics   *requestMetrics

	watches, waits quota
	unread         unread
	requests       atomic.Int32 // in progress, including watches and long polls
	open           [transports]atomic.Int32

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
}

// newServer returns a server for the routes. It fails for an invalid origin.
func newServer(o serverOptions, routes func(chi.Router)) (*server, error) {
	origins, err := crossOrigin(&o.site)
	if err != nil {
		return nil, err
	}
	s := &server{
		anonymousSlots:     share.NewQueue(runtime.GOMAXPROCS(0)),
		authenticatedSlots: share.NewQueue(runtime.GOMAXPROCS(0)),
		opts:               o,
		router:             chi.NewRouter(),
		opsByKey:           make(map[operationKey]*operation),
		origins:            origins,
		validator:          sync.OnceValue(func() *validator.Validate { return newValidator(o.rules) }),
		sessions:           auth.Sessions{Authenticator: o.auth, File: o.sessionsFile},
		anonymous:          o.auth.Anonymous(),
		metrics:            newRequestMetrics(o.registerer),
		watches:            newQuota(o.limits.watches, o.limits.watchesPerAddress),
		waits:              newQuota(o.limits.longPolls, 0),
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())

	s.router.Use(s.observe, recoverPanics, limitBodyTime, s.allowOrigins, s.routePath, middleware.GetHead)
	s.router.NotFound(s.notFound)
	s.router.MethodNotAllowed(s.notFound)
	routes(s.router)

	s.ops = walk(s.router)
	for _, op := range s.ops {
		op.metrics = s.metrics.of(op.name, op.class)
		if o.hookFor != nil {
			op.hook = o.hookFor(op)
		}
		s.opsByKey[op.key()] = op
	}
	s.unrouted = &operation{name: "none", metrics: s.metrics.of("none", classOther)}
	return s, nil
}

// ServeHTTP serves a request.
func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if chi.RouteContext(r.Context()) != nil {
		// Inside another chi router, ours would continue its routing instead of beginning with the whole path.
		r = r.WithContext(context.WithValue(r.Context(), chi.RouteCtxKey, nil))
	}
	s.router.ServeHTTP(w, r)
}

// Close ends long polls and watches. Other requests are still served.
func (s *server) Close() { s.cancel() }

// Context returns a context that ends with Close.
func (s *server) Context() context.Context { return s.ctx }

// Operations returns the operations, sorted by path. They must not be changed.
func (s *server) Operations() []*operation { return s.ops }

// load is the number of requests in progress, by kind.
type load struct{ Requests, LongPolls, Websockets, Streams int }

// Load returns the current load.
func (s *server) Load() load {
	longPolls := s.waits.count()
	return load{
		Requests:   max(0, int(s.requests.Load())-s.watches.count()-longPolls),
		LongPolls:  longPolls,
		Websockets: int(s.open[overWebsocket].Load()),
		Streams:    int(s.open[overStream].Load()),
	}
}
