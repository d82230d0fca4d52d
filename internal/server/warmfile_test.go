package server

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/config"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/warmfile"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func contentOf(tb testing.TB, name string) []byte {
	tb.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		tb.Fatal(err)
	}
	return data
}

// warmOptionsOf returns the options that a name server with these settings has.
func warmOptionsOf(cfg *config.Config) warmRestartOptions {
	values := defaultTuning()
	values.applyDeprecatedSettings(func() *config.Config { return cfg })
	values.warmRestartOptions.dir, values.warmRestartOptions.includeRoutes = cfg.DataDir, cfg.WarmRestart
	return values.warmRestartOptions
}

// restoreFrom restores a new registry from a file with this content.
func restoreFrom(t *testing.T, content []byte, settings config.Legacy) *warmRestart {
	t.Helper()
	cfg := config.Config{DataDir: t.TempDir(), WarmRestart: true, Legacy: settings}
	writeFile(t, filepath.Join(cfg.DataDir, warmFileName), string(content))
	r := registry.New(registry.Options{})
	w := newWarmRestart(warmOptionsOf(&cfg), r, overview.New(r), new(saveStatus), slog.New(slog.NewTextHandler(t.Output(), nil)))
	w.restoreAndLog()
	return w
}

// Each release wrote its file in testdata while it served routes.json: a static topic, a wiped broker, a
// slave without a master, an acting master, and a broker with one topic.
func TestReleasedSnapshotsOpenWhole(t *testing.T) {
	t.Parallel()
	var want map[string]any
	if err := json.Unmarshal(contentOf(t, "testdata/routes.json"), &want); err != nil {
		t.Fatal(err)
	}
	for _, release := range []string{"0.1.0", "0.2.0"} {
		w := restoreFrom(t, contentOf(t, "testdata/"+release+".snapshot"), config.Legacy{WarmRestartMaxAge: math.MaxInt64})
		w.save(true) // so the routes also pass through the current format
		s := startLive(t, map[string]string{"dataDir": filepath.Dir(w.file.Path()), "warmRestart.enabled": "true"})
		c := s.dial()
		for topic, route := range want {
			fields := wire.Fields{{Name: "topic", Value: topic}, {Name: "acceptStandardJsonOnly", Value: "true"}}
			resp, err := nstest.Must(c.Call(wire.GetRouteInfoByTopic, fields, nil))
			s.must(err)
			var got any
			s.must(json.Unmarshal(resp.Body, &got))
			if diff := cmp.Diff(route, got); diff != "" {
				t.Errorf("%s, route of %s (-before +after):\n%s", release, topic, diff)
			}
		}
		s.awaitMetrics("groups_wiped 1", "unconfirmed_brokers 6", "groups_without_master 2", `cluster_brokers{cluster="east"} 6`)
	}
}

// From 0.5.0 on, the file has the host that registered a broker, without which a saved broker is not probed.
func TestReleasedSnapshotAllowsProbes(t *testing.T) {
	file := contentOf(t, "../testing/released/testdata/1c6c91b5/home/fingerpost/registry.snapshot")
	restored := restoreFrom(t, file, config.Legacy{WarmRestartMaxAge: math.MaxInt64}).registry.Snapshot()
	if got := restored.Member("a", 0).From; got.String() != "127.0.0.1" {
		t.Errorf("a broker that registered over remoting is from %s, want 127.0.0.1", got)
	}
	if got := restored.Member("bridge", 0).From; got.IsValid() {
		t.Errorf("a broker that registered over REST is from %s, want no address", got)
	}
}

func TestWarmRestartMaxAgeAndLimit(t *testing.T) {
	file := contentOf(t, "testdata/0.1.0.snapshot")
	if w := restoreFrom(t, file, config.Legacy{WarmRestartMaxAge: time.Second}); w.registry.Snapshot().TopicCount() > 0 {
		t.Error("a file above the maximum age was restored")
	}
	for limit, want := range map[time.Duration]time.Duration{0: 2 * time.Minute, time.Second: time.Second, time.Hour: time.Hour} {
		w := restoreFrom(t, file, config.Legacy{WarmRestartMaxAge: math.MaxInt64, WarmRestartLimit: limit})
		l := w.registry.Snapshot().Member("a", 0)
		if got := l.ExpiresAt().Sub(l.LastSeen()); got != want {
			t.Errorf("limit %s: the broker expires after %s, want %s", limit, got, want)
		}
	}
}

func TestDamagedVersion1IsRefused(t *testing.T) {
	file := contentOf(t, "testdata/0.1.0.snapshot")
	for i := range file {
		flipped := bytes.Clone(file)
		flipped[i] ^= 0x40
		if warmOptionsOf(new(config.Config)).validateFile(flipped) == nil || warmOptionsOf(new(config.Config)).validateFile(file[:i]) == nil {
			t.Fatalf("damage at byte %d is not noticed, want an error", i)
		}
	}
}

// Damaged data must not reach gob, which allocates maps of any size that the data claims.
func TestChecksumIsVerifiedBeforeDecoding(t *testing.T) {
	var content, file bytes.Buffer
	z, _ := gzip.NewWriterLevel(&file, gzip.NoCompression)
	if err := errors.Join(warmfile.Encode(io.MultiWriter(z, &content), nstest.Filled[warmfile.File](t)), z.Close()); err != nil {
		t.Fatal(err)
	}
	options := warmOptionsOf(new(config.Config))
	if err := options.validateFile(file.Bytes()); err != nil {
		t.Fatal(err)
	}
	fourBillion := []byte{0xfc, 0xfa, 0x31, 0x06, 0x73} // as gob encodes a size
	start := bytes.Index(file.Bytes(), content.Bytes())
	for i := range content.Len() - len(fourBillion) {
		damaged := bytes.Clone(file.Bytes())
		copy(damaged[start+i:], fourBillion)
		if err := options.validateFile(damaged); !errors.Is(err, gzip.ErrChecksum) {
			t.Fatalf("damage at byte %d: got %v, want %v", i, err, gzip.ErrChecksum)
		}
	}
}

func TestNewerSnapshotIsLeftUntouched(t *testing.T) {
	t.Parallel()
	for _, enabled := range []string{"true", "false"} {
		path := filepath.Join(t.TempDir(), warmFileName)
		files := map[string]string{
			path:          "fingerpost-registry 2\nunknown",
			path + ".bak": string(contentOf(t, "testdata/0.2.0.snapshot")),
		}
		for name, content := range files {
			writeFile(t, name, content)
		}
		s := startLive(t, map[string]string{"dataDir": filepath.Dir(path), "warmRestart.enabled": enabled})
		s.broker("a")
		if enabled == "true" {
			s.awaitMetrics("registry_persist_failing 1")
		}
		s.must(s.stop())
		for name, content := range files {
			if string(contentOf(t, name)) != content {
				t.Errorf("%s was changed", name)
			}
		}
		if !strings.Contains(s.log.String(), "newer release (format version 2) and is left untouched") {
			t.Errorf("want a warning about the newer format, got:\n%s", s.log)
		}
	}
}

// FuzzDecodeWarmFile also wraps its input in each format, so that mutations get past the checksums.
func FuzzDecodeWarmFile(f *testing.F) {
	version1 := contentOf(f, "testdata/0.1.0.snapshot")
	_, body1, _ := bytes.Cut(version1, []byte("\n"))
	var body bytes.Buffer
	if err := warmfile.Encode(&body, nstest.Filled[warmfile.File](f)); err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{version1, body1, contentOf(f, "testdata/0.2.0.snapshot"), body.Bytes()} {
		f.Add(seed)
	}

	options := warmOptionsOf(new(config.Config))
	z, _ := gzip.NewWriterLevel(nil, gzip.NoCompression)
	f.Fuzz(func(t *testing.T, data []byte) {
		head := fmt.Sprintf("fingerpost-registry 1 0 %d ", len(data))
		sealed := fmt.Appendf(nil, "%s%x\n%s", head, sha256.Sum256(append([]byte(head), data...)), data)
		var gzipped bytes.Buffer
		z.Reset(&gzipped)
		z.Write(data)
		z.Close()

		for _, file := range [][]byte{data, sealed, gzipped.Bytes()} {
			content, err := options.decode(file)
			if err != nil || content.Image == nil {
				continue
			}
			r := registry.New(registry.Options{})
			err = r.Restore(content.Image, registry.Cause{})
			if restored := r.Snapshot().Image().Members; len(restored) > len(content.Image.Members) {
				t.Errorf("restored %d members of %d: %v", len(restored), len(content.Image.Members), err)
			}
		}
	})
}

// FuzzRestoreImage restores arbitrary brokers and topics of the current format. It mutates the stored values as JSON,
// because few mutations of a gob are valid.
func FuzzRestoreImage(f *testing.F) {
	released, err := warmOptionsOf(new(config.Config)).decode(contentOf(f, "testdata/0.2.0.snapshot"))
	if err != nil {
		f.Fatal(err)
	}
	for _, image := range []warmfile.Image{warmfile.StoreImage(*released.Image), nstest.Filled[warmfile.Image](f)} {
		seed, err := json.Marshal(image)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var image warmfile.Image
		if json.Unmarshal(data, &image) != nil {
			return
		}
		r := registry.New(registry.Options{})
		err := r.Restore(new(warmfile.LoadImage(image)), registry.Cause{})
		if restored := r.Snapshot().Image().Members; len(restored) > len(image.Members) {
			t.Errorf("restored %d members of %d: %v", len(restored), len(image.Members), err)
		}
	})
}
