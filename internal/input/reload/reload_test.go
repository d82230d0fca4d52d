package reload

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/diskwait"
)

// While a file is invalid or missing, the last valid content stays in use. The error is logged
// once, and the file is read again even if it looks the same.
func TestFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f")
	put := func(text string) {
		t.Helper()
		if err := errors.Join(os.WriteFile(file, []byte(text), 0o600), os.Chtimes(file, time.Time{}, time.Unix(1e9, 0))); err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		read := func() (string, error) {
			b, err := os.ReadFile(file)
			if err == nil && !bytes.HasSuffix(b, []byte(".")) {
				err = errors.New("it is half written")
			}
			return string(b), err
		}
		logger := slog.New(slog.NewTextHandler(&log, nil))
		if _, err := New("test", logger, read, file, ""); err == nil {
			t.Error("a missing file was read")
		}
		put("one.")
		f, err := New("test", logger, read, file, "")
		if err != nil {
			t.Fatal(err)
		}
		put("second.")
		if got := f.Get(); got != "one." {
			t.Errorf("%q too early", got)
		}
		for _, x := range []struct{ text, want string }{{"second.", "second."}, {"third", "second."}, {"3rd..", "3rd.."}} {
			put(x.text)
			for range 3 {
				time.Sleep(CheckInterval)
				if got, err := f.Get(), f.Err(); got != x.want || (err == nil) != (x.text == x.want) {
					t.Errorf("%q: %q, %v", x.text, got, err)
				}
			}
		}
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
		time.Sleep(CheckInterval)
		if got := f.Get(); got != "3rd.." || f.Err() == nil {
			t.Errorf("without a file: %q", got)
		}
		if n := strings.Count(log.String(), "cannot be loaded"); n != 2 {
			t.Errorf("logged %d times: %s", n, &log)
		}
	})
}

// Callers wait for a slow disk. If it hangs, they get the earlier value, one read stays open, and Err says so.
func TestSlowAndHangingDisk(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f")
	synctest.Test(t, func(t *testing.T) {
		delays, reads := []time.Duration{0, time.Second, time.Minute}, 0
		f, _ := New("test", slog.New(slog.DiscardHandler), func() (int, error) {
			reads++
			time.Sleep(delays[reads-1])
			return reads, nil
		}, file)
		expect := func(want int, wantErr error) {
			t.Helper()
			time.Sleep(CheckInterval)
			var callers sync.WaitGroup
			for range 10 {
				callers.Go(func() {
					if got, err := f.Get(), f.Err(); got != want || !errors.Is(err, wantErr) {
						t.Errorf("got %d, %v, want %d, %v", got, err, want, wantErr)
					}
				})
			}
			callers.Wait()
		}
		for size, wantErr := range []error{nil, diskwait.ErrHangs} {
			if err := os.WriteFile(file, make([]byte, size), 0o600); err != nil {
				t.Fatal(err)
			}
			expect(2, wantErr)
		}
		expect(2, diskwait.ErrHangs)
		time.Sleep(time.Minute)
		expect(3, nil)
	})
}
