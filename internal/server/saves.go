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
	lastErr  atomic.Pointer[error] // of the last save
	observer saveObserver          // may be nil
}

// saveObserver is told of the duration of each save, and of each result.
type saveObserver interface {
	Observe(took time.Duration)
	Count(err error)
}

// runAndRecord saves, and records and returns the result.
func (s *saveStatus) runAndRecord(save func() error) error {
	began := time.Now()
	return s.recordSince(began, save())
}

// recordSince is record for a save that began at the given time.
func (s *saveStatus) recordSince(began time.Time, err error) error {
	if s.observer != nil {
		s.observer.Observe(time.Since(began))
	}
	return s.record(err)
}

// record records and returns the result of a save, or of a step that a save needs.
func (s *saveStatus) record(err error) error {
	s.lastErr.Store(&err)
	if s.observer != nil {
		s.observer.Count(err)
	}
	return err
}

// check returns an error if the last save failed. It is shown to everybody, so it contains no
// path.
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
