package check

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

var probing = []string{"--broker-probe-timeout", "1s"}

// respondingBroker registers a broker on loopback that responds to every request, until the returned
// function freezes it.
func respondingBroker(s *server) (freeze func()) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	var frozen atomic.Bool
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			wg.Go(func() { respond(c, &frozen) })
		}
	})
	s.t.Cleanup(func() {
		s.stop() // which closes the connections
		ln.Close()
		wg.Wait()
	})
	registers(s, ln.Addr().String())
	s.shows("responding_brokers 1")
	return func() { frozen.Store(true) }
}

// respond answers requests with JSON headers until the connection ends.
func respond(c net.Conn, frozen *atomic.Bool) {
	defer c.Close()
	for {
		var sizes struct{ Frame, Header uint32 }
		if binary.Read(c, binary.BigEndian, &sizes) != nil {
			return
		}
		header, err := io.ReadAll(io.LimitReader(c, int64(sizes.Frame)-4))
		var request struct{ Opaque int }
		if err != nil || json.Unmarshal(header, &request) != nil {
			return
		}
		if frozen.Load() {
			continue
		}
		response := fmt.Sprintf(`{"code":0,"language":"JAVA","opaque":%d,"flag":1}`, request.Opaque)
		frame := binary.BigEndian.AppendUint32(nil, uint32(4+len(response)))
		frame = binary.BigEndian.AppendUint32(frame, uint32(len(response)))
		if _, err := c.Write(append(frame, response...)); err != nil {
			return
		}
	}
}
