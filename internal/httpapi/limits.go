package httpapi

import (
	"bytes"
	"io"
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
	// slotTimeout is how long a request waits for a slot.
	slotTimeout = 5 * time.Second
	// The values of [DefaultLimits].
	bodyTimeout          = 30 * time.Second
	anonymousBodyTimeout = 5 * time.Second
	maxLongPolls         = 20_000
	// maxUnread is the maximum size of large responses that are being read without a credential.
	maxUnread = 32 << 20
)

// Limits are the limits that a server's owner can choose.
type Limits struct {
	// BodyTimeout is how long a request body may take to arrive, AnonymousBodyTimeout the same without a credential.
	BodyTimeout, AnonymousBodyTimeout time.Duration
	// LongPolls is the maximum number of long polls, Watches that of websockets and streams.
	LongPolls, Watches int
	// WatchesPerAddress, unless 0, is the maximum for each address, with or without a credential.
	WatchesPerAddress int
	// WriteDelay, unless nil, counts a write, and returns how long its caller must wait if there were too many.
	WriteDelay func(*Call) time.Duration
	// LoginDelay is the same for a password that is about to be checked, or a credential that has failed.
	LoginDelay func(from netip.Addr, failed bool) time.Duration
}

// DefaultLimits returns the built-in limits, with a maximum for websockets and streams.
func DefaultLimits(watches int) Limits {
	return Limits{BodyTimeout: bodyTimeout, AnonymousBodyTimeout: anonymousBodyTimeout, LongPolls: maxLongPolls, Watches: watches}
}

// known reports whether the caller has a valid credential. If none is needed for changes, everybody
// is known.
func (c *Call) known() bool {
	return c.Who.Role == auth.Admin || c.Who.Method != "" && c.Who.Method != auth.Anonymous
}

// AcquireSlot waits for a concurrency slot, which a request needs to compute a response. Anonymous and authenticated
// callers each have one slot per processor, so that a flood of anonymous reads does not delay brokers.
func (c *Call) AcquireSlot() error {
	if c.slot != nil {
		return nil
	}
	slots := c.srv.Slots(c.known())
	if !slots.TryEnter() && slots.Enter(c.Request.Context(), c.Address(), slotTimeout) != nil {
		return &Problem{Code: "overloaded", RetryAfter: time.Second}
	}
	c.slot = slots
	return nil
}

// Slots returns the queue for the slots of authenticated or of anonymous callers.
func (s *Server) Slots(authenticated bool) *share.Queue {
	if authenticated {
		return s.authenticatedSlots
	}
	return s.anonymousSlots
}

// ReleaseSlot releases the slot, if the caller has one. It must be called before the server waits for the
// caller or for a change.
func (c *Call) ReleaseSlot() {
	if c.slot != nil {
		c.slot.Leave()
		c.slot = nil
	}
}

// WithoutSlot runs a slow request to another server, during which others may have the caller's slot. It refreshes
// the snapshot.
func WithoutSlot[T any](c *Call, fetch func() (T, error)) (T, error) {
	hadSlot := c.slot != nil
	c.ReleaseSlot()
	result, err := fetch()
	if hadSlot && err == nil {
		err = c.AcquireSlot()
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
func (q *quota) take(c *Call) (end func(), err error) {
	known, from, most := c.known(), share.Group(c.Address()), max(q.limit/10, 1)
	q.mu.Lock()
	defer q.mu.Unlock()
	var refused *Problem
	switch {
	case q.open >= q.limit || !known && q.anonymous >= (q.limit+1)/2:
		refused = NewProblem("too-many-watchers", "The server has reached its maximum of {max} such requests.", "max", q.open)
	case q.perAddress > 0 && q.from[from] >= q.perAddress:
		refused = NewProblem("too-many-watchers", "This address has reached its maximum of {max} such requests.", "max", q.perAddress)
	case q.perAddress == 0 && !known && q.from[from] >= most:
		refused = NewProblem("too-many-watchers", "This address has reached its maximum of {max} such requests without a credential.",
			"max", most)
	}
	if refused != nil {
		refused.RetryAfter = 5 * time.Second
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

// WhileUnread calls write, which needs size bytes until the client has read the response.
func (c *Call) WhileUnread(size int, write func()) {
	if !c.known() && size > writeBuffer {
		b := &unreadBody{size: size, rc: http.NewResponseController(c.ResponseWriter)}
		c.srv.unread.add(b)
		defer c.srv.unread.remove(b)
	}
	write()
}

// ReadFrom implements [io.ReaderFrom]. It sends a file that [http.ServeContent] has in memory without a buffer, which
// each unread response would hold.
func (c *Call) ReadFrom(src io.Reader) (int64, error) {
	if part, ok := src.(*io.LimitedReader); ok {
		if file, ok := part.R.(*bytes.Reader); ok && int64(file.Len()) == part.N {
			return file.WriteTo(c)
		}
	}
	return io.Copy(struct{ io.Writer }{c}, src) // hides this method
}

// WriteBody writes the whole body after the header.
func (c *Call) WriteBody(body []byte) {
	c.WhileUnread(len(body), func() { _, _ = c.ResponseWriter.Write(body) }) // the client may have disconnected
}
