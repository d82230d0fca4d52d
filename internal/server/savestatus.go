package server

import (
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"time"
)

// saveStatus records whether the saves of a file succeed.
type saveStatus struct {
	lastErr  atomic.Pointer[error] // result of the last save
	observer saveObserver          // may be nil
}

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

// check is a health check that fails if the last save failed. Its error contains no file path,
// because anonymous HTTP clients can see it.
func (s *saveStatus) check() error {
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
