package diskwait

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestOperationHangsFromItsLimitUntilItsEnd(t *testing.T) {
	for takes, want := range map[time.Duration]error{59 * time.Second: nil, time.Hour: ErrHangs} {
		synctest.Test(t, func(t *testing.T) {
			var isReported atomic.Bool
			began := time.Now()
			o := Begin(time.Minute, func() { isReported.Store(true) })
			time.AfterFunc(takes, o.End)
			for range 2 {
				if err := o.Wait(); err != want || time.Since(began) != min(takes, time.Minute) {
					t.Errorf("work of %v: got %v after %v, want %v", takes, err, time.Since(began), want)
				}
			}
			time.Sleep(takes)
			if o.Hangs() || isReported.Load() != (want != nil) {
				t.Errorf("after work of %v: hangs %t, reported %t", takes, o.Hangs(), isReported.Load())
			}
		})
	}
}

func TestPauseOfTheProcessIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pauseEnd := time.Now().Add(time.Hour)
		startTimer := func(d time.Duration) <-chan time.Time { return time.After(max(d, time.Until(pauseEnd))) }
		o := begin(2*time.Second, nil, startTimer)
		time.AfterFunc(time.Hour+time.Second, o.End)
		if err := o.Wait(); err != nil {
			t.Error(err)
		}
	})
}

func TestSaverCatchesUpWithOneSave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			saver Saver
			state atomic.Int64
			saved []int64
		)
		diskResponds := make(chan struct{})
		save := func() {
			content := state.Load()
			<-diskResponds
			time.Sleep(time.Second)
			saved = append(saved, content)
		}
		for range 100 {
			state.Add(1)
			if err := saver.Save(save); err != ErrHangs {
				t.Errorf("got %v, want %v", err, ErrHangs)
			}
		}
		close(diskResponds)
		time.Sleep(time.Minute)
		state.Add(1)
		if err := saver.Save(save); err != nil || !slices.Equal(saved, []int64{1, 100, 101}) {
			t.Errorf("saved %v, %v; want the first, the last during the hang, and the one after it", saved, err)
		}
	})
}
