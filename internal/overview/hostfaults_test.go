package overview

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/diskwait"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestHistoryOutlivesARestartWithAnotherClock(t *testing.T) {
	for age, wantOffline := range map[time.Duration]int{-25 * time.Hour: 0, -time.Minute: 1, 23 * time.Hour: 1, 25 * time.Hour: 0} {
		withFakeClock(t, func(s *fixture) {
			s.unregister("c", 0)
			time.Sleep(time.Minute)
			saved := saveAndLoad(s.t, s.w.StateToSave())
			saved.SavedAt = time.Now().Add(-age)
			saved.Timeline.FirstStep = stepOf(saved.SavedAt)
			next := New(registry.New(registry.Options{}))
			next.Restore(saved)
			if offline := next.OfflineMembers(); len(offline) != wantOffline {
				s.t.Errorf("age %v: %d members are offline, want %d", age, len(offline), wantOffline)
			}
			if next.history.timelineCounts.FirstStep > stepOf(time.Now()) {
				s.t.Errorf("age %v: the timeline begins in the future", age)
			}
		})
	}
}

func TestAdviceNamesDNSOnlyAfterAFailedLookup(t *testing.T) {
	for cause, wantDNS := range map[error]bool{&net.DNSError{Name: "ns2", Err: "server misbehaving"}: true, net.ErrClosed: false} {
		text := (&net.OpError{Op: "dial", Net: "tcp", Err: cause}).Error()
		var node, console diagnosisFacts
		node.server.Peers = []peers.Report{{Peer: api.Peer{Peer: "ns2:9876", State: peers.Unreachable, LastError: text}}}
		console.server.Peers = []peers.Report{{Peer: api.Peer{Peer: "ns2:9876"}}}
		console.nameServers = []api.NameServer{{Address: "ns2:9876", State: peers.Unreachable, Error: text}}
		for _, facts := range []*diagnosisFacts{&node, &console} {
			if help := facts.findPeerProblems()[0].Help; strings.Contains(fmt.Sprint(help), "DNS") != wantDNS {
				t.Errorf("%s: the advice is %v", text, help)
			}
		}
	}
}

func TestAdviceReplacesNoCertificateOnAHungDisk(t *testing.T) {
	s := newFixture(t, registry.Options{})
	s.w.SetServerStateSource(func() ServerState {
		return ServerState{FailedChecks: []FailedCheck{{Name: CertificatesCheck, Err: diskwait.ErrHangs}}}
	})
	if got := s.w.Now(lang.English).Incidents; len(got) != 1 || got[0].Help.Text != "Check its log for the cause." {
		t.Errorf("got %+v, want one incident that points to the log", got)
	}
}
