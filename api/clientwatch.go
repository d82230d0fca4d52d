package api

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"time"
)

// Watch is the filter and the position of a watch. It must not be used concurrently.
type Watch struct {
	ChangeFilter
	// Since is the revision after which changes are delivered; "" is now. [Client.Watch] advances it.
	Since string
	// Snapshot requests the current state first if Since is "": snapshot items, then a bookmark.
	Snapshot bool
	// Quiet, if not 0, merges changes until there has been none for this long.
	Quiet time.Duration
	// Advertised requests advertised broker addresses, and an [ItemReset] when their rules change.
	Advertised bool
}

func (w *Watch) request() request {
	r := resource("watch").withQuery(w.query(), url.Values{
		"format":     {"ndjson"},
		"since":      optional(w.Since),
		"snapshot":   optional(w.Snapshot && w.Since == ""),
		"quiet":      optional(max(w.Quiet, 0)),
		"advertised": optional(w.Advertised),
	})
	r.accept = "application/x-ndjson"
	return r
}

// advance moves the position past an item. A snapshot counts only once its bookmark has arrived.
func (w *Watch) advance(item *WatchItem) {
	switch item.Event {
	case ItemChange, ItemBookmark, ItemReset:
		w.Since = item.Revision
	case ItemHello:
		if startsNow := w.Since == "" && !w.Snapshot; startsNow {
			w.Since = item.Revision
		}
	}
}

// Watch yields changes in order, until the caller stops, ctx is done or the stream ends. The last
// pair has the error, which wraps [io.EOF] or [io.ErrUnexpectedEOF] if the stream was closed. Call
// Watch again with the same w to resume without a gap.
//
// An [ItemReset] means that changes were missed, for example because the server restarted. Reload
// any state that you keep; the stream continues.
func (c *Client) Watch(ctx context.Context, w *Watch) iter.Seq2[WatchItem, error] {
	return func(yield func(WatchItem, error) bool) {
		resp, err := c.send(ctx, w.request())
		if err != nil {
			yield(WatchItem{}, err)
			return
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			yield(WatchItem{}, responseError(resp))
			return
		}
		lines := bufio.NewReader(resp.Body)
		for {
			item, err := readItem(lines, c.maxBody())
			if err != nil {
				yield(WatchItem{}, fmt.Errorf("api: the watch ended: %w", cmp.Or(ctx.Err(), err)))
				return
			}
			w.advance(&item)
			if !yield(item, nil) {
				return
			}
		}
	}
}

// readItem decodes the next line, which may have up to limit bytes.
func readItem(lines *bufio.Reader, limit int64) (WatchItem, error) {
	var line []byte
	for {
		part, err := lines.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case int64(len(line)) > limit:
			return WatchItem{}, errTooLong
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case errors.Is(err, io.EOF) && len(line) > 0:
			return WatchItem{}, io.ErrUnexpectedEOF
		case err != nil:
			return WatchItem{}, err
		}
		var item WatchItem
		err = json.Unmarshal(line, &item)
		return item, err
	}
}
