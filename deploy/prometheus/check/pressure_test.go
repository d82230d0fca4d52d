package check

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Faults caused by too many or too slow connections. None depends on the speed of the machine:
// the tests wait for numbers in the metrics of the server.

// settingsOf requests the settings, a response of some kilobytes.
var settingsOf = request(319, "")

// neverReads sends requests whose responses exceed all buffers, and reads none of them. The
// server may stop reading before all requests were sent.
func neverReads(s *server) {
	c := s.dial(s.remoting)
	go func() { _, _ = c.Write(bytes.Repeat(settingsOf, 4000)) }()
	s.shows(`connections_closed_total{reason="slow_reader"} 1`)
}

// crowd sends requests over so many connections at once that they queue for the only
// processor, until the server rejects one as busy.
func crowd(s *server) {
	connect := func() net.Conn {
		c := s.send(nil)
		go func() { _, _ = io.Copy(io.Discard, c) }()
		return c
	}
	peers := make([]net.Conn, 300)
	for i := range peers {
		peers[i] = connect()
	}
	ask := bytes.Repeat(settingsOf, 500)
	s.until("a peer that is told to come again", func(text string) bool {
		for i, c := range peers {
			// On a busy machine a reader can fall so far behind that the server closes its connection.
			if _, err := c.Write(ask); err != nil {
				peers[i] = connect()
			}
		}
		return strings.Contains(text, `requests_total{face="remoting",op="GET_NAMESRV_CONFIG",result="busy"}`)
	})
}

// slowly registers a broker and sends the body late. The metrics of the server show when it
// starts to wait.
func slowly(s *server) {
	const body = `{"clusterName":"c","brokerAddr":"10.0.0.1:10911"}`
	c := s.dial(strings.TrimPrefix(s.url, "http://"))
	fmt.Fprintf(c, "PUT /api/v1/brokers/a/members/0 HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", len(body))
	in := bufio.NewReader(c)
	if line, err := in.ReadString('\n'); err != nil || !strings.HasPrefix(line, "HTTP/1.1 100 ") {
		s.t.Fatalf("the server does not want the body: %q, %v", line, err)
	}
	_, _ = in.ReadString('\n')
	<-time.After(300 * time.Millisecond)
	_, _ = io.WriteString(c, body)
	resp, err := http.ReadResponse(in, nil)
	if err != nil || resp.StatusCode != http.StatusCreated {
		s.t.Fatalf("the registration is answered %v, %v", resp, err)
	}
	resp.Body.Close()
}

var openFiles = regexp.MustCompile(`(?m)^process_open_fds (\d+)$`)

// fillFiles opens connections, one after the other, until the server uses more than 80% of its 512
// file descriptors. It keeps the rest for HTTP and for files.
func fillFiles(s *server) {
	for n, open := 1, 0; open < 415; n++ {
		s.send(nil)
		s.until("the connection", func(text string) bool {
			if m := openFiles.FindStringSubmatch(text); m != nil {
				open, _ = strconv.Atoi(m[1])
			}
			return strings.Contains(text, fmt.Sprintf("rocketmq_namesrv_connections_accepted_total %d\n", n))
		})
	}
}

// dial opens a connection with small buffers that stays open until the test ends.
func (s *server) dial(addr string) net.Conn {
	s.t.Helper()
	d := net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 4096) })
	}}
	c, err := d.Dial("tcp", addr)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { c.Close() })
	return c
}
