package peers

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestEveryFieldOfARouteIsCompared(t *testing.T) {
	reg := registry.Registration{MemberInfo: nstest.Filled[registry.MemberInfo](t)}
	reg.ID = 0
	reg.Acting = registry.ActingOn
	reg.Source = registry.FromRemoting
	reg.Timeout = time.Hour
	for _, topic := range []string{"T", "U"} {
		reg.Topics.Add(topic, nstest.Filled[registry.TopicConfig](t))
	}
	local := localServer{registry: registry.New(registry.Options{})}
	if _, err := local.registry.Register(reg, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}

	here := local.clusterInfo(func(registry.Member) bool { return true })
	for field := range reflect.TypeFor[wire.BrokerData]().Fields() {
		there := &wire.ClusterInfo{Brokers: slices.Clone(here.Brokers)}
		reflect.ValueOf(&there.Brokers[0]).Elem().FieldByName(field.Name).SetZero()
		c := Comparison{RemoteBrokerList: &nsclient.BrokerList{ClusterInfo: there}}
		c.compareBrokerSets(here)
		if len(c.Differences) == 0 && field.Name != "HasZone" { // an empty zone is as good as none
			t.Errorf("BrokerData.%s is not compared: add it to local.go and to compareBrokerSets", field.Name)
		}
	}

	shared := map[string]bool{reg.Name: true}
	want, _ := queueProperties(local.Routes(t.Context(), "T")[0], shared)
	for field := range reflect.TypeFor[wire.QueueData]().Fields() {
		there := local.Routes(t.Context(), "T")[0]
		reflect.ValueOf(&there.Route.Queues[0]).Elem().FieldByName(field.Name).SetZero()
		if got, _ := queueProperties(there, shared); reflect.DeepEqual(got, want) {
			t.Errorf("QueueData.%s is not compared: add it to local.go and to queueProperties", field.Name)
		}
	}
}
