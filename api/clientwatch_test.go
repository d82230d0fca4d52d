package api

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestReadItem(t *testing.T) {
	line := func(size int) string { return `{"reason":"` + strings.Repeat("x", size) + "\"}\n" }
	for input, want := range map[string]error{
		"":                   io.EOF,
		`{"event":"change"}`: io.ErrUnexpectedEOF,
		line(9_000):          nil,
		line(10_000):         errTooLong,
	} {
		if _, err := readItem(bufio.NewReader(strings.NewReader(input)), 10_000); !errors.Is(err, want) {
			t.Errorf("%d bytes: got %v, want %v", len(input), err, want)
		}
	}
}

// An item is accepted only from a complete line of JSON within the limit.
func FuzzReadItem(f *testing.F) {
	f.Add(`{"event":"hello","revision":"a.1"}` + "\n{")
	f.Fuzz(func(t *testing.T, input string) {
		const limit = 100
		_, err := readItem(bufio.NewReaderSize(strings.NewReader(input), 16), limit)
		line, _, complete := strings.Cut(input, "\n")
		acceptable := complete && len(line) < limit && json.Valid([]byte(line))
		if err == nil && !acceptable {
			t.Errorf("accepted %q", input)
		}
	})
}

// transport answers every request with 200 and the body that it returns.
type transport func(*http.Request) io.Reader

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(f(r))}, nil
}

func clientOf(t *testing.T, f transport) *Client {
	t.Helper()
	c, err := New("http://0", Options{HTTP: &http.Client{Transport: f}})
	expect(t, "error", err, nil)
	return c
}

// itemLines returns a stream of the events, which are separated by spaces.
func itemLines(events string) string {
	var lines strings.Builder
	for event := range strings.FieldsSeq(events) {
		fmt.Fprintf(&lines, "{\"event\":%q,\"revision\":\"%s.1\"}\n", event, event)
	}
	return lines.String()
}

func TestWatchHasAWholeSnapshotAfterEachReset(t *testing.T) {
	const fresh, resumed = "format=ndjson&snapshot=true", "format=ndjson&since=bookmark.1"
	streams := []struct{ query, events string }{
		{query: fresh, events: "hello snapshot bookmark reset snapshot"},
		{query: fresh, events: "hello snapshot snapshot bookmark"},
		{query: resumed, events: "hello change reset change"},
		{query: fresh, events: "hello snapshot bookmark"},
		{query: resumed, events: "hello change"},
	}
	c := clientOf(t, func(r *http.Request) io.Reader {
		next := streams[0]
		streams = streams[1:]
		expect(t, "query", r.URL.RawQuery, next.query)
		return strings.NewReader(itemLines(next.events))
	})
	w := &Watch{Snapshot: true}
	for _, want := range []string{
		"hello snapshot bookmark reset snapshot",
		"hello reset snapshot snapshot bookmark",
		"hello change reset snapshot bookmark",
		"hello change",
	} {
		var events []string
		for item, err := range c.Watch(t.Context(), w) {
			if !errors.Is(err, io.EOF) {
				events = append(events, item.Event)
			}
		}
		expect(t, "events", strings.Join(events, " "), want)
	}
}

// silence is a body that sends nothing until its request ends.
type silence struct{ request *http.Request }

func (s silence) Read([]byte) (int, error) {
	<-s.request.Context().Done()
	return 0, s.request.Context().Err()
}

func TestWatchEndsWhenTheServerIsSilent(t *testing.T) {
	for quiet, want := range map[time.Duration]time.Duration{0: 45 * time.Second, time.Minute: 645 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := clientOf(t, func(r *http.Request) io.Reader {
				return io.MultiReader(strings.NewReader(itemLines("hello")), silence{request: r})
			})
			var lastItem time.Time
			var end error
			for _, err := range c.Watch(t.Context(), &Watch{Quiet: quiet}) {
				if end = err; err == nil {
					time.Sleep(time.Hour) // a slow caller is not a silent server
					lastItem = time.Now()
				}
			}
			expect(t, "silence", time.Since(lastItem), want)
			expect(t, "error", fmt.Sprint(end), "api: the watch ended: the server has sent nothing for "+want.String())
		})
	}
}
