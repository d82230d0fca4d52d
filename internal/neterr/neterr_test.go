package neterr

import (
	"net"
	"os"
	"syscall"
	"testing"
)

func TestUnixAndWindowsErrors(t *testing.T) {
	for name, c := range map[string]struct {
		errno          syscall.Errno
		refused, reset bool
	}{
		"ECONNREFUSED":    {errno: syscall.ECONNREFUSED, refused: true},
		"WSAECONNREFUSED": {errno: 10061, refused: true},
		"ECONNRESET":      {errno: syscall.ECONNRESET, reset: true},
		"WSAECONNRESET":   {errno: 10054, reset: true},
		"WSAECONNABORTED": {errno: 10053, reset: true},
		"ETIMEDOUT":       {errno: syscall.ETIMEDOUT},
	} {
		err := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", c.errno)}
		if got := IsRefused(err); got != c.refused {
			t.Errorf("IsRefused(%s) = %v, want %v", name, got, c.refused)
		}
		if got := IsReset(err); got != c.reset {
			t.Errorf("IsReset(%s) = %v, want %v", name, got, c.reset)
		}
	}
}
