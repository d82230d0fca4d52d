package handlers

import "net/http"

// handlerFunc handles a request that has passed the middleware.
type handlerFunc func(*call) (reply, error)

// serve adapts a handler of the API. Parameters and preconditions are checked before it does any work.
func serve(handle handlerFunc) http.HandlerFunc {
	return serveAnyQuery(func(c *call) (reply, error) {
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
	})
}

// serveAnyQuery adapts a handler whose query belongs to others, such as browsers, Prometheus or pprof.
func serveAnyQuery(handle handlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		c := callOf(w)
		if c.isRead() { // other requests have a body, for which the server waits
			if err := c.TakeTurn(); err != nil {
				c.fail(err)
				return
			}
		}
		c.respond(handle)
	}
}

// serveProbe adapts a probe. Its callers take any response but 200 for a server that is down, so it waits for no turn
// and ignores everything else about a request, such as its credential or the host name, which may be a pod's address.
// Probes reveal no secrets.
func serveProbe(handle handlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := callOf(w)
		c.routed(r)
		c.query.values = r.URL.Query()
		c.respond(handle)
	}
}

// respond calls a handler with the current snapshot, and writes its reply or its error.
func (c *call) respond(handle handlerFunc) {
	c.snap = c.h.deps.Registry.Snapshot()
	rep, err := handle(c)
	switch {
	case err != nil:
		c.fail(c.unlessBehind(err))
	case !rep.sent:
		c.answer(rep)
	}
}
