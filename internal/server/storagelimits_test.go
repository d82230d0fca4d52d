package server

import (
	"bytes"
	"compress/gzip"
	"errors"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"fingerpost/config"
	"fingerpost/internal/input/heldfile"
	"fingerpost/internal/kvfile"
	"fingerpost/remoting/wire"
)

// gzipOfZeros returns gzip data with this many MiB of content.
func gzipOfZeros(t *testing.T, mebibytes int) []byte {
	t.Helper()
	var member bytes.Buffer
	z := gzip.NewWriter(&member)
	z.Write(make([]byte, 1<<20))
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return bytes.Repeat(member.Bytes(), mebibytes)
}

func TestDecompressStopsAtItsLimit(t *testing.T) {
	data := gzipOfZeros(t, 1)
	if content, err := decompress(data, 1<<20); len(content) != 1<<20 || err != nil {
		t.Errorf("at the limit: got %d bytes, %v", len(content), err)
	}
	if _, err := decompress(data, 1<<20-1); !errors.Is(err, heldfile.ErrTooLarge) {
		t.Errorf("above the limit: got %v, want %v", err, heldfile.ErrTooLarge)
	}
}

func TestOversizedSnapshotIsLeftUntouched(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(256 << 20))
	content := gzipOfZeros(t, 129)
	w := restoreFrom(t, content, config.Legacy{})
	register(t, w.registry, "broker-a", 0)
	w.save(true)
	if !bytes.Equal(contentOf(t, w.file.Path()), content) {
		t.Error("the file was changed")
	}
	if w.saveStatus.check() == nil {
		t.Error("the health check passes although nothing is saved")
	}
}

func TestFullKeyValueTableNamesItsLimit(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "kvConfig.json")
	writeFile(t, path, string(kvfile.Encode(kvfile.Table{"n": {"large": strings.Repeat("x", kvfile.MaxTable)}})))
	s := startLive(t, map[string]string{"kvConfigPath": path})
	const limit = "cannot grow beyond 4194304 bytes"
	if got := s.request("PUT", "/api/v1/kv/n/k", `{"value":"v"}`, 503); !strings.Contains(got, limit) || strings.Contains(got, "disk") {
		t.Errorf("got %s, want the limit as the cause", got)
	}
	fields := wire.Fields{{Name: wire.FieldNamespace, Value: "n"}, {Name: wire.FieldKey, Value: "k"}, {Name: wire.FieldValue, Value: "v"}}
	resp, err := s.dial().Call(wire.PutKVConfig, fields, nil)
	s.must(err)
	if !strings.Contains(resp.Remark, limit) {
		t.Errorf("got the remark %q, want the limit as the cause", resp.Remark)
	}
}
