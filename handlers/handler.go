package handlers

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-chi/chi/v5"

	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
	"fingerpost/internal/watch"
)

// Handler serves the HTTP API. Its methods may be called concurrently.
type Handler struct {
	deps        Deps
	bodyTimeout time.Duration // for receiving a body, without a credential a sixth
	log         *slog.Logger
	router      chi.Router
	endpoints   map[operationKey]*endpoint
	unrouted    *endpoint // of requests for no operation
	ops         []*Operation
	origins     *http.CrossOriginProtection
	sessions    auth.Sessions
	turns       *share.Queue
	knownTurns  *share.Queue // of callers with a credential
	watches     quota
	waits       quota
	unread      unread
	metrics     *metrics
	hub         *hub
	traffic     trafficSummary

	requests      atomic.Int32 // in progress, including watches and long polls
	openSockets   atomic.Int32
	openStreams   atomic.Int32
	streamMetrics *watch.Metrics

	anonymous auth.Principal

	stopping atomic.Bool

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	wg     sync.WaitGroup
}

// New returns a handler that runs until Close. It fails for an invalid origin.
func New(d Deps) (*Handler, error) {
	d.Site.BasePath = strings.TrimSuffix(d.Site.BasePath, "/")
	h := &Handler{
		deps: d, endpoints: make(map[operationKey]*endpoint), log: d.Log.With("face", faceREST), anonymous: d.Auth.Anonymous(),
		turns: share.NewQueue(runtime.GOMAXPROCS(0)), knownTurns: share.NewQueue(runtime.GOMAXPROCS(0)),
		watches: newQuota(d.MaxWatchers), waits: newQuota(cmp.Or(d.Legacy.Limits.Waiters, maxWaits)),
		bodyTimeout: cmp.Or(d.Legacy.Limits.BodyTimeout, defaultBodyTimeout),
	}
	h.watches.perAddress = d.Legacy.Limits.WatchersPerAddress
	h.sessions.Authenticator, h.sessions.File = d.Auth, d.SessionsFile
	h.metrics = newMetrics(h)
	h.streamMetrics = watch.NewMetrics(d.Registerer, faceREST, "stream")
	var err error
	if h.origins, err = h.crossOrigin(); err != nil {
		return nil, err
	}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	h.deps.Overview.Report(h.ownIncidents)
	h.deps.Overview.SetRouteSource(h.routeSource)
	h.hub = &hub{reg: d.Registry, waiting: make(map[string]map[chan struct{}]struct{})}
	cursor := watch.NewCursor(d.Registry.Tail(), watch.Watcher{})
	h.router = h.routes()
	h.ops = operationsOf(h.router)
	h.unrouted = &endpoint{op: new(Operation), name: "none", metrics: h.metrics.of("none", "other")}
	for _, o := range h.ops {
		h.endpoints[o.key()] = h.newEndpoint(o)
	}
	h.wg.Go(func() { h.hub.run(h.ctx, cursor) })
	return h, nil
}

// SetStopping makes /readyz report that the server is about to stop.
func (h *Handler) SetStopping() { h.stopping.Store(true) }

// Close ends waiting requests and watches, and waits for the handler's goroutines. Other requests
// are still served.
func (h *Handler) Close() {
	h.SetStopping()
	h.cancel()
	h.wg.Wait()
}

// ServeHTTP serves a request.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if chi.RouteContext(r.Context()) != nil {
		// Inside another chi router, ours would continue its routing instead of beginning with the whole path.
		r = r.WithContext(context.WithValue(r.Context(), chi.RouteCtxKey, nil))
	}
	h.router.ServeHTTP(w, r)
}
