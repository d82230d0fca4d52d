//go:build unix

package fileperm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func denied(path string) error { return &fs.PathError{Op: "open", Path: path, Err: fs.ErrPermission} }

func TestWhatIsInTheWay(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "tokens")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	closed, link, cycle := t.TempDir(), filepath.Join(dir, "link"), filepath.Join(dir, "cycle")
	if err := errors.Join(os.Symlink(filepath.Join(closed, "tokens"), link), os.Symlink("cycle", cycle)); err != nil {
		t.Fatal(err)
	}
	missing := &fs.PathError{Op: "open", Path: "/missing", Err: fs.ErrNotExist}
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"a file":               {err: fmt.Errorf("read credentials: %w", denied(file)), want: file},
		"a new file":           {err: denied(filepath.Join(dir, "new", "file")), want: dir},
		"a rename":             {err: &os.LinkError{Op: "rename", Old: file + ".tmp", New: file, Err: fs.ErrPermission}, want: dir},
		"after another error":  {err: errors.Join(missing, denied(file)), want: file},
		"another error":        {err: missing},
		"a link":               {err: denied(link), want: closed},
		"a cycle of links":     {err: denied(cycle)},
		"no error":             {},
		"an error of a socket": {err: fmt.Errorf("listen: %w", fs.ErrPermission)},
	} {
		d, ok := diagnose(c.err)
		if d.path != c.want || ok != (c.want != "") {
			t.Errorf("%s: found %q, want %q", name, d.path, c.want)
		}
		for _, explained := range []error{ForServer(c.err), ForCommand(c.err)} {
			if !errors.Is(explained, c.err) {
				t.Errorf("%s: %v does not wrap the error", name, explained)
			}
		}
	}
	t.Setenv("PATH", dir)
	if got := ForCommand(denied(file)).Error(); got != ForServer(denied(file)).Error() {
		t.Errorf("without sudo: %s", got)
	}
	if err := os.WriteFile(filepath.Join(dir, "sudo"), nil, 0o700); err != nil {
		t.Fatal(err)
	}
	if got := ForCommand(denied(file)).Error(); !strings.HasSuffix(got, "with mode 0600. Run the command with sudo") {
		t.Errorf("for a command: %s", got)
	}
}

func TestUserOwnerAndCure(t *testing.T) {
	const image = 65532 // has no name
	file := denial{user: image, path: "/etc/ops' tokens", owner: 0, group: 65531, mode: 0o640}
	if got, want := file.String(), "this process runs as user 65532, and /etc/ops' tokens belongs to root:65531 with mode 0640"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for want, d := range map[string]denial{
		`Run as root: chown 65532 '/etc/ops'\'' tokens'`: file,
		`Run chmod u+rwX '/data'`:                        {user: image, path: "/data", owner: image, mode: fs.ModeDir | 0o500},
		`Use a directory of that user, or if this one is for the server alone, run as root: chown 65532 '/data'`: {
			user: image, path: "/data", mode: fs.ModeDir | 0o755,
		},
	} {
		if got := d.cure(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
