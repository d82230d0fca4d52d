package auth

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"
)

// withKnownPassword returns passwords that have accepted "s3cret", and a function that tries one.
func withKnownPassword(t *testing.T) (*passwords, func(password string) error) {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte("s3cret"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	p := newPasswords()
	try := func(password string) error {
		_, err := p.check(t.Context(), here, "ops", password, string(hash))
		return err
	}
	if err := try("s3cret"); err != nil {
		t.Fatal(err)
	}
	return p, try
}

func TestGuessesCountWhileTheyWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, try := withKnownPassword(t)
		var guesses sync.WaitGroup
		defer guesses.Wait()
		for p.queue.TryEnter() {
			defer p.queue.Leave()
		}
		for i := range maxAttempts {
			guesses.Go(func() { try(fmt.Sprint("guess", i)) })
		}
		synctest.Wait()
		if err := try("s3cret"); !errors.Is(err, ErrTooMany) {
			t.Errorf("the right password after five waiting guesses: %v", err)
		}
	})
}

func TestRightPasswordNeitherTakesNorGivesAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, try := withKnownPassword(t)
		for i := range maxAttempts {
			if err := errors.Join(try("s3cret"), try(fmt.Sprint("guess", i))); err != nil {
				t.Fatalf("attempt %d: %v", i+1, err)
			}
		}
		for _, password := range []string{"s3cret", "guess0", "another"} {
			if err := try(password); !errors.Is(err, ErrTooMany) {
				t.Errorf("%s: %v", password, err)
			}
		}
		time.Sleep(AttemptInterval)
		if err := try("s3cret"); err != nil {
			t.Errorf("after the wait: %v", err)
		}
	})
}
