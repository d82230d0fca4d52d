package main

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"
)

// A sample is the JSON that a page shows as the output of a command. internal/repocheck checks that the Chinese
// pages have the same samples.

// documentedAddr is the address of the server in the pages.
const documentedAddr = "127.0.0.1:8876"

// changingFields differ between runs, so only their types are compared.
var changingFields = []string{"revision", "expiresAt", "timestamp"}

// samplesOf returns the JSON values in the code block that follows a block of commands, if that is a JSON block.
func samplesOf(t *testing.T, b shellBlock) (samples []any) {
	t.Helper()
	page, err := os.ReadFile("../../" + b.page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(strings.ReplaceAll(string(page), "\r\n", "\n"), b.text+"```\n")
	_, rest, _ = strings.Cut(rest, "```")
	text, isJSON := strings.CutPrefix(rest, "json\n")
	if !isJSON {
		return nil
	}
	text, _, _ = strings.Cut(text, "```")
	return decodeValues(t, text)
}

func decodeValues(t *testing.T, text string) (values []any) {
	t.Helper()
	for decoder := json.NewDecoder(strings.NewReader(text)); decoder.More(); {
		var value any
		if err := decoder.Decode(&value); err != nil {
			t.Fatalf("%v in:\n%s", err, text)
		}
		values = append(values, value)
	}
	return values
}

// isExcerpt reports whether everything in part is also in whole.
func isExcerpt(part, whole any) bool {
	switch part := part.(type) {
	case map[string]any:
		fields, isObject := whole.(map[string]any)
		differs := func(name string) bool {
			if slices.Contains(changingFields, name) {
				return reflect.TypeOf(part[name]) != reflect.TypeOf(fields[name])
			}
			return !isExcerpt(part[name], fields[name])
		}
		return isObject && !slices.ContainsFunc(slices.Collect(maps.Keys(part)), differs)
	case []any:
		items, isArray := whole.([]any)
		isMissing := func(wanted any) bool {
			return !slices.ContainsFunc(items, func(item any) bool { return isExcerpt(wanted, item) })
		}
		return isArray && !slices.ContainsFunc(part, isMissing)
	default:
		return part == whole
	}
}

var wscatCommand = regexp.MustCompile(`^npx wscat -c '(.+)'\n$`)

// dialAsWscat opens the websocket of a wscat command on the server at addr. Like wscat, it requests no subprotocol.
func dialAsWscat(t *testing.T, b shellBlock, addr string) *websocket.Conn {
	t.Helper()
	m := wscatCommand.FindStringSubmatch(b.text)
	if m == nil {
		t.Fatalf("%s is not a wscat command", b.at)
	}
	conn, _, err := websocket.Dial(t.Context(), strings.Replace(m[1], documentedAddr, addr, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	conn.SetReadLimit(1 << 20)
	t.Cleanup(func() { _ = conn.CloseNow() })
	return conn
}

// nextMessage returns the next message that is not a bookmark.
func nextMessage(ctx context.Context, t *testing.T, conn *websocket.Conn) map[string]any {
	t.Helper()
	for {
		var message map[string]any
		if err := wsjson.Read(ctx, conn, &message); err != nil {
			t.Fatalf("the expected message has not arrived: %v", err)
		}
		if message["op"] != "bookmark" {
			return message
		}
	}
}

const restGuide = "../../docs/rest.md"

// TestRESTGuide runs the commands of the guide as a reader does: unchanged, from top to bottom, and against an empty node.
func TestRESTGuide(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "curl", "sed", "tr")
	k := newDocShell(t)
	mustRun(t, k, "echo fail-with-body >>~/.curlrc")
	checked := 0
	for _, b := range shellBlocks(t, restGuide) {
		switch samples := samplesOf(t, b); {
		case b.mark == "run by TestGoClient": // needs three nodes
			continue
		case wscatCommand.MatchString(b.text):
			checkSocketSamples(t, k, b, samples)
		case strings.HasPrefix(b.text, recipes[0].begins):
			checkCookbook(t, k, b)
		case strings.Contains(b.text, "If-None-Match"):
			if out := mustRun(t, k, b.text); !strings.HasPrefix(out, "HTTP/1.1 304") {
				t.Errorf("%s: want 304 for an unchanged route, got:\n%s", b.at, out)
			}
		case len(samples) > 0:
			if out := mustRun(t, k, b.text); !isExcerpt(samples, decodeValues(t, out)) {
				t.Errorf("%s: the page differs from the response:\n%s", b.at, out)
			}
		default:
			mustRun(t, k, b.text)
			continue
		}
		checked++
	}
	if checked != 7 {
		t.Errorf("checked %d outputs, want registration, heartbeat, lookup, cluster info, long poll, websocket and cookbook", checked)
	}
	if _, out := k.run("curl http://" + documentedAddr + "/api/v1/topics/DemoTopic/route"); !strings.Contains(out, "topic-not-found") {
		t.Errorf("the guide leaves its broker registered:\n%s", out)
	}
}

// mustRun returns the output of a script, and ends the test if any of its commands fails.
func mustRun(t *testing.T, k *docShell, script string) string {
	t.Helper()
	status, out := k.run("bad=0; trap bad=1 ERR\n" + script + "\ntrap - ERR; (exit $bad)")
	if status != 0 {
		t.Fatalf("a command fails:\n%s\n%s\n%s", script, out, k.errors)
	}
	return out
}

// checkSocketSamples expects the samples in order. It plays the guide's operator, who stops writes after the snapshot,
// and then allows them again.
func checkSocketSamples(t *testing.T, k *docShell, b shellBlock, samples []any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	conn := dialAsWscat(t, b, strings.TrimPrefix(k.base, "http://"))
	const writePerm = "curl -K ~/.fingerpost.curlrc http://" + documentedAddr + "/api/v1/brokers/demo/write-perm"
	for _, sample := range samples {
		message := nextMessage(ctx, t, conn)
		if !isExcerpt(sample, message) {
			t.Fatalf("%s: the page has %v, but the server sends %v", b.at, sample, message)
		}
		if message["op"] == "snapshot" {
			mustRun(t, k, writePerm+" -X DELETE")
		}
	}
	mustRun(t, k, writePerm+" -X PUT")
}
