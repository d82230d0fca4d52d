// Command register keeps a broker registered at every name server until it is told to
// end. See README.md. It uses the standard library only.
package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	refused   atomic.Bool // by a server, for good
	servers   = strings.Fields(env("NAMESERVERS", "http://127.0.0.1:8876"))
	place     = "/api/v1/brokers/" + env("BROKER", "bridge-1") + "/members/0"
	address   = env("ADDRESS", "127.0.0.1:10911")
	mine      = "?brokerAddr=" + address // another program may have registered the name since
	ttl, _    = strconv.Atoi(env("TTL", "60000"))
	maxDelay  = max(1, min(15, ttl/3000)) // seconds; no longer than between heartbeats
	statement = fmt.Sprintf(`{"clusterName":"DefaultCluster","brokerAddr":%q,"heartbeatTimeoutMillis":%s,
		"topicConfigTable":{"Bridged":{"readQueueNums":4,"writeQueueNums":4}}}`, address, env("TTL", "60000"))
	client    = http.Client{Timeout: 10 * time.Second, Transport: transport}
	token     = os.Getenv("TOKEN")
	state     = env("XDG_STATE_HOME", env("HOME", os.Getenv("USERPROFILE"))+"/.local/state")
	tokenFile = env("TOKEN_FILE", state+"/fingerpost/admin-token")
)

// transport speaks only HTTP/1, which gives up a connection after a timeout. A firewall may have dropped it.
var transport = &http.Transport{
	Proxy:        http.ProxyFromEnvironment,
	TLSNextProto: map[string]func(string, *tls.Conn) http.RoundTripper{},
}

func env(name, otherwise string) string {
	if v := os.Getenv(name); v != "" {
		return v
	}
	return otherwise
}

// currentToken reads the file each time, so that the token can be rotated.
func currentToken() (string, error) {
	if token != "" {
		return token, nil
	}
	text, err := os.ReadFile(tokenFile)
	return strings.TrimSpace(string(text)), err
}

// ask sends a request. It returns the status and the body of the answer.
func ask(ctx context.Context, method, url, body string) (int, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}

	bearer, err := currentToken()
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("Authorization", "Bearer "+bearer)
	req.Header.Set("Content-Type", "application/json")

	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	return resp.StatusCode, bytes.TrimSpace(answer), err
}

func keep(ctx context.Context, stop func(), server string) {
	// A registration outlasts a stop for a moment. If it were aborted, it could arrive after the unregistration.
	registering, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	context.AfterFunc(ctx, func() { time.AfterFunc(2*time.Second, abort) })

	known := false
	delay := 1
	for ctx.Err() == nil {
		method := "PUT"
		path := place
		body := statement
		requestCtx := registering
		if known {
			method = "POST"
			path = place + "/heartbeat" + mine
			body = ""
			requestCtx = ctx
		}

		status, answer, err := ask(requestCtx, method, server+path, body)
		var next struct{ NextHeartbeatMillis float64 }
		accepted := status < 300 && json.Unmarshal(answer, &next) == nil && next.NextHeartbeatMillis > 0
		fromNameServer := bytes.Contains(answer, []byte(`"urn:problem:`)) // a proxy can send any status
		temporary := status >= 500 ||
			status == 408 ||
			status == 429 ||
			(status == 401 && token == "")
		wait := time.Duration(delay) * time.Second

		switch {
		case accepted:
			if !known {
				fmt.Println(server, "registered")
			}
			known = true
			delay = 1
			wait = time.Duration(next.NextHeartbeatMillis * (0.9 + rand.Float64()/5) * 1e6)
		case fromNameServer && status == 404 && known: // forgotten, or restarted: register again
			fmt.Println(server, "has lost the registration")
			known = false
			continue
		case fromNameServer && !temporary: // 409: another has the place
			fmt.Println(server, string(answer))
			refused.Store(true)
			if known && status == 409 { // taken over: leave the other servers to the successor too
				stop()
			}
			return
		case ctx.Err() == nil:
			fmt.Printf("%s %v; retrying in %d s\n", server, cmp.Or(err, fmt.Errorf("status %d", status)), delay)
			delay = min(2*delay, maxDelay)
		}

		select {
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}

	if _, _, err := ask(context.WithoutCancel(ctx), "DELETE", server+place+mine, ""); err != nil {
		fmt.Println(server, err)
	}
}

func main() {
	if _, err := currentToken(); err != nil {
		fmt.Fprintf(os.Stderr, "cannot read %s: set TOKEN or TOKEN_FILE\n", tokenFile)
		os.Exit(1)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	var all sync.WaitGroup
	for _, server := range servers {
		server = strings.TrimSuffix(server, "/")
		all.Go(func() { keep(ctx, stop, server) })
	}
	all.Wait()
	if refused.Load() {
		os.Exit(1) //nolint:gocritic // nothing is left for stop to do
	}
}
