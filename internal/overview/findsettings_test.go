package overview

import (
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/advertise"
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
		for _, x := range findAdvertiseProblems(advertise.Of(r.Snapshot())) {
			got = append(got, x.ID+" "+strings.Join(x.BrokerNames, ","))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", rules, got, want)
		}
	}
}
