package handlers

import (
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

type controllerSetting struct {
	Settings
	value string
}

func (s controllerSetting) Items() []api.ConfigItem {
	return []api.ConfigItem{{Key: "enableControllerInNamesrv", Value: s.value}}
}

func TestOverviewNamesMissingController(t *testing.T) {
	for value, want := range map[string]bool{"true": true, "false": false} {
		e := newEnv(t, func(d *Deps) { d.Settings = controllerSetting{Settings: d.Settings, value: value} })
		var o api.Overview
		e.get("/api/v1/overview").wantStatus(t, 200).decode(t, &o)
		if got := slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return x.Kind == "controller" }); got != want {
			t.Errorf("%s: incidents %+v, want a controller incident: %t", value, o.Incidents, want)
		}
	}
}

func TestOverviewSaysThatTopicsAreUnread(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Overview = overview.New(d.Registry)
		d.Mirrored, d.Overview.IsMirror = true, true
		d.Overview.SetMirror(fakeMirror{{Address: "ns:1", State: "reachable", Error: "request 206: disable"}})
		member := registry.MemberInfo{Cluster: "c", Name: "a", Addr: "127.0.0.1:10911"}
		if _, err := d.Registry.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	})
	var o api.Overview
	e.get("/api/v1/overview").wantStatus(t, 200).decode(t, &o)
	saysWhy := slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return strings.Contains(x.What.Text, "request 206: disable") })
	if o.Answer.Text != "The topics could not be read from the name servers." || !saysWhy {
		t.Errorf("%q, incidents %+v, want the overview to say that the topics could not be read, and why", o.Answer.Text, o.Incidents)
	}
}
