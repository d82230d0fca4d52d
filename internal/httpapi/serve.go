package httpapi

import "net/http"

// Handler handles a request that has passed the middleware.
type Handler func(*Call) (Reply, error)

// Hook wraps an operation's handler. It can set the call's [Overrides] before it calls next, and change the reply
// afterwards. A long poll runs the hook for each read.
type Hook func(c *Call, next Handler) (Reply, error)

// Overrides let a [Hook] customize decoding, filtering and paging for one request. All fields are optional.
type Overrides struct {
	// MaxBody replaces the handler's limit for the size of the body.
	MaxBody int64
	// Decode replaces [Call.DecodeJSON].
	Decode func(into any, limit int64) error
	// Filter reports whether an item stays in a list.
	Filter func(item any) bool
	// Paginate replaces the default paging by name. It returns the indexes of the page's items, and the cursor of the
	// next page.
	Paginate func(names []string, limit int) (indexes []int, next string)
}

// Serve adapts a [Handler] to net/http. Parameters and preconditions are checked before the handler runs.
func Serve(handle Handler) http.HandlerFunc { return withSlot(withRequestChecks(withHook(handle))) }

// ServeAnyQuery is like [Serve] without the checks, for endpoints whose query parameters are chosen by browsers,
// Prometheus or pprof.
func ServeAnyQuery(handle Handler) http.HandlerFunc { return withSlot(withHook(handle)) }

// ServeProbe adapts the handler of a health probe. Probers treat any status but 200 as a server that is down, so a
// probe does not wait for a concurrency slot. Neither the credential nor the host name, which may be a pod's address,
// is checked. That is safe because probes reveal no secrets.
func ServeProbe(handle Handler) http.HandlerFunc {
	handle = withHook(handle)
	return func(w http.ResponseWriter, r *http.Request) {
		c := CallOf(w)
		c.setOperation(r)
		c.Query.values = r.URL.Query()
		c.respond(handle)
	}
}

// withHook runs a handler through the hook of its operation.
func withHook(handle Handler) Handler {
	return func(c *Call) (Reply, error) {
		if c.Operation.hook == nil {
			return handle(c)
		}
		return c.Operation.hook(c, handle)
	}
}

// withRequestChecks checks parameters and preconditions before it calls handle. Afterwards it reports any parameters that handle
// rejected.
func withRequestChecks(handle Handler) Handler {
	return func(c *Call) (Reply, error) {
		if err := c.readParams(); err != nil {
			return Reply{}, err
		}
		if err := c.CheckPreconditions(c.Snap); err != nil {
			return Reply{}, err
		}
		rep, err := handle(c)
		if err != nil {
			return Reply{}, err
		}
		return rep, c.Query.Err()
	}
}

// withSlot makes reads wait for a concurrency slot before handle runs. Other requests take no slot here, because they
// would hold it while their body arrives.
func withSlot(handle Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		c := CallOf(w)
		if c.IsRead() {
			if err := c.AcquireSlot(); err != nil {
				c.Fail(err)
				return
			}
		}
		c.respond(handle)
	}
}

// respond calls a handler with the current snapshot, and writes its reply or its error.
func (c *Call) respond(handle Handler) {
	c.Refresh()
	rep, err := handle(c)
	switch {
	case err != nil:
		c.Fail(c.srv.opts.MapError(c, err))
	case !rep.Sent:
		c.writeReply(rep)
	}
}
