package auth

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func TestEmptyTokenAdmitsNobody(t *testing.T) {
	for _, empty := range []string{"", "\n", "\r\n"} {
		for _, hash := range []string{hashOf(empty), strings.ToUpper(hashOf(empty))} {
			file := filepath.Join(t.TempDir(), "tokens")
			put(t, file, line(t, "before", "ops", "viewer")+"ops admin "+hash+"\n"+line(t, "after", "app", "viewer"))
			authenticator, err := New(Options{TokensFile: file})
			if err != nil {
				t.Fatal(err)
			}

			if p, err := authenticator.Bearer(empty); !errors.Is(err, ErrUnknown) {
				t.Errorf("the token %q got %+v, %v", empty, p, err)
			}
			for _, token := range []string{"before", "after"} {
				if p, err := authenticator.Bearer(token); err != nil || p.Role != Viewer {
					t.Errorf("beside the token %q, the token %q got %+v, %v", empty, token, p, err)
				}
			}
		}
	}
}

// The sessions file can have such a session, and its use would extend it for good.
func TestSessionOfAnEmptyTokenAdmitsNobody(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	put(t, file, line(t, "secret", "ops", "admin")+line(t, "", "deploy", "admin"))
	authenticator, err := New(Options{TokensFile: file})
	if err != nil {
		t.Fatal(err)
	}
	listed, err := ListTokens(file)
	if err != nil || len(listed) != 2 {
		t.Fatalf("want both lines to be listed, so that they can be revoked; got %+v, %v", listed, err)
	}

	sessions := &Sessions{Authenticator: authenticator}
	for _, p := range listed {
		secret, _ := sessions.Start(p)
		if _, _, isValid := sessions.Lookup(secret); isValid != (p.Name == "token:ops") {
			t.Errorf("the session of %s is valid: %t", p.Name, isValid)
		}
	}
}

// If a script has lost all its secrets, its file must not replace the valid tokens of a running node.
func TestFileWithSeveralEmptyTokensIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	put(t, file, line(t, "", "ops", "admin")+line(t, "", "app", "registrar"))
	if _, err := New(Options{TokensFile: file}); err == nil || !strings.Contains(err.Error(), "line 2: the token is listed twice") {
		t.Errorf("got %v", err)
	}
}
