package peers

import (
	"context"
	"net"
	"testing"
	"testing/synctest"

	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// ReadCommand returns the next command, or nil if the connection has ended.
func ReadCommand(c net.Conn) *wire.Command {
	cmd := new(wire.Command)
	if frame, err := wire.ReadFrame(c, 0); err != nil || cmd.Decode(frame) != nil {
		return nil
	}
	return cmd
}

// WriteCommand sends a command. If that fails, so does the next read.
func WriteCommand(c net.Conn, cmd *wire.Command) {
	frame, _ := cmd.AppendTo(nil, wire.JSONHeader)
	_, _ = c.Write(frame)
}

// scriptedPeer is the peer's end of a connection. The test gives each response.
type scriptedPeer struct {
	conn     net.Conn
	requests chan *wire.Command // requests that await a response
}

// connectToScriptedPeer must be called in a synctest bubble.
func connectToScriptedPeer(t *testing.T) (*nsclient.Client, *scriptedPeer) {
	t.Helper()
	ours, theirs := net.Pipe()
	peer := &scriptedPeer{conn: theirs, requests: make(chan *wire.Command, 100)}
	go func() {
		for req := ReadCommand(theirs); req != nil; req = ReadCommand(theirs) {
			peer.requests <- req
		}
	}()
	t.Cleanup(peer.hangUp)
	dial := func(context.Context, string, string) (net.Conn, error) { return ours, nil }
	client, err := nsclient.Dial(t.Context(), "b:1", nsclient.Options{Dial: dial})
	if err != nil {
		t.Fatal(err)
	}
	return client, peer
}

// respond answers the oldest request, and waits for the effects.
func (s *scriptedPeer) respond(code wire.ResponseCode, body string) {
	resp := wire.Response(code, (<-s.requests).Opaque)
	resp.Body = []byte(body)
	WriteCommand(s.conn, resp)
	synctest.Wait()
}

func (s *scriptedPeer) hangUp() {
	_ = s.conn.Close()
	synctest.Wait()
}
