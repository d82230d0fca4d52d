package remoting_test

import (
	"net"
	"syscall"
	"testing"
	"time"

	"fingerpost/remoting/wire"
)

// recordingListener hands its connections to the test too.
type recordingListener struct {
	*net.TCPListener
	accepted chan *net.TCPConn
}

func (l recordingListener) Accept() (net.Conn, error) {
	c, err := l.AcceptTCP()
	if err != nil {
		return nil, err
	}
	l.accepted <- c
	return c, nil
}

// keepAliveSeconds returns when the kernel closes a connection whose other end is unreachable.
func keepAliveSeconds(t *testing.T, c *net.TCPConn) int {
	t.Helper()
	raw, err := c.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}

	read := func(name int) (value int) {
		if raw.Control(func(fd uintptr) { value, err = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, name) }) != nil || err != nil {
			t.Fatalf("cannot read the socket option %d: %v", name, err)
		}
		return value
	}
	return read(syscall.TCP_KEEPIDLE) + read(syscall.TCP_KEEPCNT)*read(syscall.TCP_KEEPINTVL)
}

func TestKeepAliveOutlastsBrokerTimeout(t *testing.T) {
	for timeout, want := range map[time.Duration]int{2 * time.Minute: 150, 179 * time.Second: 180, 10 * time.Minute: 615} {
		ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		accepted := make(chan *net.TCPConn, 1)
		b := start(t, recordingListener{TCPListener: ln, accepted: accepted}, withBrokerTimeout(timeout, 0))

		newBroker("b1", "a:1").register(t, b.client(wire.JSONHeader))
		if got := keepAliveSeconds(t, <-accepted); got != want {
			t.Errorf("with a timeout of %s, a broker's keep-alive ends after %d s, want %d", timeout, got, want)
		}

		succeed(t, b.client(wire.JSONHeader), wire.GetBrokerClusterInfo, nil, nil)
		if got := keepAliveSeconds(t, <-accepted); got != 150 {
			t.Errorf("with a timeout of %s, a client's keep-alive ends after %d s, want 150", timeout, got)
		}
	}
}
