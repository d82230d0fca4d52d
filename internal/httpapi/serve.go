package httpapi

import "net/http"

// Handler handles a request that has passed the middleware.
type Handler func(*Call) (Reply, error)

// Hook runs in place of an operation's handler, and usually calls it. It can change the request, through
// the call's [Overrides], and the reply. A long poll runs it for each read.
type Hook func(c *Call, next Handler) (Reply, error)

// Overrides replace parts of how one request is read. Each may be zero.
type Overrides struct {
	// MaxBody replaces the handler's limit for the size of the body.
	MaxBody int64
	// Decode replaces [Call.DecodeJSON].
	Decode func(into any, limit int64) error
	// Filter reports whether an item stays in a list.
	Filter func(item any) bool
	// Paginate replaces the order by name. It returns the indexes of a page, and the cursor of the next.
	Paginate func(names []string, limit int) (indexes []int, next string)
}

// Serve adapts a handler of the API. Parameters and preconditions are checked before it does any work.
func Serve(handle Handler) http.HandlerFunc { return withSlot(checked(hooked(handle))) }

// ServeAnyQuery adapts a handler whose query belongs to others, such as browsers, Prometheus or pprof.
func ServeAnyQuery(handle Handler) http.HandlerFunc { return withSlot(hooked(handle)) }

// ServeProbe adapts a probe. Its callers take any response but 200 for a server that is down, so it waits for no slot
// and ignores everything else about a request, such as its credential or the host name, which may be a pod's address.
// Probes reveal no secrets.
func ServeProbe(handle Handler) http.HandlerFunc {
	handle = hooked(handle)
	return func(w http.ResponseWriter, r *http.Request) {
		c := CallOf(w)
		c.routed(r)
		c.Query.values = r.URL.Query()
		c.respond(handle)
	}
}

// hooked runs a handler through the hook of its operation.
func hooked(handle Handler) Handler {
	return func(c *Call) (Reply, error) {
		if c.Operation.hook == nil {
			return handle(c)
		}
		return c.Operation.hook(c, handle)
	}
}

// checked checks parameters and preconditions before a handler, and reports the invalid parameters that it finds.
func checked(handle Handler) Handler {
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

// withSlot responds to a read once it has a slot. Other requests have a body, for which the server waits.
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
		c.answer(rep)
	}
}
