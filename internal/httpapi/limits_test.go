package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"fingerpost/internal/auth"
)

// From many addresses too, half of the watches are for callers with a credential.
func TestHalfOfTheWatches(t *testing.T) {
	q := newQuota(4, 0)
	for i, x := range []struct {
		method auth.Method
		free   bool
	}{{auth.Anonymous, true}, {auth.Anonymous, true}, {auth.Anonymous, false}, {auth.Token, true}, {auth.Token, true}, {auth.Token, false}} {
		_, err := q.acquire(&Call{Request: &http.Request{RemoteAddr: fmt.Sprintf("10.0.0.%d:1", i)}, Who: auth.Principal{Method: x.method}})
		if (err == nil) != x.free {
			t.Errorf("caller %d: %v", i, err)
		}
	}
}

// A response counts as unread only until it has been written, also if it was interrupted.
func TestUnreadResponsesAreReleased(t *testing.T) {
	var u inFlightResponses
	bodies := make([]*inFlightResponse, 5)
	for i := range bodies {
		bodies[i] = &inFlightResponse{size: maxInFlightBytes / 2, rc: http.NewResponseController(httptest.NewRecorder())}
		u.add(bodies[i])
	}
	if u.size != maxInFlightBytes {
		t.Errorf("%d bytes are held", u.size)
	}
	for _, b := range bodies {
		u.remove(b)
	}
	if u.size != 0 || len(u.queue) != 0 {
		t.Errorf("left: %d bytes of %d responses", u.size, len(u.queue))
	}
}
