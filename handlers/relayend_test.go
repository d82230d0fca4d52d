package handlers

import (
	"context"
	"net/http"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/auth"
)

func TestEndOfRelayingResetsOnlyFollowersAndLosesNoChange(t *testing.T) {
	credentials := newAuthenticator(auth.Options{AnonymousRole: auth.Viewer})
	synctest.Test(t, func(t *testing.T) {
		e := newDirectEnv(t, credentials)
		since := e.direct("GET", v1+"/brokers", nil).Header.Get("Namesrv-Revision")
		e.broker("a", 0, "127.0.0.1:1", "T")
		e.reg.EndRelaying()
		for query, want := range map[string][]string{
			"topic=T":          {"hello", "change", "reset"},
			"topic=T&quiet=2s": {"hello", "change", "reset"},
			"kind=topic":       {"hello", "change"},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			resp := e.direct("GET", v1+"/watch?since="+since+"&"+query, nil, func(r *http.Request) { *r = *r.WithContext(ctx) })
			cancel()
			var got []string
			for _, match := range regexp.MustCompile(`"event":"(\w+)"`).FindAllStringSubmatch(string(resp.body), -1) {
				got = append(got, match[1])
			}
			expectEqual(t, query, got, want)
		}
	})
}
