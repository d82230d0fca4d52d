package server

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"syscall"
	"time"

	"fingerpost/internal/diskwait"
)

// saveStatus records whether the saves of a file succeed.
type saveStatus struct {
	lastErr  atomic.Pointer[error]              // result of the last save
	newest   atomic.Pointer[diskwait.Operation] // the running or last save
	observer saveObserver                       // may be nil
}

// maxSaveTime is how long a save may run before its health check fails.
const maxSaveTime = 45 * time.Second

// begin notes that a save of the file runs until the returned operation ends. Saves must not overlap.
func (s *saveStatus) begin(path string, log *slog.Logger) *diskwait.Operation {
	save := diskwait.Begin(maxSaveTime, func() {
		log.Error("a file is not saved yet", "file", path, "after", maxSaveTime, "err", diskwait.ErrHangs)
	})
	s.newest.Store(save)
	return save
}

func (s *saveStatus) hangs() bool { return s.newest.Load().Hangs() }

// saveObserver receives the duration and the result of each save.
type saveObserver interface {
	RecordDuration(took time.Duration)
	RecordResult(err error)
}

// runAndRecord calls save, records its duration and result, and returns the result.
func (s *saveStatus) runAndRecord(save func() error) error {
	began := time.Now()
	return s.recordWithDuration(began, save())
}

// recordWithDuration is like [saveStatus.record], and also records the duration of the save.
func (s *saveStatus) recordWithDuration(began time.Time, err error) error {
	if s.observer != nil {
		s.observer.RecordDuration(time.Since(began))
	}
	return s.record(err)
}

// record stores and returns err, the result of a save or of a preparatory step such as locking the file.
func (s *saveStatus) record(err error) error {
	s.lastErr.Store(&err)
	if s.observer != nil {
		s.observer.RecordResult(err)
	}
	return err
}

// check is a health check that fails if the last save failed or hangs. Its error contains no file path,
// because anonymous HTTP clients can see it.
func (s *saveStatus) check() error {
	if s.hangs() {
		return fmt.Errorf("the last change is not saved yet: %w", diskwait.ErrHangs)
	}
	last := s.lastErr.Load()
	if last == nil || *last == nil {
		return nil
	}
	reason := "see the log"
	if e, ok := errors.AsType[syscall.Errno](*last); ok {
		reason = e.Error()
	}
	return fmt.Errorf("the last change could not be saved: %s", reason)
}
