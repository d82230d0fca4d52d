package heldfile

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetry(t *testing.T) {
	const moment = 300 * time.Millisecond
	deniedRename := &os.LinkError{Op: "rename", Err: accessDenied}
	for name, c := range map[string]struct {
		system       string
		err          error
		lasts, waits time.Duration
	}{
		"a reader":            {system: "windows", err: deniedRename, lasts: moment, waits: moment},
		"an exclusive reader": {system: "windows", err: &os.PathError{Err: sharingViolation}, lasts: moment, waits: moment},
		"a reader that stays": {system: "windows", err: deniedRename, lasts: time.Hour, waits: patience},
		"no right to read":    {system: "windows", err: &os.PathError{Err: accessDenied}, lasts: moment},
		"an I/O error":        {system: "linux", err: deniedRename, lasts: moment},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			operation := func() error {
				if time.Since(start) < c.lasts {
					return c.err
				}
				return nil
			}
			err := retry(c.system, operation)
			if want := operation(); !errors.Is(err, want) || time.Since(start) != c.waits {
				t.Errorf("%s: %v after %v, want %v after %v", name, err, time.Since(start), want, c.waits)
			}
		})
	}
}
