package server

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"fingerpost/internal/input/reload"
)

func TestCredentialsCheckNamesTheCauseWithoutAPath(t *testing.T) {
	for want, reloadErr := range map[string]error{
		"<nil>":                                nil,
		"the file cannot be loaded":            errors.New("/private/tokens line 1 is invalid"),
		"the file is mounted as a single file": fmt.Errorf("/private/tokens %w", reload.ErrStaleMount),
		"mount the file's folder instead":      errors.Join(errors.New("/private/users"), reload.ErrStaleMount),
	} {
		var n node
		n.addCredentialFile("the file", func() error { return reloadErr })
		if got := fmt.Sprint(n.checkCredentials()); !strings.Contains(got, want) || strings.Contains(got, "private") {
			t.Errorf("got %q, want %q in it and no path", got, want)
		}
	}
}
