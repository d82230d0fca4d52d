package remoting_test

import (
	"net"
	"net/netip"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// The client addresses in the access tests: one that is listed and one that is not.
const (
	listed   = "10.0.0.1"
	stranger = "192.0.2.7"
)

// withAllowlists lists an address for brokers and admins.
func withAllowlists(logOnly bool) option {
	return with(func(s *remoting.Server) {
		list := []netip.Prefix{netip.MustParsePrefix(listed + "/32")}
		s.Access = remoting.Access{Lists: map[remoting.Sender][]netip.Prefix{remoting.Brokers: list, remoting.Admins: list}, LogOnly: logOnly}
	})
}

// withState sends the usual setup requests from a listed address.
func (b *fixture) withState(t *testing.T) {
	t.Helper()
	for _, p := range setupRequests() {
		c := b.dialFrom(listed)
		if err := c.Write(p.frame(1)); err != nil {
			t.Fatal(err)
		}
		if resp, err := c.Receive(); err != nil || resp.Code != int32(wire.Success) {
			t.Fatalf("got %v, %v, want SUCCESS", resp, err)
		}
	}
}

// Every request of brokers and admins from other addresses is refused and changes nothing.
func TestRefusalsLeaveNoTrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAllowlists(false))
		b.withState(t)
		before := b.dump()
		c := b.dialFrom(stranger)
		want := map[remoting.Sender]uint64{}
		for _, k := range codeCases {
			from := remoting.Senders[k.code]
			resp := call(t, c, k.code, k.ext, []byte(k.body))
			if from == remoting.Clients {
				if resp.Code == int32(wire.NoPermission) {
					t.Errorf("%v is for everybody: %s, want it served", k.code, formatResponse(resp))
				}
				continue
			}
			want[from]++
			if resp.Code != int32(wire.NoPermission) || !strings.Contains(resp.Remark, "remoting.access."+from.String()+"Addresses") || resp.HasExt || resp.Body != nil {
				t.Errorf("%v: %s, want a bare NO_PERMISSION that names the setting", k.code, formatResponse(resp))
			}
		}
		if after := b.dump(); after != before || len(b.conf.causes) > 0 {
			t.Errorf("refused requests left a trace: %s", diffDumps(before, after))
		}
		lines := uint64(len(b.log.find("request from an address that is not allowed")))
		for from, n := range want {
			lines -= n
			if got := b.srv.Stats.Denied[from].Load(); got != n {
				t.Errorf("%d requests of %v are counted, want %d", got, from, n)
			}
		}
		if lines != 0 {
			t.Error("not every refusal is in the log once")
		}
	})
}

// From a listed address, and from everywhere while refusals are only logged, each request has
// the same response as without access control.
func TestAdmittedRequestsAreServed(t *testing.T) {
	for from, logOnly := range map[string]bool{listed: false, stranger: true} {
		for _, k := range codeCases {
			synctest.Test(t, func(t *testing.T) {
				b := startPipes(t, withAllowlists(logOnly))
				b.withState(t)
				var body []byte
				if k.body != "" {
					body = []byte(k.body)
				}
				if got := formatResponse(call(t, b.dialFrom(from), k.code, k.ext, body)); got != k.want {
					t.Errorf("%v from %s:\ngot  %s\nwant %s", k.code, from, got, k.want)
				}
				denied := b.srv.Stats.Denied[remoting.Senders[k.code]].Load()
				if wouldBe := logOnly && remoting.Senders[k.code] != remoting.Clients; wouldBe != (denied == 1) {
					t.Errorf("%v from %s: %d requests are counted as not listed, want one: %t", k.code, from, denied, wouldBe)
				}
			})
		}
	}
}

// boundListener is a listener that claims to be bound to ip.
type boundListener struct {
	net.Listener
	ip string
}

func (l boundListener) Addr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(l.ip)} }

func TestRefusalAdvisesLocalhostOnlyIfItListensThere(t *testing.T) {
	for bindAddress, wantAdvice := range map[string]bool{"0.0.0.0": true, "::": true, "127.0.0.1": true, "192.0.2.1": false} {
		synctest.Test(t, func(t *testing.T) {
			pipes := newPipeListener()
			b := start(t, boundListener{pipes, bindAddress}, with(func(s *remoting.Server) {
				s.Access.Settings = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
			}))
			b.ln = pipes
			go b.srv.ServeAdvertised(boundListener{newPipeListener(), "0.0.0.0"}) // accepts no change of settings
			synctest.Wait()

			resp := call(t, b.dialFrom(stranger), wire.UpdateNamesrvConfig, nil, []byte("a=b"))
			if strings.Contains(resp.Remark, "use localhost") != wantAdvice || !strings.Contains(resp.Remark, "adminAddresses") {
				t.Errorf("bound to %s: %s", bindAddress, formatResponse(resp))
			}
			if resp := succeed(t, b.dialFrom("127.0.0.1"), wire.UpdateNamesrvConfig, nil, []byte("a=b")); resp.Remark != "" {
				t.Errorf("bound to %s: %s, want advice only in a refusal", bindAddress, formatResponse(resp))
			}
		})
	}
}

// Settings can be changed only from the addresses in Access.Settings, even while other refusals are only logged.
func TestWhoChangesSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t, withAllowlists(true), with(func(s *remoting.Server) {
			s.Access.Settings = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		}))
		for from, want := range map[string]int32{"127.0.0.1": 0, listed: 16, stranger: 16} {
			if resp := call(t, b.dialFrom(from), wire.UpdateNamesrvConfig, nil, []byte("a=b")); resp.Code != want {
				t.Errorf("from %s: %s, want code %d", from, formatResponse(resp), want)
			}
			succeed(t, b.dialFrom(from), wire.GetNamesrvConfig, nil, nil)
		}
		if len(b.conf.causes) != 1 {
			t.Errorf("changed by %v, want exactly one change", b.conf.causes)
		}
		b.srv.Access.LogOnly = false
		succeed(t, b.dialFrom("127.0.0.1"), wire.UpdateNamesrvConfig, nil, []byte("a=b"))
	})
}

// The table in SECURITY.md has every code with its sender, and no others.
func TestSecurityPageHasTheSenders(t *testing.T) {
	const page = "../SECURITY.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	said := map[wire.RequestCode]string{}
	for _, m := range senderRow.FindAllStringSubmatch(string(text), -1) {
		for _, digits := range requestNumber.FindAllString(m[2], -1) {
			code, _ := strconv.Atoi(digits)
			said[wire.RequestCode(code)] = m[1]
		}
	}
	for code, from := range remoting.Senders {
		if said[code] != from.String() {
			t.Errorf("%s: the table of senders has the request %d with %q, not with %q", page, code, said[code], from)
		}
		delete(said, code)
	}
	if len(said) > 0 {
		t.Errorf("%s has codes that are not served: %v", page, said)
	}
}

var (
	senderRow     = regexp.MustCompile("(?m)^\\| `(client|broker|admin)` \\| ([^|]*) \\|")
	requestNumber = regexp.MustCompile(`[0-9]+`)
)
