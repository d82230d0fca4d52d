package overview

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
)

// outOfSync returns a peer that lacks a topic.
func outOfSync(topic string) peers.Report {
	return peers.Report{
		Peer:  api.Peer{Peer: peerAhead, State: peers.Reachable, Differences: 1},
		Items: []api.PeerDifference{{Kind: peers.KindTopic, Topic: topic}},
	}
}

func TestDifferencesFromAPeerAreHiddenNowAndInThePast(t *testing.T) {
	withFakeClock(t, func(s *fixture) {
		s.w.SetServerStateSource(func() ServerState { return ServerState{Peers: []peers.Report{outOfSync("Secret")}} })
		time.Sleep(time.Minute)
		synctest.Wait()
		then := time.Now()
		time.Sleep(time.Minute)
		synctest.Wait()
		for _, at := range []time.Time{then, time.Now().Add(time.Hour)} {
			public := s.w.OverviewAt(s.w.Current(), at, Viewer{Language: lang.English})
			if bytes.Contains(public.JSON, []byte("Secret")) || public.Incidents[0].What.Text != "Peer ns2:9876 is out of sync" {
				t.Errorf("at %s everybody gets %s, want an out-of-sync peer without topic names", at, public.JSON)
			}
			wantText(t, s.w.Then(lang.English, at), "Name server ns2:9876 is out of sync: Secret")
		}
	})
}
