package reload

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"
)

// CheckInterval is the shortest time between two checks of the files. They are checked when the
// value is used.
const CheckInterval = time.Second

// Files is a value read from files. It is read again when a file changes; if that fails, the last
// valid value stays in use and the files are tried again. Its methods may be called concurrently.
type Files[T any] struct {
	name  string
	log   *slog.Logger
	read  func() (T, error)
	files []string
	// mountPoints are the files that are mounted alone.
	mountPoints []fileMount

	mu        sync.Mutex
	value     T
	err       error  // error of the last read, or nil
	mountErr  error  // set while a mount hides the replacement of a file
	lastStat  string // sizes and times of the files when last read
	checkedAt time.Time
}

// New reads the files. name is the name of the value in the log. Empty file names are ignored.
func New[T any](what string, log *slog.Logger, read func() (T, error), names ...string) (*Files[T], error) {
	f := &Files[T]{name: what, log: log, read: read, files: names, mountPoints: mountedAlone(names), checkedAt: time.Now()}
	f.lastStat = f.stat()
	f.value, f.err = read()
	f.updateMountErr()
	return f, f.err
}

// Get returns the value.
func (f *Files[T]) Get() T {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.checkedAt) < CheckInterval {
		return f.value
	}
	f.checkedAt = time.Now()
	f.updateMountErr()
	// After an error the files are read again even if they look the same: a change of
	// permissions is not visible.
	seen := f.stat()
	if seen == f.lastStat && f.err == nil {
		return f.value
	}
	f.lastStat = seen
	value, err := f.read()
	switch {
	case err == nil:
		f.value = value
		f.log.Info("changed files were loaded", "what", f.name)
	case f.err == nil || f.err.Error() != err.Error():
		f.log.Error("changed files cannot be loaded; the old content stays in use", "what", f.name, "err", err)
	}
	f.err = err
	return f.value
}

func (f *Files[T]) updateMountErr() {
	err := checkMounts(f.mountPoints)
	if err != nil && f.mountErr == nil {
		f.log.Error("a mount hides the replacement of a file", "what", f.name, "err", err)
	}
	f.mountErr = err
}

// Err returns nil if the current files are in use, and otherwise the reason why they are not.
func (f *Files[T]) Err() error {
	f.Get()
	f.mu.Lock()
	defer f.mu.Unlock()
	return cmp.Or(f.err, f.mountErr)
}

// stat returns a text that changes when a file does.
func (f *Files[T]) stat() string {
	var text strings.Builder
	for _, name := range f.files {
		if name == "" {
			continue
		}
		if info, err := os.Stat(name); err != nil {
			text.WriteString(err.Error())
		} else {
			fmt.Fprintln(&text, info.Size(), info.ModTime().UnixNano())
		}
	}
	return text.String()
}
