package main

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket/wsjson"

	"fingerpost/api"
	"fingerpost/internal/demo"
	"fingerpost/internal/testing/nstest"
)

// TestReadmeDemo runs the commands that the demo prints, and those of the README. The demo gets free ports,
// to keep away from a server on this machine.
func TestReadmeDemo(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "curl", "sed")
	requireUrllib3(t)
	var blocks []shellBlock
	for _, b := range shellBlocks(t, "../../README.md") {
		if b.mark == "run by TestReadmeDemo" {
			blocks = append(blocks, b)
		}
	}
	if len(blocks) != 4 || blocks[0].text != "go run ./cmd/fingerpost demo\n" {
		t.Fatalf("want the demo, curl, wscat and Python, got %q", blocks)
	}

	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	terminal := nstest.NewOutput()
	running.Go(func() {
		if err := demo.Run(t.Context(), demo.Options{Brokers: 3, Output: terminal}); err != nil {
			t.Error(err)
		}
	})
	awaitPrinted(t, terminal, "/ui/#/?signin=", "All brokers are online")

	addr := regexp.MustCompile(`http://(\S+)/ui/`).FindStringSubmatch(terminal.String())[1]
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	// awaitOutput repeats a script, because the demo's failures change the routes for a while.
	awaitOutput := func(script string, isExpected func(output string) bool) {
		t.Helper()
		for last := ""; ; time.Sleep(time.Second) {
			script := `curl() { command curl -fsS "$@"; }` + "\n" + strings.ReplaceAll(script, documentedAddr, addr)
			shell := exec.CommandContext(ctx, "bash", "-ec", script)
			shell.Dir = "../.."
			shell.Env = append(os.Environ(), "PYTHONDONTWRITEBYTECODE=1")
			output, err := shell.CombinedOutput()
			if err != nil {
				t.Fatalf("%s\n%v\n%s\nThe output before that:\n%s", script, err, output, last)
			}
			if last = string(output); isExpected(last) {
				return
			}
		}
	}
	containing := func(text string) func(string) bool {
		return func(output string) bool { return strings.Contains(output, text) }
	}

	route := samplesOf(t, blocks[1])[0]
	awaitOutput(blocks[1].text, func(output string) bool {
		return isExcerpt(route, decodeValues(t, output)[0]) && !strings.Contains(output, `"0":`)
	})
	printed := regexp.MustCompile(`(?m)^  (curl|export) .*\n`).FindAllString(terminal.String(), -1)
	awaitOutput(strings.Join(printed, ""), containing("WRITABLE"))
	const example = "docs/examples/route.py"
	python := strings.Replace(blocks[3].text, example, `-c "$(sed 's|http://[0-9.:]*|http://`+addr+`|' `+example+`)"`, 1)
	awaitOutput(python, containing("'1': 'demo-1b.invalid:10911'"))
	// The demo would take minutes to bring the master back.
	const masterReturns = `curl -X PUT "$FINGERPOST_SERVER/api/v1/brokers/demo-1/members/0" -H "Authorization: Bearer $FINGERPOST_TOKEN" \
		-H 'Content-Type: application/json' \
		-d '{"clusterName": "DemoCluster", "brokerAddr": "demo-1a.invalid:10911", "topicConfigTable": {"DemoPaymentCreated": {"readQueueNums": 4, "writeQueueNums": 4}}}'`
	awaitDemoChange(ctx, t, blocks[2], addr, func() {
		awaitOutput(strings.Join(printed, "")+masterReturns, containing("dataVersion"))
	})
}

// awaitDemoChange waits for the sample of a wscat command. It replays the history, because the failure has already happened.
func awaitDemoChange(ctx context.Context, t *testing.T, b shellBlock, addr string, restartMaster func()) {
	t.Helper()
	conn := dialAsWscat(t, b, addr)
	epoch, _ := nextMessage(ctx, t, conn)["epoch"].(string)
	_, topic, _ := strings.Cut(wscatCommand.FindStringSubmatch(b.text)[1], "?topic=")
	topic, _, _ = strings.Cut(topic, "&")
	if err := wsjson.Write(ctx, conn, api.FeedRequest{Op: api.FeedSubscribe, ID: "s", Topics: []string{topic}, Since: epoch + ".0"}); err != nil {
		t.Fatal(err)
	}
	// The sample is the master's return, which looks like its first registration.
	failure := decodeValues(t, `{"items": [{"changes": [{"op": "expired", "brokerName": "demo-1", "brokerId": 0}]}]}`)[0]
	await := func(expected any) {
		for !isExcerpt(expected, nextMessage(ctx, t, conn)) {
		}
	}
	await(failure)
	restartMaster()
	await(samplesOf(t, b)[0])
}

func awaitPrinted(t *testing.T, output *nstest.Output, texts ...string) {
	t.Helper()
	timeout := time.After(waitLimit)
	for _, text := range texts {
		for !strings.Contains(output.String(), text) {
			select {
			case <-output.More:
			case <-timeout:
				t.Fatalf("%q is missing from:\n%s", text, output)
			}
		}
	}
}

func TestReadmeShowsThePythonExample(t *testing.T) {
	t.Parallel()
	example, err := os.ReadFile("../../docs/examples/route.py")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"README.md", "README.zh-CN.md"} {
		page, err := os.ReadFile("../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), string(example)) {
			t.Errorf("%s differs from docs/examples/route.py", name)
		}
	}
}
