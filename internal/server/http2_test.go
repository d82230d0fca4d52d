package server

import (
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestLongPollsLeaveRoomOnOneHTTP2Connection(t *testing.T) {
	cert, key, trusting := selfSigned(t, "server")
	n := startGuarded(t, "http.tls.certFile="+cert, "http.tls.keyFile="+key)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	transport := &http.Transport{TLSClientConfig: trusting, ForceAttemptHTTP2: true}
	conn, err := transport.NewClientConn(ctx, "https", n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	expect := func(ctx context.Context, method, path, token string, status int) {
		req, _ := http.NewRequestWithContext(ctx, method, "https://"+n.http+"/api/v1/"+path, nil)
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
			req.Header.Set("Content-Type", "application/json")
			req.Body = io.NopCloser(strings.NewReader(`{"clusterName":"c","brokerAddr":"127.0.0.1:1",
				"topicConfigTable":{"T":{"readQueueNums":1,"writeQueueNums":1}}}`))
		}
		resp, err := conn.RoundTrip(req)
		if err != nil {
			t.Error(err)
			return
		}
		defer resp.Body.Close()
		if resp.StatusCode != status {
			t.Errorf("%s: %s, want %d", path, resp.Status, status)
		}
	}
	expect(ctx, http.MethodGet, "version", "", http.StatusOK) // the client learns the limit

	var polls sync.WaitGroup
	for range 200 {
		sending, sent := context.WithCancel(ctx)
		traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: sent})
		polls.Go(func() { expect(traced, http.MethodGet, "topics/T/route?wait=300s", "", http.StatusOK) })
		<-sending.Done()
	}
	expect(ctx, http.MethodPut, "brokers/b/members/0", n.token, http.StatusCreated)
	polls.Wait()
}
