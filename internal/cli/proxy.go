package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"

	"fingerpost/api"
)

// proxyFor returns the HTTP proxy that the environment names for a server's URL, or nil.
func proxyFor(addr string) *url.URL {
	server, err := url.Parse(addr)
	if err != nil || !IsURL(addr) {
		return nil
	}
	proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: server}) // the request itself reports an invalid one
	return proxy
}

// explainBehindProxy adds the proxy to the explanation of err, unless there is none or the server itself has responded. It
// leaves out the proxy's password.
func explainBehindProxy(err, explained error, proxy *url.URL) error {
	if proxy == nil {
		return explained
	}
	const advice = "correct http_proxy or https_proxy, or add the server to no_proxy"
	if failure, ok := errors.AsType[*net.OpError](err); ok && failure.Op == "proxyconnect" {
		return fmt.Errorf("the HTTP proxy %s cannot be reached (%w): %s", proxy.Host, failure.Err, advice)
	}
	p, isProblem := errors.AsType[*api.Problem](err)
	if isFromServer := isProblem && p.Code != api.CodeForeignAnswer; isFromServer || errors.Is(err, context.Canceled) {
		return explained
	}
	return fmt.Errorf("%w\nthe request went through the HTTP proxy %s; if that is the cause, %s", explained, proxy.Host, advice)
}
