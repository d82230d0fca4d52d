package handlers

import (
	"io"

	"fingerpost/internal/httpapi"
)

// checkRoom refuses a registration for whose body there is no memory. The check is repeated while the body arrives,
// because a chunked body announces no size, and memory may run out during a slow one.
func (h *Handler) checkRoom(c *httpapi.Call, name string, id int64) error {
	isRegistered := func() bool { return c.Snap.Member(name, id) != nil }
	check := func(received int) error {
		if !h.deps.HasRoom(max(received, int(c.Request.ContentLength)), isRegistered) {
			return httpapi.NewProblem("overloaded", "There is no memory for more topics.")
		}
		return nil
	}
	c.Request.Body = &guardedBody{ReadCloser: c.Request.Body, check: check}
	return check(0)
}

// guardedBody is a request body that fails for good once check has refused its size.
type guardedBody struct {
	io.ReadCloser
	check    func(received int) error
	received int
	refusal  error
}

func (b *guardedBody) Read(p []byte) (n int, err error) {
	if b.refusal == nil {
		n, err = b.ReadCloser.Read(p)
	}
	if n > 0 {
		b.received += n
		b.refusal = b.check(b.received)
	}
	if b.refusal != nil {
		return 0, b.refusal
	}
	return n, err
}
