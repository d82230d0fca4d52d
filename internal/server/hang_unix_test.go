//go:build unix

package server

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"fingerpost/config"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// A hanging disk does not keep the process from stopping. A FIFO without a writer simulates the disk.
func TestStopWithADiskThatHangs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	log := nstest.NewOutput()
	cfg := config.Default("", "")
	cfg.DataDir, cfg.WarmRestart = dir, true
	reg := registry.New(registry.Options{})
	w := newWarmRestart(warmOptionsOf(&cfg), reg, overview.New(reg), new(saveStatus), slog.New(slog.NewTextHandler(log, nil)))
	register(t, reg, "broker-a", 0)
	file := filepath.Join(dir, "registry.snapshot")
	if err := syscall.Mkfifo(file, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // unblocks the save that is reading the FIFO, and waits for that save to finish
		for range 1000 {
			f, err := os.OpenFile(file, os.O_RDWR|syscall.O_NONBLOCK, 0)
			if err != nil {
				t.Error(err)
				return
			}
			f.Close()
			if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if w.saveBeforeStop(ctx); !strings.Contains(log.String(), errHung.Error()) {
		t.Errorf("the log is %s, want %q", log, errHung)
	}
}
