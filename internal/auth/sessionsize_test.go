package auth

import (
	"errors"
	"os"
	"testing"
)

func TestOversizedSessionsFileIsLeftUntouched(t *testing.T) {
	s, admin := newSessions(t, t.TempDir())
	if err := errors.Join(os.WriteFile(s.File, nil, 0o600), os.Truncate(s.File, maxSessionsFile+1)); err != nil {
		t.Fatal(err)
	}
	secret, _ := s.Start(admin)
	if _, _, ok := s.Lookup(secret); !ok {
		t.Error("there is no session")
	}
	if info, err := os.Stat(s.File); err != nil || info.Size() != maxSessionsFile+1 {
		t.Errorf("the file was changed: %v", err)
	}
}
