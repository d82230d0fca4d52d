package web

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"

	"fingerpost/api"
)

func dialOptions() *websocket.DialOptions {
	return &websocket.DialOptions{Subprotocols: []string{api.FeedProtocol}}
}

func TestOrigins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{Origins: []string{"https://ns.example.com"}})
		defer e.close()
		for origin, ok := range map[string]bool{
			"http://feed.test": true, "https://ns.example.com": true,
			"http://ns.example.com": false, "http://evil.test": false, "http://feed.test.evil.test": false, "null": false,
		} {
			c, res, err := e.tryDial(&websocket.DialOptions{HTTPHeader: http.Header{"Origin": {origin}}})
			switch {
			case ok && err != nil:
				t.Errorf("origin %s is refused: %v", origin, err)
			case !ok && (err == nil || res == nil || res.StatusCode != http.StatusForbidden):
				t.Errorf("origin %s is let in: %v, want 403", origin, err)
			}
			if c != nil {
				_ = c.CloseNow() // its server side ends with the test
			}
		}
	})
}

func TestPlainRequestIsLedToTheStream(t *testing.T) {
	e := newEnv(t, FeedOptions{})
	defer e.close()
	w := httptest.NewRecorder()
	e.feed.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/ws", nil))
	asksForUpgrade := w.Code == http.StatusUpgradeRequired && w.Header().Get("Upgrade") == "websocket"
	if !asksForUpgrade || !strings.Contains(w.Body.String(), "/api/v1/watch") {
		t.Errorf("got %d %v %s", w.Code, w.Header(), w.Body)
	}
}

// Over HTTP/2, curl takes these headers for a protocol error, and drops the hint.
func TestHintOverHTTP2HasNoConnectionHeaders(t *testing.T) {
	e := newEnv(t, FeedOptions{})
	defer e.close()
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/ws", nil)
	r.ProtoMajor, r.ProtoMinor = 2, 0
	w := httptest.NewRecorder()
	e.feed.ServeHTTP(w, r)
	hasHint := w.Code == http.StatusUpgradeRequired && strings.Contains(w.Body.String(), "/api/v1/watch")
	if !hasHint || w.Header().Get("Upgrade") != "" || w.Header().Get("Connection") != "" {
		t.Errorf("got %d %v %s", w.Code, w.Header(), w.Body)
	}
}

func TestStrangersAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		e.setRole("")
		_, res, err := e.tryDial(dialOptions())
		if err == nil || res.StatusCode != http.StatusUnauthorized {
			t.Errorf("a stranger gets %v, %v, want 401", res, err)
		}
	})
}

func TestOtherSubprotocolIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c, _, err := e.tryDial(&websocket.DialOptions{Subprotocols: []string{"namesrv.v2"}})
		if err != nil {
			t.Fatal(err)
		}
		if ce := c.wantClose(); ce.Code != websocket.StatusPolicyViolation || !strings.Contains(ce.Reason, api.FeedProtocol) {
			t.Errorf("closed with %v, want a policy violation that names the subprotocol", ce)
		}
	})
}

func TestRefusedSocketLeavesNoContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c, _, err := e.tryDial(&websocket.DialOptions{Subprotocols: []string{"namesrv.v2"}})
		if err != nil {
			t.Fatal(err)
		}
		c.wantClose()
		time.Sleep(time.Minute)
		synctest.Wait()
		if n := reflect.ValueOf(e.feed.ctx).Elem().FieldByName("children").Len(); n > 0 {
			t.Errorf("%d contexts remain, want 0", n)
		}
	})
}

func TestNoMessageAfterTheSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dial()
		defer c.CloseNow()
		c.want(opSnapshot)
		e.setRole("")
		registerMaster(t, e.reg, "a", 2, 8, 1)
		if _, message, err := c.Read(t.Context()); websocket.CloseStatus(err) != websocket.StatusPolicyViolation {
			t.Errorf("got %s, %v, want a close with StatusPolicyViolation", message, err)
		}
	})
}

func TestSessionIsCheckedAgain(t *testing.T) {
	for _, role := range []string{"", "admin"} {
		synctest.Test(t, func(t *testing.T) {
			e := newEnv(t, FeedOptions{})
			defer e.close()
			c := e.dial()
			begin := time.Now()
			time.AfterFunc(65*time.Second, func() { e.setRole(role) })
			if ce := c.wantClose(); ce.Code != websocket.StatusPolicyViolation {
				t.Errorf("closed with %v, want StatusPolicyViolation", ce)
			}
			if d := time.Since(begin); d < time.Minute || d > 3*time.Minute {
				t.Errorf("closed after %v, want 1 to 3 minutes", d)
			}
		})
	}
}

func TestShutdownSaysGoodbye(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		c := e.dial()
		stuck := e.dial()
		_ = stuck // reads nothing, not even the close frame
		go e.close()
		begin := time.Now()
		if ce := c.wantClose(); ce.Code != websocket.StatusGoingAway {
			t.Errorf("closed with %v, want StatusGoingAway", ce)
		}
		<-e.done
		if d := time.Since(begin); d > 15*time.Second {
			t.Errorf("a stuck socket held the end up for %v, want at most 15s", d)
		}
		e.feed.Close() // a second Close does nothing
		_ = stuck.CloseNow()
	})
}

// A client that is blocked during a ping does not delay the shutdown.
func TestShutdownDuringAPing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		registerMaster(t, e.reg, "a", 2, 8, 1)
		stuck := e.dialAndReadSnapshot()
		// It reads but answers no ping until just before the server stops.
		_ = stuck.pipe.SetReadDeadline(time.Now().Add(keepAliveInterval + time.Second))
		_, _ = io.Copy(io.Discard, stuck.pipe)
		setTopic(t, e.reg, "t0", "a", 3)
		time.Sleep(time.Second)
		begin := time.Now()
		e.close()
		if d := time.Since(begin); d > 6*time.Second {
			t.Errorf("a stuck socket held the end up for %v, want at most 6s", d)
		}
		_ = stuck.CloseNow()
	})
}

// A client that accepts no bytes for 30 s is closed, and its buffers are released.
func TestStuckSocketIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 2, 8, 1)
		c := e.dialAndReadSnapshot()
		setTopic(t, e.reg, "t0", "a", 3)
		time.Sleep(25 * time.Second)
		if n := e.openSockets(); n != 1 {
			t.Errorf("%d sockets after 25 s, want 1", n)
		}
		time.Sleep(20 * time.Second)
		if n := e.openSockets(); n != 0 {
			t.Errorf("%d sockets after 45 s, want 0", n)
		}
		_ = c.CloseNow()
	})
}

// A ping that waits behind a message does not shorten the time to read that message.
func TestPingLeavesAPausedSocketItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 2, 8, 1)
		c := e.dialAndReadSnapshot()
		_ = c.pipe.SetReadDeadline(time.Now().Add(keepAliveInterval - time.Second))
		_, _ = io.Copy(io.Discard, c.pipe)
		setTopic(t, e.reg, "t0", "a", 3)
		time.Sleep(writeTimeout - time.Second)
		if n := e.openSockets(); n != 1 {
			t.Errorf("%d sockets before the write timeout, want 1", n)
		}
		time.Sleep(2 * time.Second)
		if n := e.openSockets(); n != 0 {
			t.Errorf("%d sockets after the write timeout, want 0", n)
		}
		_ = c.CloseNow()
	})
}

// A client that reads but does not answer a ping is closed after pongTimeout.
func TestSilentSocketIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dial()
		go func() {
			buf := make([]byte, 1024)
			for {
				if _, err := c.pipe.Read(buf); err != nil { // bypass the websocket library, which would answer pings
					return
				}
			}
		}()
		time.Sleep(30 * time.Second)
		if n := e.openSockets(); n != 1 {
			t.Errorf("%d sockets after one ping, want 1", n)
		}
		time.Sleep(60 * time.Second)
		if n := e.openSockets(); n != 0 {
			t.Errorf("%d sockets after two pings, want 0", n)
		}
		_ = c.pipe.Close()
	})
}

// slotWriter lets its callers share one slot.
type slotWriter struct {
	http.ResponseWriter
	slot chan struct{}
}

func (w slotWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
func (w slotWriter) ReleaseSlot()                { <-w.slot }

func (w slotWriter) AcquireSlot() error {
	w.slot <- struct{}{}
	return nil
}

// Encoding a snapshot takes a concurrency slot. A client that does not read holds no slot.
func TestSnapshotsNeedSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 2, 8, 1)
		slot := make(chan struct{}, 1)
		e.srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { e.feed.ServeHTTP(slotWriter{w, slot}, r) })
		stuck := e.dial()
		e.dialAndReadSnapshot()
		slot <- struct{}{}
		waits := e.dial()
		go func() {
			time.Sleep(10 * time.Second)
			<-slot
		}()
		began := time.Now()
		waits.want(opSnapshot)
		if d := time.Since(began); d != 10*time.Second {
			t.Errorf("the snapshot came after %v, want 10s", d)
		}
		_ = stuck.CloseNow()
	})
}

func TestMessageTooLarge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dial()
		go func() {
			// The server may close the connection during this write.
			_ = c.Write(context.Background(), websocket.MessageText, []byte(`{"op":"`+strings.Repeat("x", 20<<10)+`"}`))
		}()
		if ce := c.wantClose(); ce.Code != websocket.StatusMessageTooBig {
			t.Errorf("closed with %v, want StatusMessageTooBig", ce)
		}
	})
}

func TestTextThatIsNotUTF8ClosesTheSocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true})
		defer e.close()
		c := e.dial()
		if err := c.Write(t.Context(), websocket.MessageText, []byte("{\"op\":\"ping\",\"id\":\"\xff\"}")); err != nil {
			t.Fatal(err)
		}
		if got := c.wantClose(); got.Code != websocket.StatusInvalidFramePayloadData {
			t.Errorf("closed with %v, want StatusInvalidFramePayloadData", got)
		}
	})
}

func TestPromptSubscriberGetsNoSnapshotOfEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dial()
		time.Sleep(subscribeGrace / 2)
		if err := c.Write(t.Context(), websocket.MessageText, []byte(`{"op":"subscribe","id":"s"}`)); err != nil {
			t.Fatal(err)
		}
		c.want(opAck)
	})
}
