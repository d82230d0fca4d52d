package wire

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestSplitFrameFaults(t *testing.T) {
	tests := []struct {
		name string
		in   string // the shortest input that reveals the error
		want string
		most int
	}{
		{name: "length -1", in: "ffffffff", want: "invalid frame length -1"},
		{name: "smallest length", in: "80000000", want: "invalid frame length -2147483648"},
		{name: "length 0", in: "00000000", want: "invalid frame length 0"},
		{name: "length 3", in: "00000003", want: "invalid frame length 3"},
		{name: "one byte over 16 MiB", in: "00fffffd", want: "frame of 16777217 bytes exceeds the limit of 16777216"},
		{name: "largest length", in: "7fffffff", want: "frame of 2147483651 bytes exceeds the limit of 16777216"},
		{name: "over a limit that was set", in: "0000005d", want: "frame of 97 bytes exceeds the limit of 96", most: 96},
		{name: "header type 2", in: "00000010 02000000", want: "unknown header type 2"},
		{name: "header type 255", in: "00000010 ff000000", want: "unknown header type 255"},
		{name: "header beyond the frame by 1", in: "00000010 0000000d", want: "header of 13 bytes in a frame of 20"},
		{name: "header of 24 bits", in: "00000010 01ffffff", want: "header of 16777215 bytes in a frame of 20"},
		{name: "header over the limit", in: "00fffffc 00100001", want: "header of 1048577 bytes in a frame of 16777216"},
		{name: "HTTP", in: "47455420 2f204854 54502f31", want: "frame of 1195725860 bytes exceeds the limit of 16777216"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := unhex(t, tt.in)
			for n := range b { // no shorter input may fail
				if _, _, ok, err := SplitFrame(b[:n], tt.most); ok || err != nil && n < 4 {
					t.Errorf("%d bytes: ok %v, error %v, want no frame, and no error before 4 bytes", n, ok, err)
				}
			}
			_, _, ok, err := SplitFrame(b, tt.most)
			fe, is := errors.AsType[*FrameError](err)
			if ok || !is {
				t.Fatalf("ok %v, error %v; want a *FrameError", ok, err)
			}
			if fe.Error() != tt.want || fe.OverLimit != strings.HasPrefix(tt.want, "frame of") {
				t.Errorf("got %+v, want %s", fe, tt.want)
			}
		})
	}
}

func TestSplitFramePieces(t *testing.T) {
	frame := unhex(t, "0000000b"+ // 4 + 3 + 4 bytes
		"01 000003"+ // binary, header of 3 bytes
		"616263"+ // header
		"77787980") // body
	for n := range frame {
		f, size, ok, err := SplitFrame(frame[:n], 0)
		want := 0
		if n >= 4 {
			want = len(frame)
		}
		if ok || err != nil || size != want || f.Body != nil || string(f.Header) != map[bool]string{true: "abc"}[n >= 11] {
			t.Errorf("%d bytes: size %d, ok %v, error %v, frame %v; want size %d", n, size, ok, err, f, want)
		}
	}
	f, size, ok, err := SplitFrame(append(frame, 0xff), 0)
	if !ok || err != nil || size != len(frame) {
		t.Fatalf("size %d, ok %v, error %v, want a frame of %d bytes", size, ok, err, len(frame))
	}
	if f.Type != BinaryHeader || string(f.Header) != "abc" || string(f.Body) != "wxy\x80" {
		t.Errorf("frame %v, want binary header %q and body %q", f, "abc", "wxy\x80")
	}
	if cap(f.Header) != 3 || cap(f.Body) != 4 {
		t.Errorf("an append to header or body would write into what follows: cap %d and %d, want 3 and 4",
			cap(f.Header), cap(f.Body))
	}
}

func TestSplitFrameLargest(t *testing.T) {
	b := unhex(t, "00fffffc 00000000") // 16 777 212
	if _, size, ok, err := SplitFrame(b, 0); size != DefaultMaxFrame || ok || err != nil {
		t.Errorf("size %d, ok %v, error %v; want to wait for %d bytes", size, ok, err, DefaultMaxFrame)
	}
}

func TestSplitFrameWithoutBody(t *testing.T) {
	f := split(t, unhex(t, "00000006 00000002 7b7d"))
	if f.Body != nil {
		t.Errorf("body %v, want nil", f.Body)
	}
}

func TestReadFrame(t *testing.T) {
	var stream []byte
	for i := range 20 {
		c := Request(GetRouteInfoByTopic, Fields{{FieldTopic, fmt.Sprint("T", i)}}, bytes.Repeat([]byte{'b'}, i*7000))
		var err error
		if stream, err = c.AppendTo(stream, HeaderType(i%2)); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		name string
		wrap func(io.Reader) io.Reader
	}{
		{"whole", func(r io.Reader) io.Reader { return r }},
		{"one byte at a time", iotest.OneByteReader},
		{"data with the end", iotest.DataErrReader},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := bufio.NewReader(tt.wrap(bytes.NewReader(stream)))
			for i := range 20 {
				f, err := ReadFrame(r, 0)
				if err != nil {
					t.Fatalf("frame %d: %v", i, err)
				}
				var c Command
				if err := c.Decode(f); err != nil {
					t.Fatalf("frame %d: %v", i, err)
				}
				if topic, _ := c.Ext.Get(FieldTopic); topic != fmt.Sprint("T", i) || len(c.Body) != i*7000 {
					t.Errorf("frame %d: topic %q, body of %d bytes, want T%d and %d bytes", i, topic, len(c.Body), i, i*7000)
				}
			}
			if _, err := ReadFrame(r, 0); err != io.EOF {
				t.Errorf("after the last frame: %v, want io.EOF", err)
			}
		})
	}
	t.Run("ends inside a frame", func(t *testing.T) {
		for n := 1; n < 60; n++ {
			r := bufio.NewReader(bytes.NewReader(stream[:n]))
			if _, err := ReadFrame(r, 0); err != io.ErrUnexpectedEOF {
				t.Fatalf("%d bytes: %v, want io.ErrUnexpectedEOF", n, err)
			}
		}
	})
	t.Run("a claim costs nothing", func(t *testing.T) {
		// The frame announces 16 MiB and has 100 bytes.
		r := bufio.NewReader(bytes.NewReader(append(unhex(t, "00fffffc 00000000"), make([]byte, 92)...)))
		if got := allocated(func() {
			if _, err := ReadFrame(r, 0); err != io.ErrUnexpectedEOF {
				t.Error(err)
			}
		}); got > 64<<10 {
			t.Errorf("it cost %d bytes, want at most 64 KiB", got)
		}
	})
}

func TestEncodeRefusals(t *testing.T) {
	long := string(bytes.Repeat([]byte{'k'}, maxFieldNameLength+1))
	tests := []struct {
		name   string
		c      Command
		header HeaderType
		field  string
	}{
		{"code beyond 16 bits", Command{Code: 200050}, BinaryHeader, "code"},
		{"version beyond 16 bits", Command{Version: 40000}, BinaryHeader, "version"},
		{"name beyond 16 bits", Command{Ext: Fields{{long, "v"}}}, BinaryHeader, long[:32] + "…"},
		{"header beyond 24 bits", Command{Remark: string(make([]byte, MaxHeader))}, JSONHeader, "header"},
		{"header beyond 24 bits, binary", Command{Remark: string(make([]byte, MaxHeader))}, BinaryHeader, "header"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := tt.c.AppendTo([]byte("before"), tt.header)
			if err == nil || !strings.Contains(err.Error(), tt.field) {
				t.Errorf("error %v, want one for %s", err, tt.field)
			}
			if string(got) != "before" {
				t.Errorf("dst became %d bytes, want it unchanged", len(got))
			}
		})
	}
}
