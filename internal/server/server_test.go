package server

import (
	"context"
	"errors"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"fingerpost/config"
	"fingerpost/internal/testing/nstest"
)

func TestMain(m *testing.M) {
	// The parallel tests wait for timers, so the number of cores is a poor default.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

// writeFile writes a file, and makes its folder.
func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

var errTestOver = errors.New("the test is over")

// start runs a server on free ports with a temporary home directory. The server stops when the test ends, or on stop.
func start(t *testing.T, flags map[string]string) (log *nstest.Output, stop func() error) {
	t.Helper()
	dir := t.TempDir()
	all := map[string]string{"bindAddress": "127.0.0.1", "listenPort": "0", "http.listen": "127.0.0.1:0"}
	maps.Copy(all, flags)
	ctx, cancel := context.WithCancelCause(context.Background())
	log = nstest.NewOutput()
	ended := make(chan error, 1)
	go func() {
		ended <- Run(ctx, Options{SettingsSource: config.Source{Flags: all, Home: dir, State: dir}, LogOutput: log})
	}()
	stop = func() error {
		cancel(errTestOver)
		select {
		case err := <-ended:
			ended <- err
			return err
		case <-time.After(30 * time.Second):
			t.Fatalf("the server does not end:\n%s", log)
			return nil
		}
	}
	t.Cleanup(func() { _ = stop() })
	return log, stop
}
