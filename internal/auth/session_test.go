package auth

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/testenv"
)

// newSessions returns the sessions of a process that keeps its files in dir, and an administrator.
func newSessions(t *testing.T, dir string) (*Sessions, Principal) {
	t.Helper()
	k, err := New(Options{AdminTokenFile: filepath.Join(dir, "admin-token")})
	if err != nil {
		t.Fatal(err)
	}
	admin, ok := k.Admin()
	if !ok {
		t.Fatal("there is no administrator token")
	}
	return &Sessions{Authenticator: k, File: filepath.Join(dir, "sessions")}, admin
}

// A restart ends no session, unless the token was replaced.
func TestSessionsOutliveTheProcess(t *testing.T) {
	dir := t.TempDir()
	s, admin := newSessions(t, dir)
	s.End("made up")
	if _, err := os.Stat(s.File); err == nil {
		t.Error("the end of an unknown session was saved")
	}
	secret, _ := s.Start(admin)
	ended, _ := s.Start(admin)
	s.End(ended)
	text, err := os.ReadFile(s.File)
	if err != nil || strings.Contains(string(text), secret) {
		t.Errorf("the file has %s, %v", text, err)
	}
	if info, err := os.Stat(s.File); err != nil || !testenv.IsPrivate(info) {
		t.Errorf("the file's mode is %v, %v", info.Mode(), err)
	}
	next, _ := newSessions(t, dir)
	if p, _, ok := next.Lookup(secret); !ok || p.Role != Admin {
		t.Errorf("after a restart: %+v, %v", p, ok)
	}
	if _, _, ok := next.Lookup(ended); ok {
		t.Error("a session that was ended is back")
	}
	if err := os.Remove(filepath.Join(dir, "admin-token")); err != nil {
		t.Fatal(err)
	}
	last, _ := newSessions(t, dir)
	if _, _, ok := last.Lookup(secret); ok {
		t.Error("the session has outlived its token")
	}
}

func TestBrokenSessionsFile(t *testing.T) {
	for _, text := range []string{"", "null", "{", `{"x":null}`, `[]`} {
		s, admin := newSessions(t, t.TempDir())
		if err := os.WriteFile(s.File, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		secret, _ := s.Start(admin)
		if _, _, ok := s.Lookup(secret); !ok {
			t.Errorf("%q: there is no session", text)
		}
	}
}

func TestLinksSignInOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, admin := newSessions(t, t.TempDir())
		link, ends := s.Link(admin)
		if !ends.Equal(time.Now().Add(LinkLife)) {
			t.Errorf("the link ends at %v", ends)
		}
		if _, _, ok := s.Lookup(link); ok {
			t.Error("a link is not a session")
		}
		if p, err := s.RedeemLink(link); err != nil || p.Name != admin.Name || p.Role != Admin {
			t.Errorf("got %+v, %v", p, err)
		}
		if _, err := s.RedeemLink(link); !errors.Is(err, ErrUnknown) {
			t.Errorf("the second time: %v", err)
		}
		session, _ := s.Start(admin)
		if _, err := s.RedeemLink(session); !errors.Is(err, ErrUnknown) {
			t.Errorf("a session is not a link: %v", err)
		}
		late, _ := s.Link(admin)
		time.Sleep(LinkLife)
		if _, err := s.RedeemLink(late); !errors.Is(err, ErrUnknown) {
			t.Errorf("after five minutes: %v", err)
		}
	})
}

func TestSignOutTellsOfAPendingSave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, admin := newSessions(t, t.TempDir())
		first, _ := s.Start(admin)
		second, _ := s.Start(admin)
		if s.End(first) {
			t.Error("the save is pending on a healthy disk")
		}
		s.saver.Save(func() { time.Sleep(time.Hour) })
		if !s.End(second) {
			t.Error("the save is not pending behind a stuck one")
		}
		if _, _, ok := s.Lookup(second); ok {
			t.Error("the session outlives its end")
		}
		time.Sleep(2 * time.Hour)
	})
}
