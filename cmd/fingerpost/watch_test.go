package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"fingerpost/internal/testing/nstest"
)

// startWatch runs `fingerpost watch` until ctx is done, and returns its output and exit status.
func startWatch(ctx context.Context, env []string, args ...string) (*transcript, <-chan int) {
	out, status := &transcript{Output: nstest.NewOutput()}, make(chan int, 1)
	go func() { status <- run(ctx, append([]string{"watch"}, args...), env, out.Output, out.Output) }()
	return out, status
}

func TestWatchCommand(t *testing.T) {
	t.Parallel()
	s := newRestartable(t)
	s.register(t, "127.0.0.1:10911", 4)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	out, status := startWatch(ctx, s.env(), "--snapshot", "--topic", "*orders")
	out.expect(t, `^# watching from \w+\.\d+\n`)
	out.expect(t, `member created demo/0 .*brokerAddr=127\.0\.0\.1:10911`)
	out.expect(t, `topic created %RETRY%orders on demo`)
	s.register(t, "127.0.0.1:10911", 8)
	out.expect(t, `\d\d:\d\d:\d\d  \S+  topic changed %RETRY%orders on demo .*writeQueueNums=4->8  by token:ops over rest \(registerMember\)`)

	s.restart(t)
	out.expect(t, `reconnecting in 1s`)
	out.expect(t, `# changes were missed \(restarted\)`)
	s.register(t, "127.0.0.1:10911", 16)
	out.expect(t, `writeQueueNums=\S*16`)
	interrupt()
	if got := <-status; got != 0 {
		t.Errorf("exit status %d after an interrupt:\n%s", got, out)
	}
}

func TestWatchCommandCountsChangeSets(t *testing.T) {
	t.Parallel()
	s := newRestartable(t)
	out, status := startWatch(t.Context(), s.env(), "--count", "2", "--kind", "topic", "-o", "json")
	out.expect(t, `^{"event":"hello"`)
	for queues := range int32(3) {
		s.register(t, "127.0.0.1:10911", queues+1)
	}
	if got := <-status; got != 0 || strings.Count(out.String(), `{"event":"change"`) != 2 {
		t.Errorf("exit status %d:\n%s", got, out)
	}
}

func TestWatchCommandFailsWithoutAFirstStream(t *testing.T) {
	t.Parallel()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer silent.Close()
	status, _, stderr := runCommand(t, t.TempDir(), nil, "watch", "--server", silent.URL, "--timeout", "50ms")
	if status != 1 || !strings.Contains(stderr, "--timeout") {
		t.Errorf("a server that does not respond: exit status %d: %s", status, stderr)
	}
	closed, _ := startWithToken(t, "ops", "admin")
	status, _, stderr = runCommand(t, t.TempDir(), nil, "watch", "--server", closed.url(t))
	if status != 4 || !strings.Contains(stderr, "--token-file") {
		t.Errorf("without a token: exit status %d: %s", status, stderr)
	}
}

func TestWatchCommandOutlastsAProxyWithoutItsServer(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 2 {
			http.NotFound(w, r)
			return
		}
		fmt.Fprintln(w, `{"event":"change","revision":"a.1"}`)
	}))
	defer proxy.Close()
	status, _, stderr := runCommand(t, t.TempDir(), nil, "watch", "--server", proxy.URL, "--count", "2")
	if status != 0 || !strings.Contains(stderr, "404") {
		t.Errorf("exit status %d: %s", status, stderr)
	}
}
