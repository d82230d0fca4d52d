package server

import (
	"errors"
	"os"
	"syscall"
	"testing"
)

func TestSaveStatus(t *testing.T) {
	var s saveStatus
	for _, x := range []struct {
		err  error
		says string
	}{
		{nil, ""},
		{&os.PathError{Op: "open", Path: "/secret", Err: syscall.ENOSPC}, "the last change could not be saved: no space left on device"},
		{errors.New("a path, /secret"), "the last change could not be saved: see the log"},
		{nil, ""},
	} {
		if err := s.record(x.err); !errors.Is(err, x.err) {
			t.Errorf("got %v, want %v", err, x.err)
		}
		if err := s.check(); x.says == "" && err != nil || x.says != "" && (err == nil || err.Error() != x.says) {
			t.Errorf("check returns %v, want %q", err, x.says)
		}
	}
}
