package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/crypto/bcrypt"
	"golang.org/x/time/rate"

	"fingerpost/internal/admission/share"
)

// ErrTooMany is returned for a password that was not checked, because too many others were tried
// before.
var ErrTooMany = errors.New("too many wrong passwords")

// AttemptInterval is how often an address can try a password of a user, after maxAttempts at once.
const AttemptInterval = 12 * time.Second

const (
	maxAttempts = 5
	// maxResults is from how many results on the wrong ones are forgotten.
	maxResults = 1024
	// unknownHash is compared for an unknown name, which thereby takes as long as a wrong password.
	unknownHash = "$2a$10$aeI9ASvH0yYyiXviE8OBfe9H5v9dFkhC3XL2PRNIk19103RLdxcdi"
)

// passwords checks passwords.
type passwords struct {
	queue *share.Queue // a bcrypt comparison takes some 50 ms by design

	mu sync.Mutex
	// results says which passwords were right. Whoever repeats one learns nothing new, so that is no
	// attempt.
	results map[string]bool
	// attempts limits the attempts of an address at a user.
	attempts map[string]*rate.Limiter
}

func newPasswords() *passwords {
	return &passwords{queue: share.NewQueue(2), results: make(map[string]bool), attempts: make(map[string]*rate.Limiter)}
}

// Password returns the principal with this name and password, ErrUnknown or ErrTooMany. It may
// wait for other comparisons until ctx ends. from is the caller's address.
func (k *Authenticator) Password(ctx context.Context, from netip.Addr, name, password string) (Principal, error) {
	if k.opts.UsersFile == "" {
		return Principal{}, ErrUnknown
	}
	user, known := k.lookup("user:" + name)
	right, err := k.passwords.check(ctx, from, name, password, cmp.Or(user.hash, unknownHash))
	if err == nil && !(right && known) {
		err = ErrUnknown
	}
	if err != nil {
		return Principal{}, err
	}
	return user.Principal, nil
}

// check reports whether a password belongs to a hash.
func (p *passwords) check(ctx context.Context, from netip.Addr, name, password, hash string) (right bool, err error) {
	key := hashOf(fmt.Sprintf("%s %q %s", hash, name, password))
	if right, known := p.result(key); known {
		return right, nil
	}
	if err := p.queue.Enter(ctx, from, time.Minute); err != nil {
		return false, err
	}
	defer p.queue.Leave()
	if right, known := p.result(key); known { // the same password was before this one in the queue
		return right, nil
	}
	attempts := hashOf(fmt.Sprint(share.Group(from), name))
	if !p.attempt(attempts) {
		return false, ErrTooMany
	}
	right = bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
	p.mu.Lock()
	defer p.mu.Unlock()
	if right {
		delete(p.attempts, attempts)
	}
	if len(p.results) >= maxResults {
		maps.DeleteFunc(p.results, func(_ string, right bool) bool { return !right })
	}
	p.results[key] = right
	return right, nil
}

// result returns the result of an earlier check.
func (p *passwords) result(key string) (right, known bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	right, known = p.results[key]
	return right, known
}

// attempt counts an attempt and reports whether it is allowed.
func (p *passwords) attempt(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.attempts, func(_ string, l *rate.Limiter) bool { return l.Tokens() >= maxAttempts })
	if p.attempts[key] == nil {
		p.attempts[key] = rate.NewLimiter(rate.Every(AttemptInterval), maxAttempts)
	}
	return p.attempts[key].Allow()
}
