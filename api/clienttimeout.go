package api

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"
)

// roundTrip sends a request, and ends it if the server is silent for longer than the client or the
// request allow. The time that the caller takes between reads of the body does not count.
func (c *Client) roundTrip(req *http.Request, r request) (*http.Response, error) {
	if c.timeout == 0 && r.maxSilence == 0 {
		return c.http.Do(req)
	}
	ctx, cancel := context.WithCancel(req.Context())
	wait, _ := time.ParseDuration(r.query.Get("wait")) // 0 unless it is a long poll
	wait = max(wait+wait/20, 0)                        // the server adds up to 5%
	resp, err := within(cmp.Or(c.timeout, r.maxSilence)+wait, cancel, func() (*http.Response, error) {
		return c.http.Do(req.WithContext(ctx))
	})
	if err != nil {
		cancel()
		return nil, err
	}
	resp.Body = &timedBody{body: resp.Body, limit: cmp.Or(r.maxSilence, c.timeout), cancel: cancel}
	return resp, nil
}

// within runs a step of a request, and cancels the request if the step takes longer than limit.
func within[T any](limit time.Duration, cancel context.CancelFunc, step func() (T, error)) (T, error) {
	timer := time.AfterFunc(limit, cancel)
	result, err := step()
	if expired := !timer.Stop(); expired && err != nil {
		err = fmt.Errorf("the server has sent nothing for %s", limit)
	}
	return result, err
}

// timedBody is the body of a response in which each read has a time limit.
type timedBody struct {
	body   io.ReadCloser
	limit  time.Duration
	cancel context.CancelFunc
}

func (b *timedBody) Read(p []byte) (int, error) {
	return within(b.limit, b.cancel, func() (int, error) { return b.body.Read(p) })
}

func (b *timedBody) Close() error {
	defer b.cancel()
	return b.body.Close()
}

// sleep returns after a time, or when ctx is done.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
