package handlers

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// secretTopic is the topic of fakeConsole, and a part of all other names that must not be shown.
const secretTopic = "Orders"

// withSecretTopics returns a server without topic lists on which topics have been created, ordered,
// deleted, lost with their broker, and found missing on a peer.
func withSecretTopics(t *testing.T) *env {
	t.Helper()
	rules := registry.DefaultRules()
	rules.EnableTopicList, rules.OrderMessageEnable = false, true
	other := new(peer)
	e := newEnv(t, func(d *Deps) { d.Registry = registry.New(registry.Options{Rules: &rules}) }, withPeer(t, other), withConsole)
	for _, server := range []*env{e, {t: t, reg: other.reg}} {
		server.broker("broker-a", 0, "127.0.0.1:1", "Known")
	}
	e.broker("broker-a", 0, "127.0.0.1:1", "Known", "Orders", "OrdersDeleted")
	e.admin("DELETE", v1+"/topics/OrdersDeleted", "").wantStatus(t, 200)
	e.admin("PUT", v1+"/kv/ORDER_TOPIC_CONFIG/Orders", `{"value":"broker-a:4"}`).wantStatus(t, 201)
	e.broker("broker-b", 0, "127.0.0.1:2", "OrdersLost")
	e.reg.Unregister("DefaultCluster", "broker-b", "127.0.0.1:2", 0, registry.Cause{})
	e.reg.Report(registry.Change{Peers: []registry.PeerChange{
		{Op: registry.OpDiverged, Peer: "other:9876", Detail: "topic Orders broker-a only-here"},
	}})

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		e.h.deps.Overview.Run(t.Context())
	}()
	t.Cleanup(func() { <-ended })
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		past := e.admin("GET", v1+"/overview?at=1s", "").String()
		if strings.Contains(past, `"past":true`) && strings.Contains(past, "is out of sync:") {
			return e
		}
		if time.Now().After(end) {
			t.Fatalf("the peer's differences were not recorded: %s", past)
		}
	}
}

// everyRead returns URLs of all GET operations, with each value of their parameters that may show topics.
func everyRead(e *env) (urls []string) {
	revisions := []string{}
	for n := range e.reg.Snapshot().Revision {
		revisions = append(revisions, fmt.Sprint(e.reg.Epoch(), ".", n+1))
	}
	values := map[string][]string{
		"topic":      {"Known", "Order"}, // a misspelled name gets suggestions
		"key":        {"Order"},
		"brokerName": {"broker-a", "broker-b"},
		"broker":     {"broker-a"},
		"brokerId":   {"0"},
		"cluster":    {"DefaultCluster"},
		"namespace":  {registry.OrderNamespace},
		"peer":       {"peer:9876"},
		"group":      {"billing"},
		"code":       {"forbidden"},
		"revision":   revisions,
		"since":      revisions[:1],
		"at":         {"1s"},
		"kind":       {"topic", "kv", "peer"},
		"match":      {"Ord*"},
		"limit":      {"1"},
		"state":      {"all"},
		"writable":   {"false"},
		"verbose":    {"true"},
		"snapshot":   {"true"},
	}
	for _, op := range Operations() {
		if op.Method != http.MethodGet {
			continue
		}
		paths := []string{op.Pattern}
		for strings.Contains(paths[0], "{") {
			before, rest, _ := strings.Cut(paths[0], "{")
			name, after, _ := strings.Cut(rest, "}")
			if values[name] == nil {
				e.t.Fatalf("%s needs a value for %s", op.Pattern, name)
			}
			paths = paths[1:]
			for _, value := range values[name] {
				paths = append(paths, before+value+after)
			}
		}
		for _, path := range paths {
			urls = append(urls, path)
			for name := range strings.FieldsSeq(op.Params) {
				for _, value := range values[name] {
					urls = append(urls, path+"?"+name+"="+url.QueryEscape(value))
				}
			}
		}
	}
	return urls
}

// everythingFrom returns the headers and the body of a response. For a stream, it makes a change as a marker, and reads
// until that change arrives.
func (e *env) everythingFrom(path string, header http.Header) string {
	e.t.Helper()
	ctx, cancel := context.WithTimeout(e.t.Context(), time.Minute)
	defer cancel()
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, e.srv.URL+path, nil)
	req.Header = header
	resp, err := client.Do(req)
	if err != nil {
		e.t.Fatal(err)
	}
	defer resp.Body.Close()
	marker := ""
	if strings.HasPrefix(path, v1+"/watch") {
		marker = fmt.Sprint("marker-", e.reg.Snapshot().Revision)
		e.broker("broker-a", 0, "127.0.0.1:1", fmt.Sprint(secretTopic, e.reg.Snapshot().Revision))
		e.reg.PutKV("markers", marker, "", registry.KVCondition{}, registry.Cause{})
	}
	text := fmt.Appendln(nil, resp.Header)
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		text = fmt.Appendln(text, lines.Text())
		if marker != "" && strings.Contains(lines.Text(), marker) {
			break
		}
	}
	if err := lines.Err(); err != nil {
		e.t.Fatalf("%s: %v after %s", path, err, text)
	}
	return string(text)
}

func TestNoReadShowsHiddenTopicNames(t *testing.T) {
	nstest.Slow(t, "waits for the history, and then sends every read")
	t.Parallel()
	e := withSecretTopics(t)
	var shownToAdmin []string
	for _, path := range everyRead(e) {
		if query, isStream := strings.CutPrefix(path, v1+"/watch?"); isStream &&
			!strings.HasPrefix(query, "since=") && query != "snapshot=true" {
			continue // a filter would hide the marker
		}
		for _, header := range []http.Header{{}, {"Accept": {"text/plain"}, "Accept-Language": {"zh"}}} {
			text := e.everythingFrom(path, header)
			if at := strings.Index(text, secretTopic); at >= 0 {
				t.Errorf("%s with %v shows a topic: %q", path, header, text[max(0, at-80):at+len(secretTopic)])
			}
		}
		if strings.Contains(e.everythingFrom(path, http.Header{"Authorization": {"Bearer " + e.token}}), secretTopic) {
			shownToAdmin = append(shownToAdmin, strings.TrimPrefix(path, v1))
		}
	}
	for _, path := range []string{
		"/overview", "/overview?at=1s", "/topics", "/topics/Order", "/events", "/kv/ORDER_TOPIC_CONFIG",
		"/peers/peer:9876/diff", "/groups/billing", "/traffic/topics", "/watch", "/watch?snapshot=true",
	} {
		if !slices.Contains(shownToAdmin, path) {
			t.Errorf("%s shows no topic to an admin either", path)
		}
	}
}
