package convert

import (
	"fmt"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

// Programs that know nothing of probes see a change of a member that stays registered.
func TestWatcherOfATopicSeesASuspension(t *testing.T) {
	r := registry.New(registry.Options{})
	reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "a", Addr: "a:1"}}
	reg.Topics.Add("T", registry.TopicConfig{})
	reg.Topics.Add("U", registry.TopicConfig{})
	res, err := r.Register(reg, nil, registry.Cause{})
	if err != nil {
		t.Fatal(err)
	}
	filter := func() *Filter {
		return &Filter{Kinds: []string{api.KindMember}, Topics: []string{"T"}, Watching: true, History: r.Tail()}
	}
	for _, x := range []struct {
		state        registry.ProbeState
		reason, want string
	}{
		{registry.ProbeUnreachable, registry.ProbeRejected, "changed unreachable map[] map[] it rejects probes, with and without TLS"},
		{registry.ProbeResponding, "", "changed reachable map[] map[] "},
		{registry.ProbeSuspended, registry.ProbeNoResponse, "changed suspended map[suspended:false] map[suspended:true] it does not respond to probes"},
		{registry.ProbeResponding, "", "changed resumed map[suspended:true] map[suspended:false] "},
	} {
		r.SetProbeResults([]registry.ProbeResult{{Of: res.Live, State: x.state, Reason: x.reason}}, registry.Cause{})
		tail := r.Tail()
		v := &View{Snapshot: tail.Snapshot}
		set, _ := v.Changes(tail.Changes[len(tail.Changes)-1], filter(), StreamLimit)
		c := set.Changes[0]
		if got := fmt.Sprintf("%s %s %v %v %s", c.Op, c.Code, c.Before, c.After, c.Detail); got != x.want {
			t.Errorf("got %q, want %q", got, x.want)
		}
		isSuspended := x.state == registry.ProbeSuspended
		if m := v.Registration(v.Snapshot.Member("a", 0)); m.Suspended != isSuspended || m.Probe.State != x.state.String() || m.Probe.Code != x.reason {
			t.Errorf("%s: the member is %+v with %+v", x.state, m, m.Probe)
		}
		for created := range v.Creations(filter()) {
			if _, has := created.After["suspended"]; has != isSuspended {
				t.Errorf("%s: the snapshot has %v", x.state, created.After)
			}
		}
	}
}
