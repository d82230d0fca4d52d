package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/auth"
)

// Anonymous callers get only half of the watches, even from many addresses.
func TestHalfOfTheWatchesAreReserved(t *testing.T) {
	q := newQuota(4, 0)
	for i, x := range []struct {
		method     auth.Method
		isAdmitted bool
	}{{auth.Anonymous, true}, {auth.Anonymous, true}, {auth.Anonymous, false}, {auth.Token, true}, {auth.Token, true}, {auth.Token, false}} {
		request := &http.Request{RemoteAddr: fmt.Sprintf("10.0.0.%d:1", i)}
		_, err := q.acquire(&Call{Request: request, Caller: auth.Principal{Method: x.method}})
		if (err == nil) != x.isAdmitted {
			t.Errorf("caller %d: got %v, want admitted: %t", i, err, x.isAdmitted)
		}
	}
}

// abortRecorder records whether its response was aborted with a write deadline in the past.
type abortRecorder struct {
	http.ResponseWriter
	isAborted bool
}

func (r *abortRecorder) SetWriteDeadline(deadline time.Time) error {
	r.isAborted = !deadline.IsZero() && deadline.Before(time.Now())
	return nil
}

// Only two of the five overlapping responses fit into maxInFlightBytes. The test runs two rounds to check that every
// response of the first round, aborted or not, has released its bytes exactly once.
func TestOldestResponsesAreAbortedAndAllAreReleased(t *testing.T) {
	var srv Server
	var writeOverlapping func(writers []abortRecorder)
	writeOverlapping = func(writers []abortRecorder) {
		if len(writers) > 0 {
			c := &Call{ResponseWriter: &writers[0], srv: &srv}
			c.WithResponseBudget(maxInFlightBytes/2, func() { writeOverlapping(writers[1:]) })
		}
	}
	var rounds [2][5]abortRecorder
	for round := range rounds {
		writeOverlapping(rounds[round][:])
	}
	for round, writers := range rounds {
		for i, w := range writers {
			if want := i < 3; w.isAborted != want {
				t.Errorf("round %d, response %d: aborted = %t, want %t", round, i, w.isAborted, want)
			}
		}
	}
}

type deadlineRecorder struct {
	http.ResponseWriter
	writeDeadline time.Time
}

func (r *deadlineRecorder) SetWriteDeadline(deadline time.Time) error {
	r.writeDeadline = deadline
	return nil
}

func TestSlowHTTP2BodyLeavesTimeForTheResponse(t *testing.T) {
	w, bodyDeadline := new(deadlineRecorder), time.Now().Add(bodyTimeout)
	c := &Call{ResponseWriter: w, Request: &http.Request{ProtoMajor: 2}}
	_ = c.setBodyDeadline(bodyDeadline)
	if left := w.writeDeadline.Sub(bodyDeadline); left < time.Second {
		t.Errorf("the stream is reset %v after the body's deadline, want time for status 408", left)
	}
}

func TestEachPartOfAnHTTP2ResponseRenewsTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &deadlineRecorder{ResponseWriter: httptest.NewRecorder()}
		c := &Call{ResponseWriter: w, Request: &http.Request{ProtoMajor: 2}, srv: new(Server)}
		c.sendParts(nil, func(yield func([]byte) bool) {
			for range 4 {
				time.Sleep(httpconn.WriteTimeout / 2)
				yield(make([]byte, copyBufferSize))
			}
		})
		if left := time.Until(w.writeDeadline); left != httpconn.WriteTimeout {
			t.Errorf("the reader has %v for the last part, want %v", left, httpconn.WriteTimeout)
		}
	})
}
