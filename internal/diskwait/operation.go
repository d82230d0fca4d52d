package diskwait

import (
	"errors"
	"sync"
	"time"
)

// ErrHangs means that an [Operation] has not ended in time.
var ErrHangs = errors.New("the disk does not respond")

// timerCount is the number of short timers into which a limit is split. However long the process gets no CPU time,
// only one of them expires meanwhile, so such a pause is not blamed on the disk.
const timerCount = 20

// Operation is work on a disk. It counts as hanging from when it exceeds its time limit until it ends. Its methods may be
// called concurrently.
type Operation struct {
	ended, overdue chan struct{}
	watcher        sync.WaitGroup
}

// Begin returns an operation that lasts until [Operation.End]. report, if not nil, is called once if it hangs.
func Begin(limit time.Duration, report func()) *Operation {
	return begin(limit, report, time.After)
}

func begin(limit time.Duration, report func(), startTimer func(time.Duration) <-chan time.Time) *Operation {
	o := &Operation{ended: make(chan struct{}), overdue: make(chan struct{})}
	o.watcher.Go(func() {
		for range timerCount {
			select {
			case <-o.ended:
				return
			case <-startTimer(limit / timerCount):
			}
		}
		close(o.overdue)
		if report != nil {
			report()
		}
	})
	return o
}

// End ends the operation. It must be called once.
func (o *Operation) End() {
	close(o.ended)
	o.watcher.Wait()
}

// Wait returns nil when the operation has ended, or [ErrHangs] as soon as it hangs.
func (o *Operation) Wait() error {
	select {
	case <-o.ended:
	case <-o.overdue:
	}
	if o.Hangs() {
		return ErrHangs
	}
	return nil
}

// Hangs reports whether the operation has exceeded its limit and still runs. A nil operation does not hang.
func (o *Operation) Hangs() bool {
	return o != nil && isClosed(o.overdue) && !isClosed(o.ended)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
