package web

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"fingerpost/internal/convert"
	"fingerpost/internal/watch"
	"fingerpost/registry"
)

// FeedOptions configure a [Feed]. Registry and Authenticate are required.
type FeedOptions struct {
	Registry *registry.Registry
	// Authenticate returns the caller's role, and false if the caller may not read. It is called
	// when a socket opens and then, with the same request, regularly and before each message;
	// the socket is closed when the role changes.
	Authenticate func(*http.Request) (role string, ok bool)
	// Origins are additional web origins, such as https://ns.example.com, whose pages may open
	// the feed. The request's own host is always allowed.
	Origins []string
	// Behind reports whether the server is behind its peers. Subscribers then wait for their snapshots. It
	// may be nil.
	Behind func() bool
	// Version and Assets are sent to pages.
	Version, Assets string
	// Log receives debug messages about sockets; the default discards them.
	Log *slog.Logger
	// Registerer receives the metrics of the feed. It may be nil.
	Registerer prometheus.Registerer
	// RequireSubscribe sends a socket only hello until it subscribes. By default it also receives a
	// snapshot and all changes.
	RequireSubscribe bool
	// LegacyForms sends versions and the types of errors as the first release did.
	LegacyForms bool
}

const (
	// batchInterval is the shortest time between two messages with changes.
	batchInterval = 100 * time.Millisecond
	// bookmarkInterval is the time between two bookmarks, which also contain heartbeats.
	bookmarkInterval = 5 * time.Second
)

// Feed is the handler of GET /ws. Create it with [NewFeed] and close it with Close.
type Feed struct {
	opts  FeedOptions
	round atomic.Pointer[round]

	metrics    *watch.Metrics
	sentFrames prometheus.Counter
	sentBytes  prometheus.Counter

	mu      sync.Mutex
	sockets map[*socket]struct{}

	ctx    context.Context // ends with Close, which cancels it with mu held
	cancel context.CancelCauseFunc
	wg     sync.WaitGroup // run and the sockets
}

// NewFeed returns a feed and starts following the registry.
func NewFeed(o FeedOptions) *Feed {
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	f := &Feed{
		opts:    o,
		sockets: make(map[*socket]struct{}),
		metrics: watch.NewMetrics(o.Registerer, "dashboard", "websocket"),
		sentFrames: promauto.With(o.Registerer).NewCounter(prometheus.CounterOpts{
			Name: "rocketmq_namesrv_feed_frames_total",
			Help: "Messages sent on websockets.",
		}),
		sentBytes: promauto.With(o.Registerer).NewCounter(prometheus.CounterOpts{
			Name: "rocketmq_namesrv_feed_bytes_total",
			Help: "Bytes of the messages sent on websockets.",
		}),
	}
	f.ctx, f.cancel = context.WithCancelCause(context.Background())
	f.beginRound(time.Now())
	f.wg.Go(f.run)
	return f
}

// Close closes every socket (1001) and waits for all goroutines, which takes some seconds if a
// page does not respond. It is needed because http.Server.Shutdown ignores hijacked connections.
// It may be called twice.
func (f *Feed) Close() {
	f.mu.Lock()
	f.cancel(goingAway)
	f.mu.Unlock()
	f.wg.Wait()
}

// add adds a socket unless the feed is closed.
func (f *Feed) add(s *socket) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil {
		return false
	}
	f.wg.Add(1)
	f.sockets[s] = struct{}{}
	return true
}

func (f *Feed) remove(s *socket) {
	f.mu.Lock()
	delete(f.sockets, s)
	f.mu.Unlock()
	f.wg.Done()
}

// viewOf returns the view from which messages are created.
func viewOf(s *registry.Snapshot) *convert.View {
	return &convert.View{Snapshot: s, Now: time.Now()}
}
