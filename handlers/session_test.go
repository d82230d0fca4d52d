package handlers

import (
	"strings"
	"testing"

	"fingerpost/api"
)

func TestLinkSignsIn(t *testing.T) {
	e := newEnv(t, withTokens("ops admin", "eve viewer"))
	e.do("POST", "/api/v1/session/link", "").wantProblem(t, 401, "unauthenticated")
	e.do("POST", "/api/v1/session/link", "", "Authorization", "Bearer "+tokenOf("eve")).wantStatus(t, 200)
	var link api.SignInLink
	e.do("POST", "/api/v1/session/link", "", "Authorization", "Bearer "+tokenOf("ops")).wantStatus(t, 200).decode(t, &link)
	url, secret, ok := strings.Cut(link.URL, "/ui/#/?signin=")
	if !ok || !strings.HasPrefix(url, "http://") || link.ExpiresAt == nil {
		t.Fatalf("got %+v, want an http link with a code and an expiry", link)
	}
	var who api.WhoAmI
	e.do("POST", "/api/v1/session", `{"link":"`+secret+`"}`).wantStatus(t, 200).decode(t, &who)
	if who.Principal != "token:ops" || who.Role != "admin" || who.Method != "session" {
		t.Errorf("got %+v, want an admin session of token:ops", who)
	}
	e.do("POST", "/api/v1/session", `{"link":"`+secret+`"}`).wantProblem(t, 401, "unauthenticated")
}
