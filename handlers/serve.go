package handlers

import "net/http"

// handlerFunc handles a request that has passed the middleware.
type handlerFunc func(*call) (reply, error)

// hook runs in place of an operation's handler, and usually calls it. It can change the request, through
// the call's [overrides], and the reply. A long poll runs it for each read.
type hook func(c *call, next handlerFunc) (reply, error)

// overrides replace parts of how one request is read. Each may be zero.
type overrides struct {
	// maxBody replaces the handler's limit for the size of the body.
	maxBody int64
	// decode replaces [call.decodeJSON].
	decode func(into any, limit int64) error
	// filter reports whether an item stays in a list.
	filter func(item any) bool
	// paginate replaces the order by name. It returns the indexes of a page, and the cursor of the next.
	paginate func(names []string, limit int) (indexes []int, next string)
}

// serve adapts a handler of the API. Parameters and preconditions are checked before it does any work.
func serve(handle handlerFunc) http.HandlerFunc { return admitted(checked(hooked(handle))) }

// serveAnyQuery adapts a handler whose query belongs to others, such as browsers, Prometheus or pprof.
func serveAnyQuery(handle handlerFunc) http.HandlerFunc { return admitted(hooked(handle)) }

// serveProbe adapts a probe. Its callers take any response but 200 for a server that is down, so it waits for no slot
// and ignores everything else about a request, such as its credential or the host name, which may be a pod's address.
// Probes reveal no secrets.
func serveProbe(handle handlerFunc) http.HandlerFunc {
	handle = hooked(handle)
	return func(w http.ResponseWriter, r *http.Request) {
		c := callOf(w)
		c.routed(r)
		c.query.values = r.URL.Query()
		c.respond(handle)
	}
}

// hooked runs a handler through the hook of its operation.
func hooked(handle handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		if c.op.hook == nil {
			return handle(c)
		}
		return c.op.hook(c, handle)
	}
}

// checked checks parameters and preconditions before a handler, and reports the invalid parameters that it finds.
func checked(handle handlerFunc) handlerFunc {
	return func(c *call) (reply, error) {
		if err := c.readParams(); err != nil {
			return reply{}, err
		}
		if err := c.checkPreconditions(c.snap); err != nil {
			return reply{}, err
		}
		rep, err := handle(c)
		if err != nil {
			return reply{}, err
		}
		return rep, c.query.err()
	}
}

// admitted responds to a read once it has a slot. Other requests have a body, for which the server waits.
func admitted(handle handlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		c := callOf(w)
		if c.isRead() {
			if err := c.AcquireSlot(); err != nil {
				c.fail(err)
				return
			}
		}
		c.respond(handle)
	}
}

// respond calls a handler with the current snapshot, and writes its reply or its error.
func (c *call) respond(handle handlerFunc) {
	c.Refresh()
	rep, err := handle(c)
	switch {
	case err != nil:
		c.fail(c.srv.opts.mapError(c, err))
	case !rep.sent:
		c.answer(rep)
	}
}
