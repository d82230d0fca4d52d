package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// stopSteps are the functions that stop the components of a server, in the order in which the components started.
type stopSteps []stopStep

type stopStep struct {
	name string
	stop func(context.Context) error
}

const (
	// stopGracePeriod is the extra time that a step gets after the deadline, for example to force
	// connections closed.
	stopGracePeriod = time.Second
	// graceTimerCount is the number of short timers into which the grace period is split.
	graceTimerCount = 20
)

func (s *stopSteps) add(name string, stop func(context.Context) error) {
	*s = append(*s, stopStep{name, stop})
}

// runInReverse runs the steps, last one first, under the deadline of ctx. A step that fails or
// times out is named in the error, and the remaining steps still run.
func (s *stopSteps) runInReverse(ctx context.Context) error {
	var errs []error
	for _, st := range slices.Backward(*s) {
		if err := st.run(ctx); err != nil {
			errs = append(errs, fmt.Errorf("stop %s: %w", st.name, err))
		}
	}
	*s = nil
	return errors.Join(errs...)
}

var errHung = errors.New("did not end in time")

// run calls the step's stop function. If the function times out, it continues in the background and run returns errHung.
func (st stopStep) run(ctx context.Context) error {
	done := make(chan error, 1)
	go func() { done <- st.stop(ctx) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	return waitForGracePeriod(done, time.After)
}

// waitForGracePeriod waits up to stopGracePeriod for a step's result. A pause of the whole process,
// for example from CPU throttling, should not use up that time. The wait is therefore a series of
// short timers: however long a pause lasts, only one of them expires during it.
func waitForGracePeriod(done <-chan error, startTimer func(time.Duration) <-chan time.Time) error {
	for range graceTimerCount {
		select {
		case err := <-done:
			return err
		case <-startTimer(stopGracePeriod / graceTimerCount):
		}
	}
	return errHung
}
