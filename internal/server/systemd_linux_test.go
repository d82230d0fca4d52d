package server

import (
	"crypto/rand"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// fakeSystemd listens at NOTIFY_SOCKET, and returns a function that returns the next notification.
func fakeSystemd(t *testing.T) (next func() string) {
	t.Helper()
	name := "@fingerpost-test-" + rand.Text()
	conn, err := net.ListenPacket("unixgram", name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	t.Setenv("NOTIFY_SOCKET", name)
	t.Setenv("WATCHDOG_PID", "")
	return func() string {
		t.Helper()
		conn.SetReadDeadline(time.Now().Add(30 * time.Second))
		buf := make([]byte, 1024)
		n, _, err := conn.ReadFrom(buf)
		if err != nil {
			t.Fatal(err)
		}
		return string(buf[:n])
	}
}

func TestSystemdIsNotified(t *testing.T) {
	next := fakeSystemd(t)
	t.Setenv("WATCHDOG_USEC", "600000000")
	s := startLive(t, nil)
	for _, want := range []string{"READY=1\nSTATUS=serving on " + s.remoting, "WATCHDOG=1"} {
		if got := next(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	s.must(s.stop())
	if got := next(); !strings.HasPrefix(got, "STOPPING=1\n") || !strings.Contains(got, "EXTEND_TIMEOUT_USEC=") {
		t.Errorf("at the stop: %q, want STOPPING=1 and EXTEND_TIMEOUT_USEC", got)
	}
}

func TestWatchdogIsNotFedWhileSweepsHang(t *testing.T) {
	next := fakeSystemd(t)
	synctest.Test(t, func(t *testing.T) {
		n := nodeWith(t, nil)
		go n.feedWatchdog(t.Context(), 20*time.Second)
		time.Sleep(90 * time.Second)
		n.notifySystemd("END")
	})
	for _, want := range []string{"WATCHDOG=1", "WATCHDOG=1", "END"} {
		if got := next(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
