package handlers

import (
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fingerpost/internal/admission/share"
	"fingerpost/internal/auth"
)

// Callers with a valid credential wait for nobody else. What follows bounds what all others can use
// together, and gives each address a share of it.

const (
	// turnTimeout is how long a request waits for its turn.
	turnTimeout = 5 * time.Second
	// maxUnread is the maximum size of large responses that are being read without a credential.
	maxUnread = 32 << 20
)

// limits are the limits that a server's owner can choose.
type limits struct {
	// bodyTimeout is how long a request body may take to arrive, anonymousBodyTimeout the same without a credential.
	bodyTimeout, anonymousBodyTimeout time.Duration
	// longPolls is the maximum number of long polls, watches that of websockets and streams.
	longPolls, watches int
	// watchesPerAddress, unless 0, is the maximum for each address, with or without a credential.
	watchesPerAddress int
	// writeDelay, unless nil, counts a write, and returns how long its caller must wait if there were too many.
	writeDelay func(*call) time.Duration
	// loginDelay is the same for a password that is about to be checked, or a credential that has failed.
	loginDelay func(from netip.Addr, failed bool) time.Duration
}

// defaultLimits returns the built-in limits, with a maximum for websockets and streams.
func defaultLimits(watches int) limits {
	return limits{bodyTimeout: 30 * time.Second, anonymousBodyTimeout: 5 * time.Second, longPolls: 20_000, watches: watches}
}

// known reports whether the caller has a valid credential. If none is needed for changes, everybody
// is known.
func (c *call) known() bool {
	return c.who.Role == auth.Admin || c.who.Method != "" && c.who.Method != auth.Anonymous
}

// TakeTurn waits until the server may compute something for the caller. That happens as many times at once as
// there are processors, and as many times for those with a credential, so that brokers do not wait behind it.
func (c *call) TakeTurn() error {
	if c.turn != nil {
		return nil
	}
	turns := c.srv.turns
	if c.known() {
		turns = c.srv.knownTurns
	}
	if !turns.TryEnter() && turns.Enter(c.r.Context(), c.address(), turnTimeout) != nil {
		return &problem{code: "overloaded", retryAfter: time.Second}
	}
	c.turn = turns
	return nil
}

// EndTurn ends the turn, if the caller has one. It must be called before the server waits for the
// caller or for a change.
func (c *call) EndTurn() {
	if c.turn != nil {
		c.turn.Leave()
		c.turn = nil
	}
}

// outsideTurn runs a slow request to another server, during which others may have the caller's turn. It refreshes
// the snapshot.
func outsideTurn[T any](c *call, fetch func() (T, error)) (T, error) {
	hadTurn := c.turn != nil
	c.EndTurn()
	result, err := fetch()
	if hadTurn && err == nil {
		err = c.TakeTurn()
	}
	c.Refresh()
	return result, err
}

// quota bounds how many watches or long polls are open at the same time. Without a credential,
// half of them can be open, and a tenth from one address.
type quota struct {
	limit int
	// perAddress, unless 0, replaces the tenth and also applies to callers with a credential.
	perAddress int

	mu        sync.Mutex
	open      int
	anonymous int
	from      map[netip.Addr]int // those that are limited by address, see [share.Group]
}

func newQuota(limit, perAddress int) quota {
	return quota{limit: limit, perAddress: perAddress, from: make(map[netip.Addr]int)}
}

// take counts a watch or long poll, which the caller must end.
func (q *quota) take(c *call) (end func(), err error) {
	known, from, most := c.known(), share.Group(c.address()), max(q.limit/10, 1)
	q.mu.Lock()
	defer q.mu.Unlock()
	var refused *problem
	switch {
	case q.open >= q.limit || !known && q.anonymous >= (q.limit+1)/2:
		refused = newProblem("too-many-watchers", "The server has reached its maximum of {max} such requests.", "max", q.open)
	case q.perAddress > 0 && q.from[from] >= q.perAddress:
		refused = newProblem("too-many-watchers", "This address has reached its maximum of {max} such requests.", "max", q.perAddress)
	case q.perAddress == 0 && !known && q.from[from] >= most:
		refused = newProblem("too-many-watchers", "This address has reached its maximum of {max} such requests without a credential.",
			"max", most)
	}
	if refused != nil {
		refused.retryAfter = 5 * time.Second
		return nil, refused
	}
	count := func(n int) {
		q.open += n
		if !known {
			q.anonymous += n
		}
		if !known || q.perAddress > 0 {
			if q.from[from] += n; q.from[from] == 0 {
				delete(q.from, from)
			}
		}
	}
	count(1)
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		count(-1)
	}, nil
}

func (q *quota) count() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.open
}

// unread has the large responses that are being read without a credential. If they need too much
// memory, the oldest is interrupted.
type unread struct {
	mu     sync.Mutex
	size   int
	oldest []*unreadBody
}

type unreadBody struct {
	size int
	rc   *http.ResponseController
}

// add adds a response, which must be removed when it has been read.
func (u *unread) add(b *unreadBody) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.oldest = append(u.oldest, b)
	for u.size += b.size; u.size > maxUnread && len(u.oldest) > 1; u.oldest = u.oldest[1:] {
		_ = u.oldest[0].rc.SetWriteDeadline(time.Unix(1, 0)) // always supported
		u.size -= u.oldest[0].size
	}
}

func (u *unread) remove(b *unreadBody) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if i := slices.Index(u.oldest, b); i >= 0 {
		u.oldest = slices.Delete(u.oldest, i, i+1)
		u.size -= b.size
	}
}

// whileUnread calls write, which needs size bytes until the client has read the response.
func (c *call) whileUnread(size int, write func()) {
	if !c.known() && size > writeBuffer {
		b := &unreadBody{size: size, rc: http.NewResponseController(c.ResponseWriter)}
		c.srv.unread.add(b)
		defer c.srv.unread.remove(b)
	}
	write()
}

// writeBody writes the whole body after the header.
func (c *call) writeBody(body []byte) {
	c.whileUnread(len(body), func() { _, _ = c.ResponseWriter.Write(body) }) // the client may have disconnected
}
