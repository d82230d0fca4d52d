package auth

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"fingerpost/internal/testing/testenv"
)

// A command may read a token through its group, but a server does not share its own.
func TestAdminTokenOfAnotherOwner(t *testing.T) {
	if os.Getuid() != 0 {
		testenv.MissingTool(t, "only root can act as another user")
	}
	const nobody = 65534
	dir := t.TempDir()
	t.Chdir(dir) // its parents are closed to other users
	put(t, filepath.Join(dir, "admin-token"), NewToken())
	for name, mode := range map[string]os.FileMode{".": 0o750, "admin-token": 0o640} {
		if err := os.Chmod(name, mode); err != nil {
			t.Fatal(err)
		}
	}

	result := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with its other user
		err := syscall.Setfsuid(nobody)
		if err == nil {
			_, err = adminToken("admin-token", slog.New(slog.DiscardHandler))
		}
		result <- err
	}()
	if err := <-result; err == nil || !strings.Contains(err.Error(), "other users can read") {
		t.Errorf("got %v", err)
	}
}
