package kvfile

import (
	"errors"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"fingerpost/internal/input/heldfile"
)

func TestOversizedFileIsRefusedAndKept(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(300 << 20))
	settings := func(path string, fsys FS) *File { return New(path, fsys, nil) }
	for name, c := range map[string]struct {
		open         func(string, FS) *File
		start, limit string
		size         int64
	}{
		"settings": {open: settings, start: "a=b", size: maxSmallFile + 1, limit: "16 MiB"},
		"no table": {open: NewTable, start: "a log", size: maxSmallFile + 1, limit: "16 MiB"},
		"a table":  {open: NewTable, start: `{"configTable":`, size: 150<<20 + 1, limit: "150 MiB"},
	} {
		path := filepath.Join(t.TempDir(), "file")
		err := errors.Join(
			os.WriteFile(path, []byte(c.start), 0o600),
			os.Truncate(path, c.size),
			os.WriteFile(path+".bak", Encode(nil), 0o600),
		)
		if err != nil {
			t.Fatal(err)
		}
		file := c.open(path, nil)
		if _, _, err := file.Load(); err == nil || !strings.Contains(err.Error(), path+": the file is larger than the limit of "+c.limit) {
			t.Errorf("%s: got %v, want the path and %s", name, err, c.limit)
		}
		if err := file.Save(Encode(nil)); !errors.Is(err, heldfile.ErrTooLarge) {
			t.Errorf("%s: saving returned %v, want a refusal", name, err)
		}
		if info, err := os.Stat(path); err != nil || info.Size() != c.size {
			t.Errorf("%s: the file was changed: %v", name, err)
		}
	}
}

func TestLargeTableOpensAndShrinks(t *testing.T) {
	path, value := filepath.Join(t.TempDir(), "file"), strings.Repeat("x", maxSmallFile)
	if err := os.WriteFile(path, Encode(Table{"n": {"k": value}}), 0o600); err != nil {
		t.Fatal(err)
	}
	file := NewTable(path, nil)
	if table, _, err := LoadTable(file); err != nil || table["n"]["k"] != value {
		t.Fatalf("the value is lost: %v", err)
	}
	if err := file.Save(Encode(nil)); err != nil {
		t.Error(err)
	}
}
