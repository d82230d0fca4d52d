package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// reportingNodes are name servers that respond.
type reportingNodes NameServerReports

func (reportingNodes) NameServers() []api.NameServer { return nil }
func (reportingNodes) AwaitedBrokers() []string      { return nil }
func (n reportingNodes) Reports() NameServerReports  { return NameServerReports(n) }

// mirrorOf turns the watcher into a console's watcher, whose name servers send the given reports.
func mirrorOf(w *Watcher, reports NameServerReports) {
	w.IsMirror = true
	w.SetMirror(reportingNodes(reports))
}

// inConsole runs a test in simulated time, without starting [Watcher.Run].
func inConsole(t *testing.T, reports func() NameServerReports, test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, registry.Options{})
		mirrorOf(s.w, reports())
		test(s)
	})
}

func TestMasterThatOnlySomeNameServersHaveSuspended(t *testing.T) {
	reports := func() NameServerReports {
		return NameServerReports{SuspendedBy: map[string][]string{"10.0.0.c:0": {"ns2:9876"}}}
	}
	inConsole(t, reports, func(s *fixture) {
		wantText(s.t, s.want(5, 5, 5, "partly-suspended warn 0 c"), "It responds to the others, but not to ns2:9876.")
	})
}

func TestMasterThatIsLateOnAllNameServers(t *testing.T) {
	reports := func() NameServerReports {
		silence := HeartbeatTimes{LastSeen: time.Now().Add(-90 * time.Second), ExpiresAt: time.Now().Add(30 * time.Second)}
		return NameServerReports{LateHeartbeats: map[string]HeartbeatTimes{"10.0.0.c:0": silence}}
	}
	inConsole(t, reports, func(s *fixture) {
		a := s.want(5, 5, 5, "silent warn 1 c")
		wantText(s.t, a, "That leaves 1 topic without a writable broker.", "can reach the name servers")
		if set := a.Clusters[0].Sets[2]; set.State != "late" || set.Members[0].State != "late" {
			s.t.Errorf("the map has %+v, want the set and its master late", set)
		}
	})
}
