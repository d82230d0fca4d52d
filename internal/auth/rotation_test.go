package auth

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/input/reload"
)

// A session has the rights of the token that started it, and ends with that token only.
func TestTokensOfOneName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "tokens")
		put(t, file, line(t, "old", "ops", "viewer")+line(t, "new", "ops", "admin"))
		k, err := New(Options{TokensFile: file})
		if err != nil {
			t.Fatal(err)
		}
		sessions := &Sessions{Authenticator: k}
		secrets := make(map[string]string)
		for token, role := range map[string]Role{"old": Viewer, "new": Admin} {
			p, _ := k.Bearer(token)
			link, _ := sessions.Link(p)
			p, _ = sessions.RedeemLink(link)
			secrets[token], _ = sessions.Start(p)
			if p, _, _ := sessions.Lookup(secrets[token]); p.Name != "token:ops" || p.Role != role {
				t.Errorf("the session of the %s token: %+v", token, p)
			}
		}
		put(t, file, line(t, "new", "ops", "admin"))
		time.Sleep(reload.CheckInterval)
		for token, want := range map[string]bool{"old": false, "new": true} {
			_, err := k.Bearer(token)
			if _, _, ok := sessions.Lookup(secrets[token]); ok != want || (err == nil) != want {
				t.Errorf("the %s token: %v, session valid: %v", token, err, ok)
			}
		}
	})
}

func TestUserHasOnePassword(t *testing.T) {
	file := filepath.Join(t.TempDir(), "users")
	put(t, file, strings.Repeat("anna viewer "+unknownHash+"\n", 2))
	if _, err := New(Options{UsersFile: file}); err == nil || !strings.Contains(err.Error(), "line 2: the name anna is listed twice") {
		t.Errorf("got %v", err)
	}
}
