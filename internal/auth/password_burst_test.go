package auth

import (
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/crypto/bcrypt"
)

func TestRightPasswordsAtOnceAfterRestart(t *testing.T) {
	const signIns = 600
	hash, err := bcrypt.GenerateFromPassword([]byte("s3cret"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	for name, load := range map[string]struct{ users, addresses int }{
		"one user behind a proxy":      {1, 1},
		"many users behind a proxy":    {30, 1},
		"one user at many addresses":   {1, 199},
		"many users at many addresses": {30, 199},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPasswords()
				// With every slot taken, all sign-ins arrive before the first password is compared.
				slots := 0
				for p.queue.TryEnter() {
					slots++
				}
				var callers sync.WaitGroup
				var served atomic.Int32
				for i := range signIns {
					from, user := netip.AddrFrom4([4]byte{192, 0, 2, byte(i % load.addresses)}), fmt.Sprint("user", i%load.users)
					callers.Go(func() {
						if right, err := p.check(t.Context(), from, user, "s3cret", string(hash)); right && err == nil {
							served.Add(1)
						}
					})
				}
				synctest.Wait()
				for range slots {
					p.queue.Leave()
				}
				callers.Wait()
				if served.Load() != signIns {
					t.Errorf("%d of %d sign-ins were served", served.Load(), signIns)
				}
				for _, attempts := range p.attempts {
					if left := attempts.Tokens(); left < maxAttempts {
						t.Fatalf("right passwords left a caller %v of %d attempts", left, maxAttempts)
					}
				}
			})
		})
	}
}
