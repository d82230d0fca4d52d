package server

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// Whatever is wrong with the file, the server starts without it and logs the reason in one line.
func TestColdStarts(t *testing.T) {
	reg := registry.New(registry.Options{})
	register(t, reg, "broker-a", 0)
	encode := func(at time.Time) []byte {
		data, err := encodeWarmFile(warmFileContent{SavedAt: at, Image: reg.Snapshot().Image()})
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	whole := encode(time.Now())
	broken := bytes.Clone(whole)
	broken[len(broken)/2] ^= 0x10
	for name, x := range map[string]struct {
		file, backup []byte
		brokers      int
		says         string
	}{
		"missing":          {nil, nil, 0, "no saved registry"},
		"deleted":          {nil, whole, 0, "no saved registry"},
		"whole":            {whole, nil, 1, "the saved registry was restored"},
		"old":              {encode(time.Now().Add(-time.Hour)), nil, 0, "it is 1h0m"},
		"of the future":    {encode(time.Now().Add(time.Hour)), nil, 0, "old, and the maximum is 10m0s"},
		"cut off":          {whole[:len(whole)-1], nil, 0, "is broken"},
		"empty":            {[]byte{}, nil, 0, "no saved registry"},
		"another file":     {[]byte(`{"configTable":{}}`), nil, 0, "is broken"},
		"one wrong bit":    {broken, nil, 0, "is broken"},
		"from the backup":  {whole[:20], whole, 1, "its backup"},
		"both are corrupt": {whole[:20], whole[:20], 0, "neither"},
	} {
		cfg := config.Default("", "")
		cfg.DataDir, cfg.WarmRestart = t.TempDir(), true
		path := filepath.Join(cfg.DataDir, warmFileName)
		for name, data := range map[string][]byte{path: x.file, path + ".bak": x.backup} {
			if data != nil {
				writeFile(t, name, string(data))
			}
		}
		out := nstest.NewOutput()
		r := registry.New(registry.Options{})
		w := newWarmRestart(warmOptionsOf(&cfg), r, overview.New(r), new(saveStatus), slog.New(slog.NewTextHandler(out, nil)))
		w.restoreAndLog()
		if got := len(r.Snapshot().Groups()); got != x.brokers || !strings.Contains(out.String(), x.says) {
			t.Errorf("%s: %d brokers and the log %s, want %d and %q", name, got, out, x.brokers, x.says)
		}
		if lines := strings.Count(out.String(), "\n"); x.brokers == 0 && lines != 1 {
			t.Errorf("%s: %d log lines, want 1:\n%s", name, lines, out)
		}
		// The next save replaces the file with a readable one.
		register(t, r, "broker-b", 1)
		w.save(false)
		next := registry.New(registry.Options{})
		newWarmRestart(warmOptionsOf(&cfg), next, overview.New(next), new(saveStatus), slog.New(slog.DiscardHandler)).restoreAndLog()
		if got := len(next.Snapshot().Groups()); got != x.brokers+1 {
			t.Errorf("%s: after the next save %d brokers, want %d", name, got, x.brokers+1)
		}
	}
}

// An unchanged registry is saved only to keep the file from becoming too old.
func TestSavesAreNeeded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config.Default("", "")
		cfg.DataDir, cfg.WarmRestart = t.TempDir(), true
		path := filepath.Join(cfg.DataDir, warmFileName)
		r := registry.New(registry.Options{})
		w := newWarmRestart(warmOptionsOf(&cfg), r, overview.New(r), new(saveStatus), slog.New(slog.DiscardHandler))
		written := func() bool {
			t.Helper()
			_, err := os.Stat(path)
			os.Remove(path)
			return err == nil
		}
		register(t, r, "broker-a", 0)
		if w.save(false); !written() {
			t.Error("a change is not saved")
		}
		if w.save(false); written() {
			t.Error("nothing has changed and it is saved")
		}
		time.Sleep(w.maxAge / 2)
		if w.save(false); !written() {
			t.Error("the file was not written, want a save at half of the maximum age")
		}
		if w.saveBeforeStop(t.Context()); !written() {
			t.Error("a stop does not save")
		}
	})
}

// A failed save fails the health check until a save succeeds.
func TestFailedWarmSaveShows(t *testing.T) {
	cfg := config.Default("", "")
	dir := t.TempDir()
	cfg.DataDir, cfg.WarmRestart = filepath.Join(dir, "file"), true
	writeFile(t, cfg.DataDir, "in the way")
	out := nstest.NewOutput()
	r := registry.New(registry.Options{})
	w := newWarmRestart(warmOptionsOf(&cfg), r, overview.New(r), new(saveStatus), slog.New(slog.NewTextHandler(out, nil)))
	register(t, r, "broker-a", 0)
	w.save(false)
	if err := w.saveStatus.check(); err == nil || !strings.Contains(out.String(), "could not be saved for the next start") {
		t.Errorf("check returns %v, want an error that is also logged:\n%s", err, out)
	}
	os.Remove(cfg.DataDir)
	w.save(false)
	if err := w.saveStatus.check(); err != nil {
		t.Error(err)
	}
}

// Saving the last day's history is retried after a failure, such as a full disk.
func TestDayIsSavedAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config.Default("", "")
		cfg.DataDir = filepath.Join(t.TempDir(), "file")
		writeFile(t, cfg.DataDir, "in the way")
		out := nstest.NewOutput()
		r := registry.New(registry.Options{})
		w := newWarmRestart(warmOptionsOf(&cfg), r, overview.New(r), new(saveStatus), slog.New(slog.NewTextHandler(out, nil)))
		for range 2 {
			register(t, r, "broker-a", 0)
			w.save(false)
			time.Sleep(historySaveInterval)
		}
		if n := strings.Count(out.String(), "events are not saved"); n != 1 {
			t.Errorf("%d warnings, want 1:\n%s", n, out)
		}
		os.Remove(cfg.DataDir)
		w.save(false)
		if _, err := os.Stat(w.file.Path()); err != nil {
			t.Error(err)
		}
	})
}
