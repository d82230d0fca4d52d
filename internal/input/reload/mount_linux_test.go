package reload

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/testenv"
)

// inMountNamespace reports whether the test has mounts of its own. If not, it runs the test in a process that has.
func inMountNamespace(t *testing.T) bool {
	t.Helper()
	const marker = "TEST_IN_MOUNT_NAMESPACE"
	if os.Getenv(marker) != "" {
		return true
	}
	var output bytes.Buffer
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), marker+"=true")
	child.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	child.Stdout, child.Stderr = &output, &output
	if err := child.Start(); err != nil {
		testenv.MissingTool(t, "only root can mount files: "+err.Error())
	}
	if err := child.Wait(); err != nil {
		t.Errorf("%v: %s", err, &output)
	}
	return false
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func bindMount(t *testing.T, source, mountPoint string) {
	t.Helper()
	must(t, syscall.Mount(source, mountPoint, "", syscall.MS_BIND, ""))
	t.Cleanup(func() { must(t, syscall.Unmount(mountPoint, 0)) })
}

func watchText(t *testing.T, file string, log *bytes.Buffer) *Files[string] {
	t.Helper()
	f, err := New("test", slog.New(slog.NewTextHandler(log, nil)), func() (string, error) {
		text, err := os.ReadFile(file)
		return string(text), err
	}, file)
	must(t, err)
	return f
}

func TestFileReplacedOutsideItsMountIsReported(t *testing.T) {
	if !inMountNamespace(t) {
		return
	}
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("outside", []byte("first"), 0o600))
	must(t, os.WriteFile("in side", nil, 0o600))
	must(t, os.Symlink("in side", "link"))
	bindMount(t, "outside", "in side")
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		f := watchText(t, "link", &log)
		must(t, os.WriteFile("outside", []byte("edited in place"), 0o600))
		time.Sleep(CheckInterval)
		if got, err := f.Get(), f.Err(); got != "edited in place" || err != nil {
			t.Errorf("after an edit in place: %q, %v", got, err)
		}

		must(t, os.Link("outside", "backup"))
		must(t, os.WriteFile("next", []byte("replaced"), 0o600))
		must(t, os.Rename("next", "outside"))
		for range 3 {
			time.Sleep(CheckInterval)
			if got, err := f.Get(), f.Err(); got != "edited in place" || !errors.Is(err, ErrStaleMount) {
				t.Errorf("after a replacement: %q, %v", got, err)
			}
		}
		if n := strings.Count(log.String(), "mount the file's folder"); n != 1 {
			t.Errorf("logged %d times: %s", n, &log)
		}
		if restarted := watchText(t, "link", &log); restarted.Err() == nil {
			t.Error("a restart with the same mount hides the replacement")
		}
	})
}

func TestFileThatBecameABackupIsReported(t *testing.T) {
	if !inMountNamespace(t) {
		return
	}
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("etc", 0o700))
	must(t, os.WriteFile("etc/tokens", []byte("first"), 0o600))
	must(t, os.WriteFile("inside", nil, 0o600))
	bindMount(t, "etc/tokens", "inside")
	synctest.Test(t, func(t *testing.T) {
		f := watchText(t, "inside", new(bytes.Buffer))
		for _, step := range []struct {
			from, to string
			want     error
		}{{from: "etc", to: "moved"}, {from: "moved/tokens", to: "moved/tokens.bak", want: ErrStaleMount}} {
			must(t, os.Rename(step.from, step.to))
			time.Sleep(CheckInterval)
			if got, err := f.Get(), f.Err(); got != "first" || !errors.Is(err, step.want) {
				t.Errorf("after renaming %s: %q, %v", step.from, got, err)
			}
		}
	})
}

// Kubernetes updates a Secret's volume by pointing the link ..data to a new folder, and deleting the old one.
func TestUpdateOfAMountedSecretIsLoaded(t *testing.T) {
	if !inMountNamespace(t) {
		return
	}
	t.Chdir(t.TempDir())
	publish := func(version string) {
		must(t, os.MkdirAll(filepath.Join("volume", version), 0o700))
		must(t, os.WriteFile(filepath.Join("volume", version, "tokens"), []byte(version), 0o600))
		must(t, os.Symlink(version, "volume/..data_tmp"))
		must(t, os.Rename("volume/..data_tmp", "volume/..data"))
	}
	publish("first")
	must(t, os.Symlink("..data/tokens", "volume/tokens"))
	must(t, os.Mkdir("inside", 0o700))
	bindMount(t, "volume", "inside")
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		f := watchText(t, "inside/tokens", &log)
		publish("second")
		must(t, os.RemoveAll("volume/first"))
		time.Sleep(CheckInterval)
		if got, err := f.Get(), f.Err(); got != "second" || err != nil || strings.Contains(log.String(), "ERROR") {
			t.Errorf("got %q, %v: %s", got, err, &log)
		}
	})
}
