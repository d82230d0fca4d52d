package server

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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

func TestAnExpiredCertificateDoesNotHideAStaleMount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inUse := openChain(t, issuePEM("leaf", "ca", -60, 30), "").chain.Get()
		for _, isExpired := range []bool{false, true} {
			for _, reloadErr := range []error{nil, reload.ErrStaleMount} {
				err := inUse.checkHealth(reloadErr)
				saysExpired, saysStale := strings.Contains(fmt.Sprint(err), "has expired"), errors.Is(err, reload.ErrStaleMount)
				if saysExpired != isExpired || saysStale != (reloadErr != nil) {
					t.Errorf("expired: %v, stale mount: %v: got %v", isExpired, reloadErr != nil, err)
				}
			}
			time.Sleep(time.Until(certificateDay(31)))
		}
	})
}
