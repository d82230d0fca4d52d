package handlers

import (
	"cmp"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-chi/chi/v5"
)

// routePath is middleware that gives chi the path to route.
func (h *Handler) routePath(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, ok := h.belowBase(canonicalPath(r.URL))
		if !ok {
			h.notFound(w, r)
			return
		}
		chi.RouteContext(r.Context()).RoutePath = path
		next.ServeHTTP(w, r)
	})
}

// belowBase returns a path without the base path. It refuses empty segments, which chi would take for parameters.
// The root of the API is another name of the index.
func (h *Handler) belowBase(path string) (string, bool) {
	if h.isNameServerList(path) {
		return path, true
	}
	path, ok := strings.CutPrefix(path, h.deps.Site.BasePath)
	if path == v1 || path == v1+"/" {
		path = "/"
	}
	return path, ok && strings.HasPrefix(path, "/") && !strings.Contains(path, "//")
}

// canonicalPath returns a path in whose segments exactly % and / are escaped. Left alone, chi routes the escaped path
// of some requests and the decoded path of others, so that a name such as %RETRY%g would be decoded twice or never.
func canonicalPath(u *url.URL) string {
	if u.RawPath == "" {
		return strings.ReplaceAll(u.Path, "%", "%25")
	}
	segments := strings.Split(u.RawPath, "/")
	for i, segment := range segments {
		decoded, _ := url.PathUnescape(segment) // net/http has checked it
		segments[i] = segmentEscapes.Replace(decoded)
	}
	return strings.Join(segments, "/")
}

var segmentEscapes = strings.NewReplacer("%", "%25", "/", "%2F")

// param returns a path parameter, or "" if the route has none of this name.
func (c *call) param(name string) string {
	value, _ := url.PathUnescape(chi.URLParam(c.r, name)) // escaped by canonicalPath
	return value
}

// pathParams yields the names and values of the path parameters.
func (c *call) pathParams() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for _, name := range chi.RouteContext(c.r.Context()).URLParams.Keys {
			if name != "*" && !yield(name, c.param(name)) {
				return
			}
		}
	}
}

// isText reports whether s is UTF-8 without control characters.
func isText(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl) }

// notFound responds to a request for a path that does not exist, or only for other methods.
func (h *Handler) notFound(w http.ResponseWriter, r *http.Request) {
	c := callOf(w)
	if err := h.checkOrigin(r); err != nil {
		c.fail(err)
		return
	}
	path, asSent := canonicalPath(r.URL), cmp.Or(r.URL.RawPath, r.URL.Path)
	switch allow := h.allowedMethods(path); {
	case allow != "":
		w.Header().Set("Allow", allow)
		c.fail(newProblem("method-not-allowed", "{path} supports {methods}.", "path", asSent, "methods", allow))
	case h.allowedMethods(path+"/") != "": // such as /ui
		to := url.URL{Path: r.URL.Path + "/", RawQuery: r.URL.RawQuery}
		http.Redirect(w, r, to.String(), http.StatusTemporaryRedirect)
	default:
		c.fail(newProblem("no-such-endpoint", "{path} does not exist.", "path", asSent))
	}
}

// allowedMethods returns the header Allow for a path.
func (h *Handler) allowedMethods(path string) string {
	var methods []string
	for _, method := range []string{http.MethodDelete, http.MethodGet, http.MethodHead, http.MethodPatch, http.MethodPost, http.MethodPut} {
		if h.findEndpoint(method, path) != nil {
			methods = append(methods, method)
		}
	}
	return strings.Join(methods, ", ")
}

// findEndpoint returns the endpoint that would serve a canonical path, or nil.
func (h *Handler) findEndpoint(method, path string) *endpoint {
	path, ok := h.belowBase(path)
	if !ok {
		return nil
	}
	if method == http.MethodHead {
		method = http.MethodGet
	}
	pattern := h.router.Find(chi.NewRouteContext(), method, path)
	return h.endpoints[operationKey{method: method, pattern: strings.TrimSuffix(pattern, "*")}]
}
