package api

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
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
