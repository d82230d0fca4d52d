package heldfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestReadFileStopsAtItsLimit(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte("four"), 0o600); err != nil {
		t.Fatal(err)
	}
	if data, err := ReadFile(name, 4); string(data) != "four" || err != nil {
		t.Errorf("at the limit: got %q, %v", data, err)
	}
	if _, err := ReadFile(name, 3); !errors.Is(err, ErrTooLarge) {
		t.Errorf("above the limit: got %v, want %v", err, ErrTooLarge)
	}
}

func TestReadFileEndsAnEndlessFile(t *testing.T) {
	const endless = "/dev/zero"
	if _, err := os.Stat(endless); err != nil {
		t.Skip(err)
	}
	if _, err := ReadFile(endless, 1<<10); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v, want %v", err, ErrTooLarge)
	}
}
