package handlers

import (
	"context"
	"slices"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/overview"
)

type failingConsole struct{ fakeConsole }

func (*failingConsole) Groups(context.Context, map[string][]string) []api.ConsumerGroup {
	return []api.ConsumerGroup{{Group: "billing", Attention: "failing"}}
}

func TestOverviewNamesGroups(t *testing.T) {
	e := newEnv(t, func(d *Deps) { d.Console = new(failingConsole) })
	var o api.Overview
	e.get("/api/v1/overview").wantStatus(t, 200).decode(t, &o)
	if !slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return x.ID == "group/billing" }) {
		t.Errorf("incidents: %+v, want group/billing among them", o.Incidents)
	}
}

type fakeMirror []api.NameServer

func (m fakeMirror) NameServers() []api.NameServer     { return m }
func (fakeMirror) Reports() overview.NameServerReports { return overview.NameServerReports{} }
func (fakeMirror) AwaitedBrokers() []string            { return nil }

// The mirror knows that a name server stopped or is back before the next comparison does.
func TestOverviewFollowsMirror(t *testing.T) {
	for state, stopped := range map[string]bool{"unreachable": true, "reachable": false} {
		e := newEnv(t, withPeer(t, &peer{down: !stopped}), func(d *Deps) {
			d.Mirrored, d.Overview.IsMirror = true, true
			d.Overview.SetMirror(fakeMirror{{Address: d.Peers.List()[0].Peer, State: state}})
		})
		var o api.Overview
		e.get("/api/v1/overview").wantStatus(t, 200).decode(t, &o)
		alarm := slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return x.Level == "bad" })
		if alarm != stopped || len(o.NameServers) != 1 || o.NameServers[0].State != state {
			t.Errorf("%s: name servers %+v, incidents %+v, want one name server in that state, and alarm = %t", state, o.NameServers, o.Incidents, stopped)
		}
	}
}
