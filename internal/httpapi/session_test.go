package httpapi

import (
	"net/http"
	"testing"
)

// Servers that are port-forwarded to localhost do not overwrite each other's session cookies.
func TestCookiesOfPorts(t *testing.T) {
	for host, want := range map[string]string{"localhost:8876": "fingerpost_session_8876", "[::1]:1": "fingerpost_session_1", "names.example": "fingerpost_session"} {
		if got := cookieName(&http.Request{Host: host}); got != want {
			t.Errorf("%s: got cookie %s, want %s", host, got, want)
		}
	}
}

// Browsers must not send a session over plain HTTP if the server is reached over https.
func TestSecureCookies(t *testing.T) {
	for want, sites := range map[bool][]Site{false: {{}, {ExternalURL: "http://x"}}, true: {{TLS: true}, {ExternalURL: "https://x"}}} {
		for _, s := range sites {
			srv := Server{opts: Options{Site: s}}
			if got := srv.newSessionCookie(new(http.Request), "", 0).Secure; got != want {
				t.Errorf("%+v: Secure = %t, want %t", s, got, want)
			}
		}
	}
}
