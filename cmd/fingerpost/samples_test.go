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

	"fingerpost/internal/testing/nstest"
)

// A sample is the JSON that a page shows as the output of a command. internal/repocheck checks that the Chinese
// pages have the same samples.

// documentedAddr is the address of the server in the pages.
const documentedAddr = "127.0.0.1:8876"

// changingFields differ between runs, so only their types are compared.
var changingFields = []string{"revision", "timestamp", "lastUpdateTimestamp", "expiresAt", "registeredAt", "leftMillis", "language"}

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

// TestRESTSamples compares the responses in docs/rest.md with those of a server. Only the websocket's are shortened.
func TestRESTSamples(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "curl")
	k := newDocShell(t)
	broker := startBroker(t, k.remoting, nstest.BrokerConfig{Cluster: "DefaultCluster", Name: "broker-a", Addr: "10.0.0.1:10911"})
	broker.Topic("OrderCreated", 8)
	broker.Topic("Other", 8)
	must(t)(broker.Register())
	if status, out := k.run("fingerpost curlrc ~/.fingerpost.curlrc"); status != 0 {
		t.Fatalf("%s\n%s", out, k.errors)
	}
	checked := 0
	for _, b := range shellBlocks(t, "../../docs/rest.md") {
		samples := samplesOf(t, b)
		if len(samples) == 0 {
			continue
		}
		checked++
		if wscatCommand.MatchString(b.text) {
			checkSocketSamples(t, k, b, samples)
			continue
		}
		_, out := k.run(b.text)
		if got := decodeValues(t, out); !isExcerpt(samples, got) || !isExcerpt(got, samples) {
			t.Errorf("%s: the page differs from the response:\n%s\n%s", b.at, out, k.errors)
		}
	}
	if checked != 5 {
		t.Errorf("found %d samples, want those of lookup, cluster info, websocket, registration and heartbeat", checked)
	}
}

// checkSocketSamples expects the samples in order, and stops writes to broker-a after the snapshot.
func checkSocketSamples(t *testing.T, k *docShell, b shellBlock, samples []any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	conn := dialAsWscat(t, b, strings.TrimPrefix(k.base, "http://"))
	for _, sample := range samples {
		message := nextMessage(ctx, t, conn)
		if !isExcerpt(sample, message) {
			t.Fatalf("%s: the page has %v, but the server sends %v", b.at, sample, message)
		}
		if message["op"] != "snapshot" {
			continue
		}
		const wipe = "curl -f -K ~/.fingerpost.curlrc -X DELETE http://" + documentedAddr + "/api/v1/brokers/broker-a/write-perm"
		if status, out := k.run(wipe); status != 0 {
			t.Fatalf("%s\n%s", out, k.errors)
		}
	}
}
