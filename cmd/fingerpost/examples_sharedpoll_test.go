package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
)

// sharedPollPrograms follow the topics A and B, and print each result.
var sharedPollPrograms = map[string][]string{
	"go": nil, // followInGo
	"poll.py": {"-c", `
import os, time
from fingerpost import Nodes
def show(topic, route, error):
    print(topic, error.code if error else route["queueDatas"][0]["writeQueueNums"], flush=True)
Nodes(os.environ["NAMESERVERS"].split()).follow(["A", "B"], notify=show)
time.sleep(300)`},
	"poll.mjs": {"--input-type=module", "-e", `
import { Nodes } from '../../api/node/index.js';
const notify = (topic, route, error) => console.log(topic, error?.code ?? String(route.queueDatas[0].writeQueueNums));
new Nodes(process.env.NAMESERVERS.split(' ')).follow(['A', 'B'], { notify, signal: AbortSignal.timeout(300_000) });`},
}

func followInGo(t *testing.T, urls []string, out io.Writer) {
	t.Helper()
	nodes, err := api.NewNodes(urls, api.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nodes.CloseIdleConnections)
	nodes.Follow(t.Context(), api.Follow{Topics: []string{"A", "B"}, Notify: func(topic string, route *api.TopicRoute, err error) {
		switch problem, isProblem := errors.AsType[*api.Problem](err); {
		case isProblem:
			fmt.Fprintln(out, topic, problem.Code)
		case err != nil:
			fmt.Fprintln(out, topic, err)
		default:
			fmt.Fprintln(out, topic, route.QueueDatas[0].WriteQueueNums)
		}
	}})
}

func startSharedPoll(t *testing.T, program string, responding http.HandlerFunc, silent ...http.HandlerFunc) *transcript {
	t.Helper()
	var urls []string
	for _, node := range append([]http.HandlerFunc{responding}, silent...) {
		server := httptest.NewServer(node)
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	out := &transcript{Output: nstest.NewOutput()}
	if program == "go" {
		followInGo(t, urls, out.Output)
		return out
	}
	c := exec.CommandContext(t.Context(), requireInterpreter(t, program), sharedPollPrograms[program]...)
	c.Env = append(scriptEnv(t, urls[1:]...), "NAMESERVERS="+strings.Join(urls, " "))
	c.Stdout = out.Output
	startUntilCleanup(t, c)
	return out
}

func writeRoutePage(w http.ResponseWriter, topic string, version int32, next string) {
	w.Header().Set("ETag", fmt.Sprintf(`"%s%d"`, topic, version))
	fmt.Fprintf(w, `{"items":[{"topic":%q,"route":{"queueDatas":[{"writeQueueNums":%d}]}}],"notFound":[],"next":%q}`, topic, version, next)
}

func TestSharedPollReadsPastAnUnchangedPage(t *testing.T) {
	t.Parallel()
	runTogether(t, sharedPollPrograms, func(t *testing.T, program string) {
		var version atomic.Int32
		out := startSharedPoll(t, program, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Query().Get("after") == "A":
				writeRoutePage(w, "B", version.Add(1), "")
			case r.Header.Get("If-None-Match") == `"A1"`:
				w.WriteHeader(http.StatusNotModified)
			default:
				writeRoutePage(w, "A", 1, "A")
			}
		})
		out.expect(t, `A 1\s+B 1\s+B 2\s`)
	})
}

func TestSharedPollTellsARestartFromADeletion(t *testing.T) {
	t.Parallel()
	// B is missing twice after the restart, until its broker registers. Then it is deleted.
	responses := []struct {
		epoch string
		hasB  bool
	}{{epoch: "old", hasB: true}, {epoch: "new"}, {epoch: "new"}, {epoch: "new", hasB: true}, {epoch: "new"}}
	runTogether(t, sharedPollPrograms, func(t *testing.T, program string) {
		var requests atomic.Int32
		out := startSharedPoll(t, program, func(w http.ResponseWriter, _ *http.Request) {
			const item = `{"topic":%q,"route":{"queueDatas":[{"writeQueueNums":%d}]}}`
			n := min(int(requests.Add(1)), len(responses))
			w.Header().Set("Namesrv-Epoch", responses[n-1].epoch)
			w.Header().Set("ETag", fmt.Sprintf(`"%d"`, n))
			if responses[n-1].hasB {
				fmt.Fprintf(w, `{"items":[`+item+`,`+item+`],"notFound":[]}`, "A", 1, "B", n)
			} else {
				fmt.Fprintf(w, `{"items":[`+item+`],"notFound":["B"]}`, "A", 1)
			}
		})
		out.expect(t, `B 1\s+B 4\s+B topic-not-found\s`)
	})
}

func TestSharedPollGetsWhatANodeThatIsBehindHas(t *testing.T) {
	t.Parallel()
	runTogether(t, sharedPollPrograms, func(t *testing.T, program string) {
		out := startSharedPoll(t, program, func(w http.ResponseWriter, r *http.Request) {
			if slices.Contains(r.URL.Query()["topic"], "A") {
				respondWithProblem(http.StatusServiceUnavailable, "name-server-not-ready")(w, r)
				return
			}
			writeRoutePage(w, "B", 1, "")
		})
		out.expect(t, `A name-server-not-ready\s+B 1\s`)
	})
}

func TestSharedPollStopsSearchingAFrozenNode(t *testing.T) {
	testenv.Long(t, "waits for a timeout")
	t.Parallel()
	runTogether(t, sharedPollPrograms, func(t *testing.T, program string) {
		var version, searches atomic.Int32
		changing := func(w http.ResponseWriter, _ *http.Request) { writeRoutePage(w, "A", version.Add(1), "") }
		frozen := func(_ http.ResponseWriter, r *http.Request) {
			searches.Add(1)
			<-r.Context().Done()
		}
		began := time.Now()
		out := startSharedPoll(t, program, changing, frozen)
		waitFor(t, func() bool { return searches.Load() > 0 })
		out.expect(t, `(?s)B topic-not-found(.*A \d+\s){3}`)
		if got, limit := int(searches.Load()), maxSearchesSince(began); got > limit {
			t.Errorf("the frozen node got %d requests, want at most %d", got, limit)
		}
	})
}
