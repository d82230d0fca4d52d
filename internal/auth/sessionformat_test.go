package auth

import (
	"os"
	"testing"
)

func TestSessionsOfALaterFormatAreLeftUntouched(t *testing.T) {
	const content = `{"version":2,"sessions":[]}`
	s, admin := newSessions(t, t.TempDir())
	if err := os.WriteFile(s.File, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	secret, _ := s.Start(admin)
	if _, _, ok := s.Lookup(secret); !ok {
		t.Error("there is no session")
	}
	if got, err := os.ReadFile(s.File); string(got) != content {
		t.Errorf("the file has %q, %v", got, err)
	}
}
