package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// stopSteps are the functions that stop the parts of a server, in the order in which the parts were
// started.
type stopSteps []stopStep

type stopStep struct {
	name string
	stop func(context.Context) error
}

// stopMargin is how long a step may take after the deadline, to close what it was waiting for.
const (
	stopMargin   = time.Second
	marginSlices = 20
)

// add adds a step.
func (s *stopSteps) add(name string, stop func(context.Context) error) {
	*s = append(*s, stopStep{name, stop})
}

// stop runs the steps in reverse order under the deadline of ctx. The error names the steps that
// failed or did not end; the others run all the same.
func (s *stopSteps) stop(ctx context.Context) error {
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

// run runs a step. If it does not end in time, it continues in the background.
func (st stopStep) run(ctx context.Context) error {
	done := make(chan error, 1)
	go func() { done <- st.stop(ctx) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	return awaitMargin(done, time.After)
}

// awaitMargin waits for a step's result for stopMargin. That passes in slices, so that a time in which the
// process got no CPU counts as only one of them.
func awaitMargin(done <-chan error, after func(time.Duration) <-chan time.Time) error {
	for range marginSlices {
		select {
		case err := <-done:
			return err
		case <-after(stopMargin / marginSlices):
		}
	}
	return errHung
}
