package nsclient_test

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// serveConcurrently handles each request in a goroutine of its own, until the connection ends.
func serveConcurrently(conn net.Conn, handle func(req *wire.Command)) {
	var handlers sync.WaitGroup
	defer handlers.Wait()
	for {
		var req wire.Command
		frame, err := wire.ReadFrame(conn, 0)
		if err != nil || req.Decode(frame) != nil {
			return
		}
		handlers.Go(func() { handle(&req) })
	}
}

// pipelineTo returns a pipeline to a server that repeats the body of each request, after as many seconds
// as it has bytes. It adds opaqueOffset to the opaque.
func pipelineTo(t *testing.T, opaqueOffset int32) *nsclient.Pipeline {
	t.Helper()
	client, server := net.Pipe()
	var wg sync.WaitGroup
	wg.Go(func() {
		serveConcurrently(server, func(req *wire.Command) {
			time.Sleep(time.Duration(len(req.Body)) * time.Second)
			resp := wire.Response(wire.Success, req.Opaque+opaqueOffset)
			resp.Body = req.Body
			out, _ := resp.AppendTo(nil, wire.JSONHeader)
			_, _ = server.Write(out) // the client may have left
		})
	})
	connect := func(context.Context, string, string) (net.Conn, error) { return client, nil }
	c, err := nsclient.Dial(t.Context(), "peer:9876", nsclient.Options{Dial: connect})
	if err != nil {
		t.Fatal(err)
	}
	p := c.Pipeline()
	t.Cleanup(func() {
		p.Close()
		wg.Wait()
	})
	return p
}

func echo(t *testing.T, p *nsclient.Pipeline, body string) error {
	t.Helper()
	resp, err := p.Call(t.Context(), wire.GetKVConfig, nil, []byte(body))
	if err == nil && string(resp.Body) != body {
		t.Errorf("%q was answered with %q", body, resp.Body)
	}
	return err
}

func TestPipelineMatchesResponsesInAnyOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p, began := pipelineTo(t, 0), time.Now()
		var wg sync.WaitGroup
		for _, body := range []string{"aaa", "bb", "c"} {
			wg.Go(func() {
				if err := echo(t, p, body); err != nil {
					t.Error(err)
				}
			})
			synctest.Wait()
		}
		if wg.Wait(); time.Since(began) != 3*time.Second {
			t.Errorf("the requests took %s", time.Since(began))
		}
	})
}

func TestPipelineOutlastsACallerThatGivesUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := pipelineTo(t, 0)
		if err := echo(t, p, "late!!"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", err)
		}
		if err := echo(t, p, "next"); err != nil { // the late response arrives meanwhile
			t.Error(err)
		}
	})
}

func TestPipelineFailsAllRequestsWhenItEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p, reason := pipelineTo(t, 0), errors.New("enough")
		time.AfterFunc(time.Second, func() { p.Abort(reason) })
		for _, when := range []string{"wait", "then"} {
			if err := echo(t, p, when); !errors.Is(err, reason) {
				t.Errorf("%s: %v", when, err)
			}
		}

		p = pipelineTo(t, 100)
		if err := echo(t, p, "a"); err == nil || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a response to no request: %v", err)
		}
		<-p.Ended()
	})
}
