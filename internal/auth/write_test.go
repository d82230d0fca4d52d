package auth

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"fingerpost/internal/testing/testenv"
)

func TestLinksIntoAnEmptyVolume(t *testing.T) {
	testenv.SkipOnWindows(t, "needs symbolic links")
	dir, volume := t.TempDir(), t.TempDir()
	for _, name := range []string{"admin-token", "sessions"} {
		if err := os.Symlink(filepath.Join(volume, name), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	s, admin := newSessions(t, dir)
	secret, _ := s.Start(admin)
	next, _ := newSessions(t, volume)
	if _, _, ok := next.Lookup(secret); !ok {
		t.Error("the token or the session is not in the volume")
	}
}

// Directories cannot have hard links, so they stand for files on a file system without them.
func TestMoveWithoutHardLinks(t *testing.T) {
	to := filepath.Join(t.TempDir(), "token")
	for _, want := range []error{nil, fs.ErrExist} {
		if err := moveIfAbsent(t.TempDir(), to); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
