//go:build unix

package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"fingerpost/internal/testing/nstest"
)

func TestHealthWhileTheSettingsFileHangs(t *testing.T) {
	t.Parallel()
	for response, wantStatus := range map[int]int{http.StatusOK: 0, http.StatusServiceUnavailable: 1} {
		file := filepath.Join(t.TempDir(), "namesrv.properties")
		if err := os.WriteFile(file, []byte("log.level=info\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		release := nstest.HoldFile(t, file)
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if response != http.StatusOK {
				release() // only the file can confirm a failure
			}
			w.WriteHeader(response)
		}))
		t.Cleanup(srv.Close)
		env := []string{"FINGERPOST_HTTP_LISTEN=" + srv.Listener.Addr().String()}
		if status, _, stderr := runCommand(t, t.TempDir(), env, "health", "--live", "--timeout=1m", "-c", file); status != wantStatus {
			t.Errorf("response %d: exit status %d, want %d: %s", response, status, wantStatus, stderr)
		}
	}
}
