package nsclient_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// clientOfSleeper returns a client of a server that refuses each lookup with the topic as the remark, after as many
// seconds as the topic has bytes. It sends each response several times if copies says so.
func clientOfSleeper(t *testing.T, copies int) *nsclient.Client {
	t.Helper()
	client, server := net.Pipe()
	var wg sync.WaitGroup
	respond := func(req *wire.Command) {
		resp := wire.Response(wire.TopicNotExist, req.Opaque)
		resp.Remark = req.Ext.Text(wire.FieldTopic).Value
		time.Sleep(time.Duration(len(resp.Remark)) * time.Second)
		out, _ := resp.AppendTo(nil, wire.JSONHeader)
		server.Write(slices.Repeat(out, copies))
	}
	wg.Go(func() { serveConcurrently(server, respond) })
	connect := func(context.Context, string, string) (net.Conn, error) { return client, nil }
	c, err := nsclient.Dial(t.Context(), "peer:9876", nsclient.Options{Dial: connect})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close()
		wg.Wait()
	})
	return c
}

func TestRoutes(t *testing.T) {
	for name, c := range map[string]struct {
		topics, want []string // "" stands for no response
		copies       int
		took         time.Duration
	}{
		"any order": {
			topics: []string{"aaa", "b", "cc"}, want: []string{"aaa", "b", "cc"}, copies: 1, took: 3 * time.Second,
		},
		"slow but steady": {
			topics: []string{"aaaa", "bbbbbbbb"}, want: []string{"aaaa", "bbbbbbbb"}, copies: 1, took: 8 * time.Second,
		},
		"one is late": {
			topics: []string{"aaaaaaaa", "b"}, want: []string{"", "b"}, copies: 1, took: time.Second + nsclient.DefaultTimeout,
		},
		"repeated response": {topics: []string{"a", "bb"}, want: []string{"a", ""}, copies: 2, took: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client, began := clientOfSleeper(t, c.copies), time.Now()
				var got []string
				for _, lookup := range client.Routes(t.Context(), c.topics...) {
					if refusal, ok := errors.AsType[*nsclient.Error](lookup.Err); ok {
						got = append(got, refusal.Remark)
					} else if nsclient.Unanswered(lookup.Err) {
						got = append(got, "")
					}
				}
				if took := time.Since(began); !slices.Equal(got, c.want) || took != c.took {
					t.Errorf("got %q after %s, want %q after %s", got, took, c.want, c.took)
				}
				_, err := client.Route(t.Context(), "x")
				if wantClosed := slices.Contains(c.want, ""); nsclient.Refused(err) == wantClosed {
					t.Errorf("the next request returns %v; want a closed connection: %t", err, wantClosed)
				}
			})
		})
	}
}

func TestBatchesFollowTheServersSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var batcher nsclient.Batcher
		left := make([]string, 153)
		expect := func(eachTakes time.Duration, sizes ...int) {
			t.Helper()
			for _, want := range sizes {
				time.Sleep(eachTakes)
				var batch []string
				if batch, left = batcher.Next(left); len(batch) != want {
					t.Fatalf("got a batch of %d, want %d of %d", len(batch), want, sizes)
				}
			}
		}
		expect(300*time.Millisecond, 1, 2, 4, 8, 16, 32, 40)
		expect(2*time.Second, 20, 10, 5, 2, 1, 1)
		expect(0, 2, 4)
		batcher.Reset()
		expect(0, 1, 2, 2, 0)
	})
}
