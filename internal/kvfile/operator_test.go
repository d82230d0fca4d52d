package kvfile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"fingerpost/internal/kvfile"
	"fingerpost/internal/testing/testenv"
)

func TestRemovedContentStaysRemoved(t *testing.T) {
	for _, state := range []string{"missing", "empty"} {
		for _, backup := range []string{"whole:old:end", "broken"} {
			m := newMemFS()
			m.put(path+".bak", backup)
			if state == "empty" {
				m.put(path, "")
			}
			l, err := read(kvfile.New(path, m, check))
			if err != nil || len(l.Data) > 0 || !strings.Contains(l.Note, state+", and its backup /d/f.bak is ignored") {
				t.Errorf("%s beside %q: %q, %v", state, backup, l, err)
			}
		}
	}
}

func TestPeekRepairsNothing(t *testing.T) {
	m, f := twoVersions(t)
	m.put(path, "broken")
	if data, note, err := f.Peek(); err != nil || string(data) != "whole:older:end" || note == "" || names(m) != "f f.bak" {
		t.Errorf("got %q, %q, %v, and the files %s", data, note, err, names(m))
	}
}

func TestRestoredBackupIsNotOverwritten(t *testing.T) {
	m, f := twoVersions(t)
	m.put(path, "whole:older:end")
	err := f.Save(content("new"))
	if got := string(load(t, m).Data); err == nil || got != "whole:older:end" {
		t.Errorf("the file holds %q, and the save said %v", got, err)
	}
}

func TestFirstSaveFollowsLinks(t *testing.T) {
	testenv.SkipOnWindows(t, "needs symbolic links")
	for target, want := range map[string]string{
		"volume/f": "volume/f", "volume/new/f": "volume/new/f", "absolute": "volume/f", "deep/../f": "volume/f", "deep/up": "volume/f",
	} {
		dir := t.TempDir() + "/"
		err := errors.Join(os.MkdirAll(dir+"volume/sub", 0o700), os.Symlink("volume/sub", dir+"deep"),
			os.Symlink("../f", dir+"deep/up"), os.Symlink(dir+"volume/f", dir+"absolute"), os.Symlink(target, dir+"link"),
			kvfile.New(dir+"link", nil, check).Save(content("new")))
		if got, _ := os.ReadFile(dir + want); err != nil || string(got) != "whole:new:end" {
			t.Errorf("a link to %s: %s holds %q, %v", target, want, got, err)
		}
	}
}

type (
	modelessFS   struct{ kvfile.OS }
	modelessFile struct{ kvfile.NewFile }
)

func (m modelessFS) Create(name string) (kvfile.NewFile, error) {
	f, err := m.OS.Create(name)
	return modelessFile{NewFile: f}, err
}

func (modelessFile) Chmod(fs.FileMode) error { return syscall.EPERM }

func TestFileSystemWithoutModes(t *testing.T) {
	if err := kvfile.New(filepath.Join(t.TempDir(), "f"), modelessFS{}, check).Save(content("new")); err != nil {
		t.Error(err)
	}
}
