package server

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStepsStopInReverse(t *testing.T) {
	s := stopSteps{}
	var order []string
	for _, name := range []string{"one", "two", "three"} {
		s.add(name, func(context.Context) error {
			order = append(order, name)
			if name == "two" {
				return errors.New("no")
			}
			return nil
		})
	}
	err := s.runInReverse(t.Context())
	if err == nil || err.Error() != "stop two: no" {
		t.Errorf("got %v, want the error of step two", err)
	}
	if !slices.Equal(order, []string{"three", "two", "one"}) {
		t.Errorf("stopped in the order %v, want three, two, one", order)
	}
	if err := s.runInReverse(t.Context()); err != nil || len(order) != 3 {
		t.Errorf("stopped twice: %v, %v, want no error and each step run once", order, err)
	}
}

// A step that hangs is abandoned and named in the error. The remaining steps still run.
func TestStepThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := stopSteps{}
		release, last := make(chan struct{}), false
		s.add("last", func(context.Context) error { last = true; return nil })
		s.add("hung", func(context.Context) error { <-release; return nil })
		s.add("slow", func(ctx context.Context) error { // returns at the deadline
			<-ctx.Done()
			return ctx.Err()
		})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		began := time.Now()
		err := s.runInReverse(ctx)
		if took := time.Since(began); took != 10*time.Second+stopGracePeriod {
			t.Errorf("it took %v, want %v", took, 10*time.Second+stopGracePeriod)
		}
		if !errors.Is(err, errHung) || !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "stop hung: ") || !strings.Contains(err.Error(), "stop slow: ") {
			t.Errorf("got %v, want the timeouts of the steps hung and slow", err)
		}
		if !last {
			t.Error("the step after the hung one was not taken")
		}
		close(release)
	})
}

// If the process gets no CPU for a while, a timer expires before the step has had a chance to run.
func TestPauseIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done, paused := make(chan error, 1), false
		time.AfterFunc(stopGracePeriod/2, func() { done <- nil })
		after := func(d time.Duration) <-chan time.Time {
			if !paused {
				paused, d = true, 0
			}
			return time.After(d)
		}
		if err := waitForGracePeriod(done, after); err != nil {
			t.Error(err)
		}
	})
}
