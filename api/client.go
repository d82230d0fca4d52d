package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Options configure a [Client]. The zero value sends no credential.
type Options struct {
	// Token is sent as a bearer token, without surrounding white space. See also [Options.WithTokenFunc].
	Token string
	// Name and Password are sent with basic authentication, instead of a token.
	Name, Password string
	// HTTP sends the requests; nil uses a client that follows no redirects and has no timeout
	// except the context's. A client with a Timeout also limits long polls and watches. In a
	// transport of your own, set [http.HTTP2Config.SendPingTimeout]: otherwise only KeepAlive, Watch
	// and [Nodes] notice an HTTP/2 connection that was dropped silently. From Go 1.28 on, the requests
	// of that client then open one connection each, until TCP gives up on the dropped one after minutes.
	// So leave MaxConnsPerHost unset, or well above the number of watches and long polls.
	//
	// If HTTP is nil and the program has wrapped [http.DefaultTransport] before it calls [New], the
	// requests go through that wrapper, which counts as a transport of your own.
	HTTP *http.Client
	// Language is the language of problems: "en" or "zh-CN"; "" leaves it to the server.
	Language string
	// Agent is the User-Agent, which the server shows as the language of a registered broker.
	// The default is "fingerpost-go".
	Agent string
	// MaxBody is the maximum size in bytes of a response or a watch item. If it is 0, the typed
	// methods use [DefaultMaxBody], and [Get], [Send] and [Client.Raw] have no limit.
	MaxBody int64

	tokenFunc *func(context.Context) (string, error) // a pointer, so that Options stays comparable
}

// DefaultMaxBody is the default of [Options.MaxBody].
const DefaultMaxBody = 64 << 20

// Client is a client of one server; [Nodes] is one of several. It may be used concurrently. Of its
// methods, only [Client.KeepAlive] repeats a request that has failed. [Get] and [Send] access resources
// that have no method.
//
// If the server refuses a request, the error is a *[Problem]. Any other error, except [ErrUnchanged]
// and [ErrPartial], means that there was no usable response, so a change may or may not have been
// made. Every change can be repeated.
type Client struct {
	base   string // without a slash at the end
	opts   Options
	http   *http.Client
	fanout fanoutMode

	timeout time.Duration // how long the server may be silent; 0 is forever
	// cancelProbe is set while the shared connection may be dead; see [Client.bypassConnection].
	cancelProbe *atomic.Pointer[context.CancelFunc]
}

// New returns a client of the server at a URL such as "http://127.0.0.1:8876". It sends no
// request.
func New(baseURL string, o Options) (*Client, error) {
	u, err := url.Parse(baseURL)
	if err != nil ||
		(u.Scheme != "http" && u.Scheme != "https") ||
		u.Host == "" ||
		u.User != nil ||
		u.RawQuery+u.Fragment != "" {
		return nil, errors.New("api: the base URL must be such as http://127.0.0.1:8876, without a credential or a query")
	}
	if o.Token != "" && o.Name != "" {
		return nil, errors.New("api: set either Token or Name, not both")
	}
	if o.tokenFunc != nil && (*o.tokenFunc == nil || o.Token+o.Name != "") {
		return nil, errors.New("api: WithTokenFunc needs a function, and excludes Token and Name")
	}

	o.Token = strings.TrimSpace(o.Token)
	if strings.ContainsFunc(o.Token+o.Agent+o.Language, isInvalidInHeader) {
		return nil, errors.New("api: Token, Agent and Language must have no control characters")
	}

	c := &Client{
		base:        strings.TrimSuffix(u.String(), "/"),
		opts:        o,
		http:        o.HTTP,
		cancelProbe: new(atomic.Pointer[context.CancelFunc]),
	}
	if c.http == nil {
		c.http = &http.Client{
			Transport:     defaultTransport(),
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
	}
	return c, nil
}

func isInvalidInHeader(r rune) bool { return (r < ' ' && r != '\t') || r == '\x7f' }

// defaultTransport returns a copy of [http.DefaultTransport] that sends pings. If the program has wrapped that
// transport to trace, restrict or mock all its requests, it returns the wrapper, which cannot be copied.
func defaultTransport() http.RoundTripper {
	standard, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return http.DefaultTransport
	}
	transport := standard.Clone()
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout}
	return transport
}

// CloseIdleConnections closes unused connections. From Go 1.28 on, the client also stops avoiding a
// connection that has timed out.
func (c *Client) CloseIdleConnections() {
	if cancel := c.cancelProbe.Load(); cancel != nil {
		(*cancel)() // the probe would keep its connection in use
	}
	c.http.CloseIdleConnections()
}

// Get reads a resource below /api/v1, whose path is given in unescaped parts:
//
//	route, err := api.Get[api.TopicRoute](ctx, c, nil, "topics", "OrderCreated", "route")
//
// The documentation of the API lists the type and the parameters of each resource.
func Get[T any](ctx context.Context, c *Client, query url.Values, path ...string) (*T, error) {
	return Send[T](ctx, c, http.MethodGet, query, nil, path...)
}

// Send sends a request and decodes the response. A nil body sends none. T is any for an operation
// without a response body.
func Send[T any](ctx context.Context, c *Client, method string, query url.Values, body any, path ...string) (*T, error) {
	text, err := c.Raw(ctx, method, "application/json", query, body, path...)
	if err != nil {
		return nil, err
	}

	out := new(T)
	if len(text) > 0 {
		err = json.Unmarshal(text, out)
	}
	if err == nil && isBlankRoute(out) {
		err = foreignBody(text)
	}
	if err != nil {
		return nil, fmt.Errorf("api: the response to %s %s: %w", method, strings.Join(path, "/"), err)
	}
	return out, nil
}

// Raw is like [Send] but returns the body of the response. accept is the requested type, such as
// "text/plain" for a table.
func (c *Client) Raw(ctx context.Context, method, accept string, query url.Values, body any, path ...string) ([]byte, error) {
	resp, err := c.send(ctx, request{method: method, path: path, query: query, body: body, accept: accept})
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	if resp.StatusCode/100 != 2 {
		return nil, c.refusal(resp)
	}

	text, err := readSuccess(resp, c.opts.MaxBody)
	if err != nil {
		return nil, fmt.Errorf("api: %s %s: %w", method, strings.Join(path, "/"), err)
	}
	if resp.StatusCode == http.StatusMultiStatus {
		return text, ErrPartial
	}
	return text, nil
}

// ErrPartial is the error of Raw for a response that says which steps of a change failed.
var ErrPartial = errors.New("api: some steps failed")

// CodeForeignAnswer is the code of the [Problem] for a response that does not come from the API
// but from another program or a proxy.
const CodeForeignAnswer = "foreign-answer"

// isTemporary reports whether an error may go away if the request is sent later or to another node.
func isTemporary(err error) bool {
	if errors.Is(err, errTokenMayChange) {
		return true
	}
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Code == CodeForeignAnswer ||
			p.Status == http.StatusRequestTimeout ||
			p.Status == http.StatusTooManyRequests ||
			p.Status >= http.StatusInternalServerError
	}
	return err != nil &&
		!errors.Is(err, ErrUnchanged) &&
		!errors.Is(err, ErrPartial) &&
		!errors.Is(err, errInvalidSegment)
}

// hasCode reports whether an error is a problem with this code.
func hasCode(err error, code string) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.Code == code
}

// maxProblem bounds how much of an error's body is read.
const maxProblem = 1 << 20

// maxRetryAfterSeconds bounds the delay that a server can ask for.
const maxRetryAfterSeconds = 24 * 60 * 60

// responseError returns the error for a response with a failure status.
func responseError(resp *http.Response) error {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxProblem)) // a truncated body is sufficient

	p := new(Problem)
	typed := strings.HasPrefix(resp.Header.Get("Content-Type"), "application/problem+json")
	if !typed || json.Unmarshal(body, p) != nil || p.Code == "" {
		p = &Problem{
			Type:   "about:blank",
			Title:  http.StatusText(resp.StatusCode),
			Code:   CodeForeignAnswer,
			Detail: strings.TrimSuffix(strings.TrimSpace(fmt.Sprintf("answered %s: %.200s", resp.Status, body)), ":"),
		}
		if target, err := resp.Location(); err == nil && resp.StatusCode/100 == 3 {
			target.User, target.RawQuery, target.Fragment = nil, "", "" // they may hold secrets
			p.Detail = fmt.Sprintf("answered %s with a redirect to %.200s", resp.Status, target)
		}
	}

	p.Status = resp.StatusCode
	if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && seconds > 0 {
		p.RetryAfter = time.Duration(min(seconds, maxRetryAfterSeconds)) * time.Second
	}
	return p
}
