package handlers

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
	"fingerpost/web"
)

// messages returns the next line of a stream, or the next message of a websocket.
type messages func() (string, error)

// until returns everything up to and including the message that contains the text.
func (next messages) until(t *testing.T, text string) string {
	t.Helper()
	var all strings.Builder
	for {
		message, err := next()
		if err != nil {
			t.Fatalf("%v before %q in:\n%s", err, text, &all)
		}
		if all.WriteString(message); strings.Contains(message, text) {
			return all.String()
		}
	}
}

func (e *env) openStream(query string, header http.Header) messages {
	e.t.Helper()
	ctx, cancel := context.WithTimeout(e.t.Context(), time.Minute)
	e.t.Cleanup(cancel)
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, e.srv.URL+v1+"/watch?"+query, nil)
	req.Header = header
	resp, err := client.Do(req)
	if err != nil {
		e.t.Fatal(err)
	}
	e.t.Cleanup(func() { _ = resp.Body.Close() })
	body := bufio.NewReader(resp.Body)
	return func() (string, error) { return body.ReadString('\n') }
}

func (e *env) openSocket(query string, header http.Header) messages {
	e.t.Helper()
	ctx, cancel := context.WithTimeout(e.t.Context(), time.Minute)
	e.t.Cleanup(cancel)
	conn, _, err := websocket.Dial(ctx, e.srv.URL+"/ws?"+query, &websocket.DialOptions{Subprotocols: []string{api.FeedProtocol}, HTTPHeader: header})
	if err != nil {
		e.t.Fatal(err)
	}
	e.t.Cleanup(func() { _ = conn.CloseNow() })
	return func() (string, error) {
		_, message, err := conn.Read(ctx)
		return string(message), err
	}
}

func TestWatchResumesAfterLastEventID(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "First", "Other")
	e.broker("b", 0, "127.0.0.1:2", "Second", "Other")
	epoch := e.reg.Epoch()
	stream := e.openStream("since="+epoch+".0", http.Header{"Last-Event-Id": {epoch + ".1"}})
	got := stream.until(t, "Second")
	hello, change := "retry: 2000\nid: "+epoch+".1\nevent: hello\ndata: {", "}\n\nid: "+epoch+".2\nevent: change\ndata: {"
	if !strings.HasPrefix(got, hello) || !strings.Contains(got, change) || strings.Contains(got, "First") {
		t.Errorf("got:\n%s\nwant %q and then %q, without the topic First", got, hello, change)
	}
	stream.until(t, "\n")
	e.h.Close()
	if rest, err := stream(); err != io.EOF {
		t.Errorf("after Close: %q, %v, want EOF", rest, err)
	}
}

func TestWatchSendsAFilteredSnapshotAfterAReset(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:1", "Orders", "Other")
	stream := e.openStream("since=earlier.7&snapshot&topic=Ord*", http.Header{"Accept": {httpapi.MediaNDJSON}})
	stream.until(t, `"reason":"restarted"`)
	got := stream.until(t, "bookmark")
	if !strings.HasPrefix(got, `{"event":"snapshot"`) || !strings.Contains(got, "Orders") || strings.Contains(got, "Other") {
		t.Errorf("got:\n%s\nwant a snapshot with Orders and without Other", got)
	}
}

func TestWatchRefusals(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.MaxWatchers = 1 })
	for _, query := range []string{"since=7", "since=a%0Ab.7", "quiet=2m", "kind=banana", "snapshot=banana"} {
		e.get(v1+"/watch?"+query).wantProblem(t, 400, "validation-failed")
	}
	e.openStream("", nil).until(t, "hello")
	e.get(v1+"/watch").wantProblem(t, 429, "too-many-watchers")
}

func TestWatchersWithoutACredentialGetNoTopicNames(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		feed := web.NewFeed(web.FeedOptions{
			Registry:     d.Registry,
			Authenticate: func(*http.Request) (string, bool) { return "viewer", true },
		})
		t.Cleanup(feed.Close)
		d.Feed = feed
	})
	opened := e.openStream("", nil)
	opened.until(t, "hello")
	rules := registry.DefaultRules()
	rules.EnableTopicList = false
	toggled := []registry.ConfigChange{{Key: "enableTopicList"}}
	e.reg.SetRules(rules, toggled, registry.Cause{})
	opened.until(t, "reset")
	e.broker("a", 0, "127.0.0.1:1", "Secret1", "Secret2")
	e.admin("PUT", v1+"/kv/ORDER_TOPIC_CONFIG/Secret1", `{"value":"a:4"}`).wantStatus(t, 201)

	stream, socket := e.openStream("snapshot", nil), e.openSocket("", nil)
	admin := e.openSocket("", http.Header{"Authorization": {"Bearer " + e.token}})
	admin.until(t, "Secret1")
	got := stream.until(t, "bookmark") + socket.until(t, `"topicsHidden":true`)

	e.broker("a", 0, "127.0.0.1:1", "Secret1", "Secret2", "Secret3")
	e.admin("DELETE", v1+"/topics/Secret2", "").wantStatus(t, 200)
	e.admin("PUT", v1+"/kv/ORDER_TOPIC_CONFIG/Secret1", `{"value":"a:2"}`).wantStatus(t, 200)
	e.reg.Report(registry.Change{Peers: []registry.PeerChange{{Op: registry.OpDiverged, Peer: "p", After: 1, Detail: "Secret1"}}})
	e.broker("final", 0, "127.0.0.1:2", "Secret4", "Secret5")
	admin.until(t, "Secret4")
	got += opened.until(t, "final") + stream.until(t, "final") + socket.until(t, "final")
	since := "/events?since=" + e.reg.Epoch() + ".0"
	for _, path := range []string{"/events", "/events?format=text", since, "/events/" + e.reg.Epoch() + ".2"} {
		if a := e.get(v1+path).wantStatus(t, 200); strings.Contains(a.String(), "Secret") {
			t.Errorf("%s: %s, want no topic names", path, a)
		}
	}
	if strings.Contains(got, "Secret") {
		t.Errorf("a topic is named in:\n%s", got)
	}

	e.get(v1+"/watch?topic=S*").wantProblem(t, 403, "listing-disabled")
	e.get("/ws?topic=S*").wantProblem(t, 403, "listing-disabled")
	if named := e.get(v1 + "/events?topic=Secret4").String(); !strings.Contains(named, "Secret4") || strings.Contains(named, "Secret5") {
		t.Errorf("a caller who knows one name gets %s, want Secret4 and not Secret5", named)
	}

	e.reg.SetRules(registry.DefaultRules(), toggled, registry.Cause{})
	stream.until(t, "Secret5")
	socket.until(t, `"op":"reset"`)
	e.get(v1+since).wantProblem(t, 410, "revision-compacted")
}

func TestAnEventSourceIsToldWhenToTryAgain(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.MaxWatchers = 1 })
	postponed := func(want string) {
		t.Helper()
		a := e.get(v1+"/watch", "Accept", httpapi.MediaEventStream).wantStatus(t, 200)
		expectEqual(t, "response", a.Header.Get("Content-Type")+"\n"+string(a.body), httpapi.MediaEventStream+"\n"+want)
	}
	e.openStream("", nil).until(t, "hello")
	postponed(": too-many-watchers\nretry: 5000\n")
	e.get(v1+"/watch", "Accept", "*/*").wantProblem(t, 429, "too-many-watchers")
	e.get(v1+"/watch", "Accept", httpapi.MediaNDJSON).wantProblem(t, 429, "too-many-watchers")
	e.get(v1+"/watch?format=ndjson", "Accept", httpapi.MediaEventStream).wantProblem(t, 429, "too-many-watchers")
	e.get(v1+"/watch?kind=banana", "Accept", httpapi.MediaEventStream).wantProblem(t, 400, "validation-failed")
	e.h.Close()
	postponed(": shutting-down\nretry: 2000\n")
}

func TestTheWebsocketChecksItsParameters(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Feed = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUpgradeRequired) })
	})
	withProtocol := []string{"Sec-WebSocket-Protocol", api.FeedProtocol}
	for _, header := range [][]string{nil, withProtocol} {
		for query, code := range map[string]string{
			"advertised=yes":                   "validation-failed",
			"advertised=true&advertised=false": "validation-failed",
			"bookmarks=no":                     "validation-failed",
			"topic=A,B":                        "validation-failed",
			"topic=%RETRY%group":               "malformed-query",
		} {
			e.get("/ws?"+query, header...).wantProblem(t, 400, code)
		}
		for _, query := range []string{"", "advertised", "advertised=1", "advertised=FALSE", "dashboard", "bookmarks=false", "topic=A*&topic=B"} {
			e.get("/ws?"+query, header...).wantStatus(t, http.StatusUpgradeRequired)
		}
	}
	for _, query := range []string{"token=abc", "t=1764400012", "cluster=prod", "x=100%", "top=1", "topics=Orders", "Topic=Orders"} {
		e.get("/ws?"+query).wantStatus(t, http.StatusBadRequest)
		e.get("/ws?"+query, withProtocol...).wantStatus(t, http.StatusUpgradeRequired)
	}
}
