package convert

import (
	"fmt"
	"testing"

	"fingerpost/registry"
)

func TestTheActingMasterIsTheOneInTheRoute(t *testing.T) {
	for _, c := range []struct {
		name    string
		ids     []int64
		acting  registry.Acting
		support bool
		want    int64 // 0 if no slave acts
	}{
		{name: "smallest slave", ids: []int64{2, 3}, acting: registry.ActingOn, support: true, want: 2},
		{name: "candidate without a role", ids: []int64{2, -1}, acting: registry.ActingOn, support: true, want: 2},
		{name: "with a master", ids: []int64{0, 2}, acting: registry.ActingOn, support: true},
		{name: "off on the broker", ids: []int64{2}, acting: registry.ActingOff, support: true},
		{name: "off on the name server", ids: []int64{2}, acting: registry.ActingOn},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := registry.New(registry.Options{})
			rules := r.Snapshot().Rules()
			rules.SupportActingMaster = c.support
			r.SetRules(rules, nil, registry.Cause{})
			for _, id := range c.ids {
				member := registry.MemberInfo{Cluster: "c", Name: "a", ID: id, Addr: fmt.Sprintf("a:%d", 10911+id), Acting: c.acting}
				reg := registry.Registration{MemberInfo: member}
				reg.Topics.Add("T", registry.TopicConfig{})
				reg.Topics.Add("U", registry.TopicConfig{})
				if _, err := r.Register(reg, nil, registry.Cause{}); err != nil {
					t.Fatal(err)
				}
			}
			v := &View{Snapshot: r.Snapshot()}
			if got := v.RouteOf(v.Snapshot.Topic("T")).Brokers[0].ActingID; got != c.want {
				t.Errorf("the route has %d as acting master, want %d", got, c.want)
			}
			for _, id := range c.ids {
				acts := id != 0 && id == c.want
				if role := v.Role(v.Group("a"), id); (role == roleActing) != acts {
					t.Errorf("member %d has the role %s", id, role)
				}
			}
		})
	}
}
