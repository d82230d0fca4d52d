package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

// canned is a transport that gives every request the same response, and remembers the last request.
type canned struct {
	status     int
	mediaType  string
	retryAfter string
	body       string
	breaks     bool // whether the connection fails after the body

	sent string
}

func (c *canned) RoundTrip(r *http.Request) (*http.Response, error) {
	words := []string{r.Method, r.URL.RequestURI()}
	for _, name := range []string{"Accept-Language", "Authorization", "Content-Type", "If-Match", "If-None-Match"} {
		if values, has := r.Header[name]; has {
			words = append(words, name+"="+values[0])
		}
	}
	if r.Body != nil {
		body, _ := io.ReadAll(r.Body)
		words = append(words, string(body))
	}
	c.sent = strings.Join(words, " ")
	var body io.Reader = strings.NewReader(c.body)
	if c.breaks {
		body = io.MultiReader(body, iotest.ErrReader(io.ErrClosedPipe))
	}
	header := http.Header{"Content-Type": {c.mediaType}, "Retry-After": {c.retryAfter}, "Etag": {"new"}}
	return &http.Response{StatusCode: c.status, Header: header, Body: io.NopCloser(body)}, nil
}

func (c *canned) client(t *testing.T, o Options) *Client {
	t.Helper()
	o.HTTP = &http.Client{Transport: c}
	client, err := New("http://0", o)
	expect(t, "error", err, nil)
	return client
}

func errorOf[T any](_ T, err error) error { return err }

func TestNewAcceptsOnlyPlainBaseURLs(t *testing.T) {
	for url, valid := range map[string]bool{
		"http://a": true, "https://a/prefix": true,
		"ftp://a": false, "http://": false, "http://a:port": false, "http://me@a": false, "http://a?b": false,
	} {
		expect(t, url, errorOf(New(url, Options{})) == nil, valid)
	}
	expect(t, "two credentials", errorOf(New("http://a", Options{Token: "t", Name: "n"})) == nil, false)
}

func TestWhatTheClientSends(t *testing.T) {
	ctx := t.Context()
	version := func(c *Client) error { return errorOf(c.Version(ctx)) }
	for _, x := range []struct {
		options Options
		call    func(*Client) error
		want    string
	}{
		{call: version, want: "GET /api/v1/version"},
		{options: Options{Language: "zh"}, call: version, want: "GET /api/v1/version Accept-Language=zh"},
		{options: Options{Token: "t"}, call: version, want: "GET /api/v1/version Authorization=Bearer t"},
		{options: Options{Name: "n"}, call: version, want: "GET /api/v1/version Authorization=Basic bjo="},
		{call: func(c *Client) error { return errorOf(c.Health(ctx, Livez)) }, want: "GET /livez?format=json&verbose=true"},
		{call: func(c *Client) error { return errorOf(c.KVNamespaces(ctx, Read{State: new(State)})) }, want: "GET /api/v1/kv"},
		{call: func(c *Client) error { return errorOf(c.Topics(ctx, TopicsOptions{Unit: new(false)})) }, want: "GET /api/v1/topics?unit=false"},
		{call: func(c *Client) error { return errorOf(c.Heartbeat(ctx, "b", 0, nil)) }, want: "POST /api/v1/brokers/b/members/0/heartbeat"},
		{
			call: func(c *Client) error { return errorOf(c.PutKV(ctx, "N", "k", "v", KVWrite{Create: true})) },
			want: `PUT /api/v1/kv/N/k Content-Type=application/json If-None-Match=* {"value":"v"}`,
		},
		{
			call: func(c *Client) error { return c.DeleteKV(ctx, "N", "k", Write{State: &State{ETag: "old"}}) },
			want: "DELETE /api/v1/kv/N/k If-Match=old",
		},
		{call: func(c *Client) error { return c.OnAllServers().DeleteKV(ctx, "N", "k", Write{}) }, want: "DELETE /api/v1/kv/N/k?fanout=peers"},
	} {
		server := &canned{status: http.StatusOK, body: "{}"}
		expect(t, "error", x.call(server.client(t, x.options)), nil)
		expect(t, "request", server.sent, x.want)
	}
}

func TestInvalidRequestIsNotSent(t *testing.T) {
	server := &canned{status: http.StatusOK}
	c := server.client(t, Options{})
	for _, segment := range []string{"", ".", ".."} {
		err := errorOf(Get[any](t.Context(), c, nil, "topics", segment))
		expect(t, fmt.Sprintf("%q is invalid for good", segment), errors.Is(err, errInvalidSegment) && !isTemporary(err), true)
	}
	expect(t, "a body that is no JSON", errorOf(Send[any](t.Context(), c, http.MethodPut, nil, math.NaN(), "x")) == nil, false)
	expect(t, "an invalid method", errorOf(Send[any](t.Context(), c, "a b", nil, nil, "x")) == nil, false)
	expect(t, "request", server.sent, "")
}

func TestDryRunKeepsTheState(t *testing.T) {
	c := (&canned{status: http.StatusNoContent}).client(t, Options{})
	for effect, want := range map[Effect]string{Apply: "new", DryRun: "old"} {
		state := &State{ETag: "old"}
		expect(t, "error", c.DeleteKV(t.Context(), "N", "k", Write{State: state, Effect: effect}), nil)
		expect(t, "entity tag", state.ETag, want)
	}
}

func TestWhichResponsesAreErrors(t *testing.T) {
	const json = "application/json"
	ctx := t.Context()
	untyped := func(c *Client) error { return errorOf(Get[any](ctx, c, nil, "version")) }
	typed := func(c *Client) error { return errorOf(c.Version(ctx)) }
	route := func(c *Client) error { return errorOf(Get[TopicRoute](ctx, c, nil, "topics", "T", "route")) }
	probe := func(c *Client) error { return errorOf(c.Health(ctx, Readyz)) }
	for name, x := range map[string]struct {
		server  canned
		maxBody int64
		call    func(*Client) error
		fails   bool
	}{
		"no body":               {server: canned{status: 204}, call: untyped},
		"no JSON":               {server: canned{status: 200, body: "<"}, call: untyped, fails: true},
		"a refusal":             {server: canned{status: 404, body: "{}"}, call: untyped, fails: true},
		"some steps failed":     {server: canned{status: 207, body: "{}"}, call: untyped, fails: true},
		"too long":              {server: canned{status: 200, body: "{ }"}, maxBody: 2, call: untyped, fails: true},
		"too long, typed":       {server: canned{status: 200, body: "{ }"}, maxBody: 2, call: typed, fails: true},
		"the largest limit":     {server: canned{status: 200, body: "{}"}, maxBody: math.MaxInt64, call: typed},
		"a gateway's JSON":      {server: canned{status: 200, body: `{"msg":"down"}`}, call: typed, fails: true},
		"a new field":           {server: canned{status: 200, body: `{"version":"9","new":1}`}, call: typed},
		"no route":              {server: canned{status: 200, body: "{}"}, call: route, fails: true},
		"no limit":              {server: canned{status: 200, body: "{}"}, call: untyped},
		"a broken connection":   {server: canned{status: 200, body: "{}", breaks: true}, call: typed, fails: true},
		"a failing probe":       {server: canned{status: 503, mediaType: json, body: "{}"}, call: probe},
		"503 to another read":   {server: canned{status: 503, mediaType: json, body: "{}"}, call: typed, fails: true},
		"a proxy's 503":         {server: canned{status: 503, body: "{}"}, call: probe, fails: true},
		"a probe that gets 500": {server: canned{status: 500, mediaType: json, body: "{}"}, call: probe, fails: true},
	} {
		expect(t, name, x.call(x.server.client(t, Options{MaxBody: x.maxBody})) != nil, x.fails)
	}
	expect(t, "a partial change is repeated", isTemporary(ErrPartial), false)
}

func TestProblemOfAResponse(t *testing.T) {
	const problem, own = "application/problem+json", `{"code":"own"}`
	for name, x := range map[string]struct {
		server     canned
		code       string
		temporary  bool
		retryAfter time.Duration
	}{
		"a refusal":         {server: canned{status: 400, mediaType: problem, body: own, retryAfter: "-1"}, code: "own"},
		"a timeout":         {server: canned{status: 408, mediaType: problem, body: own, retryAfter: "99999999999999999999"}, code: "own", temporary: true},
		"too many requests": {server: canned{status: 429, mediaType: problem, body: own, retryAfter: "2"}, code: "own", temporary: true, retryAfter: 2 * time.Second},
		"another type":      {server: canned{status: 400, body: own}, code: CodeForeignAnswer, temporary: true},
		"no code":           {server: canned{status: 400, mediaType: problem, body: "{}"}, code: CodeForeignAnswer, temporary: true},
		"other fields":      {server: canned{status: 400, mediaType: problem, body: `{"code":"own","title":1}`}, code: CodeForeignAnswer, temporary: true},
	} {
		p, ok := errors.AsType[*Problem](errorOf(x.server.client(t, Options{}).Version(t.Context())))
		expect(t, name+" is a problem", ok, true)
		expect(t, name, fmt.Sprint(p.Code, isTemporary(p), p.RetryAfter), fmt.Sprint(x.code, x.temporary, x.retryAfter))
	}
}

func TestFailuresOnPeers(t *testing.T) {
	const body = `{"results":[{"peer":"ok","status":200},{"peer":"bare","status":502},
		{"peer":"down","status":502,"problem":{"code":"peer-unreachable","detail":"refused"}},
		{"peer":"topic","status":404,"problem":{"code":"topic-not-found","detail":"none"}},
		{"peer":"key","status":404,"problem":{"code":"kv-not-found","detail":"none"}}]}`
	const failures = "api: the change failed on bare: 502; down: refused"
	ctx := t.Context()
	put := func(c *Client) string { return fmt.Sprint(errorOf(c.PutKV(ctx, "N", "k", "v", KVWrite{}))) }
	remove := func(c *Client) string { return fmt.Sprint(c.DeleteKV(ctx, "N", "k", Write{})) }
	server := &canned{status: http.StatusOK, body: body}
	c := server.client(t, Options{})
	expect(t, "a change on all servers", put(c.OnAllServers()), failures)
	expect(t, "a deletion on all servers", remove(c.OnAllServers()), failures)
	expect(t, "a change on peers too", put(c.OnPeersToo()), "<nil>")
	expect(t, "a deletion on peers too", remove(c.OnPeersToo()), failures+"; topic: none; key: none")
	expect(t, "a change on one server", put(c), "<nil>")
	expect(t, "it has parameters", strings.Contains(server.sent, "?"), false)

	server.body = "{}"
	expect(t, "without failures", put(c.OnAllServers())+remove(c.OnPeersToo()), "<nil><nil>")
	server.status = http.StatusForbidden
	expect(t, "a refusal is lost", put(c.OnAllServers()) == "<nil>", false)
}

// watchUntil returns the events of a watch, and "error" for each error. It stops after the event last.
func watchUntil(ctx context.Context, c *Client, w *Watch, last string) string {
	var events []string
	for item, err := range c.Watch(ctx, w) {
		if err != nil {
			item.Event = "error"
		}
		if events = append(events, item.Event); slices.Contains(events, last) {
			break
		}
	}
	return strings.Join(events, " ")
}

func TestPositionOfAWatch(t *testing.T) {
	for name, x := range map[string]struct {
		watch                     Watch
		stream, last, want, since string
	}{
		"from now":         {stream: "hello change", last: "hello", want: "hello", since: "hello.1"},
		"resumed":          {watch: Watch{Since: "old"}, stream: "hello", want: "hello error", since: "old"},
		"after a reset":    {stream: "hello reset change", last: "reset", want: "hello reset", since: "reset.1"},
		"no snapshot owed": {watch: Watch{Since: "old", inSnapshot: true}, stream: "hello", want: "hello error", since: "old"},
		"stopped before a snapshot is sent again": {watch: Watch{Snapshot: true, inSnapshot: true}, stream: "hello", last: "hello", want: "hello"},
	} {
		server := &canned{status: http.StatusOK, body: itemLines(x.stream)}
		expect(t, name, watchUntil(t.Context(), server.client(t, Options{}), &x.watch, x.last), x.want)
		expect(t, name+": position", x.watch.Since, x.since)
		expect(t, name+": asks for a snapshot", strings.Contains(server.sent, "snapshot"), x.watch.Snapshot)
	}
}

func TestWatchThatCannotBegin(t *testing.T) {
	server := &canned{status: http.StatusForbidden, body: itemLines("hello")}
	expect(t, "refused", watchUntil(t.Context(), server.client(t, Options{}), new(Watch), ""), "error")
	c := newFakeCluster(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	expect(t, "not connected", watchUntil(ctx, c.clients[0], new(Watch), ""), "error")
}

func TestResultThatArrivesWithTheTimeoutCounts(t *testing.T) {
	cancelled := make(chan struct{})
	_, err := within(0, func() { close(cancelled) }, func() { t.Error("the connection is abandoned") }, func() (int, error) {
		<-cancelled
		return 1, nil
	})
	expect(t, "error", err, nil)
}

func TestGatewayPageIsNoSuccess(t *testing.T) {
	const page = "<html>Blocked</html>"
	for name, x := range map[string]struct {
		mediaType, body string
		isForeign       bool
	}{
		"a page":                {mediaType: "text/html", body: page, isForeign: true},
		"a page without a type": {body: "\ufeff\r\n" + page, isForeign: true},
		"mislabelled JSON":      {mediaType: "text/html", body: `{"value":"<html>"}`},
		"a value as text":       {mediaType: "text/plain; charset=utf-8", body: page},
	} {
		c := (&canned{status: http.StatusOK, mediaType: x.mediaType, body: x.body}).client(t, Options{})
		for _, err := range []error{
			c.DeleteKV(t.Context(), "N", "k", Write{}),
			errorOf(c.Raw(t.Context(), http.MethodGet, "text/plain", nil, nil, "kv", "N", "k")),
		} {
			expect(t, name+" fails", err != nil, x.isForeign)
			expect(t, name+" is foreign", hasCode(err, CodeForeignAnswer), x.isForeign)
		}
	}
}
