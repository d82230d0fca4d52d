package handlers

import (
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/advertise"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

func TestAdvertiseIncidents(t *testing.T) {
	for rules, want := range map[string][]string{
		"":                   nil,
		"*=mq":               {"advertise/duplicate a,b+"},
		"*={brokerName}.mq":  {"advertise/rule-failed b+"},
		"a/0=mq":             {"advertise/no-rule b+"},
		"a/0=mq:1,*=mq:1092": nil,
	} {
		r := registry.New(registry.Options{})
		settings := r.Snapshot().Rules()
		settings.AdvertiseAddresses = rules
		r.SetRules(settings, []registry.ConfigChange{{Key: "advertise.addresses", After: rules}}, registry.Cause{})
		for name, addr := range map[string]string{"a": "127.0.0.5:10911", "b+": "127.0.0.6:10911"} {
			member := registry.MemberInfo{Cluster: "c", Name: name, Addr: addr}
			if _, err := r.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
		var got []string
		for _, x := range advertiseIncidents(advertise.Of(r.Snapshot())) {
			got = append(got, x.ID+" "+strings.Join(x.BrokerNames, ","))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", rules, got, want)
		}
	}
}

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
		e.get("/api/v1/overview").ok(t, 200).into(t, &o)
		if got := slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return x.Kind == "controller" }); got != want {
			t.Errorf("%s: incidents %+v", value, o.Incidents)
		}
	}
}

func TestOverviewSaysThatTopicsAreUnread(t *testing.T) {
	e := newEnv(t, func(d *Deps) {
		d.Overview = overview.New(d.Registry)
		d.Mirrored, d.Overview.Mirrors = true, true
		d.Overview.SetMirror(fakeMirror{{Address: "ns:1", State: "reachable", Error: "request 206: disable"}})
		member := registry.MemberInfo{Cluster: "c", Name: "a", Addr: "127.0.0.1:10911"}
		if _, err := d.Registry.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	})
	var o api.Overview
	e.get("/api/v1/overview").ok(t, 200).into(t, &o)
	saysWhy := slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return strings.Contains(x.What.Text, "request 206: disable") })
	if o.Answer.Text != "The topics could not be read from the name servers." || !saysWhy {
		t.Errorf("%q, incidents %+v", o.Answer.Text, o.Incidents)
	}
}
