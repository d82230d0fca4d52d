package convert

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"fingerpost/registry"
)

// The dashboard applies these rules itself, to the topics and brokers of its feed. Its unit tests read the same cases.
func TestRulesSharedWithTheDashboard(t *testing.T) {
	data, err := os.ReadFile("testdata/dashboard.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases struct {
		Cluster, Broker  string
		TopicTypes       map[string][]string
		Permissions      map[int32]string
		TimeoutMillis    int64
		StateAfterMillis map[int64]string
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	r := registry.New(registry.Options{})
	member := registry.MemberInfo{Cluster: cases.Cluster, Name: cases.Broker, Addr: "a:1", Timeout: time.Duration(cases.TimeoutMillis) * time.Millisecond}
	res, err := r.Register(registry.Registration{MemberInfo: member}, nil, registry.Cause{})
	if err != nil {
		t.Fatal(err)
	}
	v := &View{Snapshot: r.Snapshot()}

	if got, want := slices.Sorted(slices.Values(TopicTypes())), slices.Sorted(maps.Keys(cases.TopicTypes)); !slices.Equal(got, want) {
		t.Errorf("the types are %v, want %v", got, want)
	}
	for want, names := range cases.TopicTypes {
		for _, name := range names {
			if got := v.TopicType(name); got != want {
				t.Errorf("%s has the type %s, want %s", name, got, want)
			}
		}
	}
	for perm, want := range cases.Permissions {
		if got := PermText(perm); got != want {
			t.Errorf("permission %d is %s, want %s", perm, got, want)
		}
	}
	for millis, want := range cases.StateAfterMillis {
		v.Now = res.Live.LastSeen().Add(time.Duration(millis) * time.Millisecond)
		if got, _ := v.State(res.Live); got != want {
			t.Errorf("%d ms after a heartbeat the member is %s, want %s", millis, got, want)
		}
	}
}
