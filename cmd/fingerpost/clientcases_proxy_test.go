//go:build linux

package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"fingerpost/internal/testing/nstest"
)

// forward is the status of a faultyProxy that works.
const forward = 0

// faultyProxy serves a node below a path prefix, or sends an error page of its own.
type faultyProxy struct {
	url        string
	server     *httptest.Server
	status     atomic.Int64
	requests   *nstest.Output
	resetsIdle atomic.Bool // whether a connection is cut at its second request
	used       sync.Map    // the clients' addresses

	blocksDeletes atomic.Bool // whether DELETE gets the proxy's page, with the status 200
}

func (c *clientCase) startProxy(n *trioNode) *faultyProxy {
	const prefix = "/namesrv"
	toNode := http.StripPrefix(prefix, &httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: n.http}) },
		Transport: &http.Transport{DisableKeepAlives: true},
		ErrorLog:  log.New(io.Discard, "", 0),
	})
	p := &faultyProxy{requests: nstest.NewOutput()}
	p.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(p.requests, r.Method, r.URL)
		if _, isReused := p.used.LoadOrStore(r.RemoteAddr, true); isReused && p.resetsIdle.Load() {
			p.used.Delete(r.RemoteAddr)
			panic(http.ErrAbortHandler)
		}
		if status := int(p.status.Load()); status != forward {
			w.WriteHeader(status)
			fmt.Fprint(w, gatewayPage)
			return
		}
		if r.Method == http.MethodDelete && p.blocksDeletes.Load() {
			fmt.Fprint(w, gatewayPage)
			return
		}
		toNode.ServeHTTP(w, r)
	}))
	p.url = p.server.URL + prefix
	c.t.Cleanup(p.server.Close)
	logOnFailure(c.t, "requests to "+p.url, p.requests)
	return p
}

// respondWith sets the status of all further responses, and ends the long polls that are waiting.
func (p *faultyProxy) respondWith(status int) {
	p.status.Store(int64(status))
	p.server.CloseClientConnections()
}

// awaitBrokerRequests waits until each client has sent this many further registrations or heartbeats.
func (c *clientCase) awaitBrokerRequests(p *faultyProxy, count int) {
	c.t.Helper()
	start := len(p.requests.String())
	for _, language := range c.languages {
		c.await(fmt.Sprintf("%d requests of %s", count, language.name), func() bool {
			return strings.Count(p.requests.String()[start:], "/brokers/"+language.name+"/") >= count
		})
	}
}
