package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func TestEntriesDoNotDependOnTheMachine(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "release")
	if err := os.CopyFS(dir, fstest.MapFS{"program": {Data: []byte("code")}, "docs/a.md": {Data: []byte("a")}}); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := run([]string{dir, "1000"}, &out); err != nil {
		t.Fatal(err)
	}
	uncompressed, err := gzip.NewReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	archive := tar.NewReader(uncompressed)
	var got []string
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if header.ModTime.Unix() != 1000 || header.Uid != 0 || header.Uname != "" {
			t.Errorf("got %+v, want the time 1000 and user 0 without a name", header)
		}
		got = append(got, fmt.Sprintf("%s %d", header.Name, header.Size))
	}
	if want := []string{"release/ 0", "release/docs/ 0", "release/docs/a.md 1", "release/program 4"}; !slices.Equal(got, want) {
		t.Errorf("got the names and sizes %q, want %q", got, want)
	}
}
