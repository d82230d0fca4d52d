package handlers

import (
	"bytes"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/auth"
	"fingerpost/registry"
)

func TestClustersShowAChangeWithoutWaiting(t *testing.T) {
	credentials := newAuthenticator(auth.Options{AnonymousRole: auth.Viewer})
	synctest.Test(t, func(t *testing.T) {
		e, began := newDirectEnv(t, credentials), time.Now()
		e.broker("a", 1, "127.0.0.1:2", "T")
		for _, path := range []string{"/clusters", "/clusters/DefaultCluster"} {
			lacksMaster := func() bool { return bytes.Contains(e.direct("GET", v1+path, nil).body, []byte("no-master")) }
			e.broker("a", 0, "127.0.0.1:1", "T")
			before := lacksMaster()
			must(e.reg.Remove("a", 0, registry.Claim{Force: true}, registry.Cause{}))(t)
			if after := lacksMaster(); before || !after || time.Since(began) > 0 {
				t.Errorf("%s: no-master is %t, then %t, after %s", path, before, after, time.Since(began))
			}
		}
	})
}

func TestClusterPollsNoticeALateHeartbeat(t *testing.T) {
	credentials := newAuthenticator(auth.Options{AnonymousRole: auth.Viewer})
	synctest.Test(t, func(t *testing.T) {
		e, began := newDirectEnv(t, credentials), time.Now()
		e.broker("a", 0, "127.0.0.1:1", "T")
		etag := e.direct("GET", v1+"/clusters", nil).Header.Get("Etag")
		const polls = 50
		responses := make(chan *testResponse, polls)
		for range polls {
			go func() {
				responses <- e.direct("GET", v1+"/clusters?wait=300s", nil, func(r *http.Request) { r.Header.Set("If-None-Match", etag) })
			}()
		}
		synctest.Wait()
		e.declare("T", "a", 4) // wakes the polls, and changes nothing for them
		for range polls {
			if resp := <-responses; !bytes.Contains(resp.body, []byte("member-late")) || time.Since(began) > 70*time.Second {
				t.Errorf("after %s: %s", time.Since(began), resp)
			}
		}
	})
}
