package handlers

import (
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
)

// newClustersEnv has two broker sets in DefaultCluster, and one in Bridges that registered over REST.
func newClustersEnv(t *testing.T) *env {
	t.Helper()
	e := newEnv(t)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.broker("broker-a", 1, "10.0.0.2:10911", "Orders")
	e.broker("broker-b", 0, "10.0.0.3:10911", "Orders", "Payments")
	e.admin("PUT", "/api/v1/brokers/bridge/members/0", `{"clusterName":"Bridges","brokerAddr":"10.0.0.9:10911","zoneName":"hz"}`).wantStatus(t, 201)
	return e
}

func TestClusterList(t *testing.T) {
	c := newClustersEnv(t).client()
	want := []api.Cluster{
		{
			ClusterName: "Bridges", BrokerNames: []string{"bridge"}, Zones: []string{"hz"},
			MemberCount: 1, MasterCount: 1, Health: "ok", Problems: []api.BrokerProblem{},
		},
		{
			ClusterName: "DefaultCluster", BrokerNames: []string{"broker-a", "broker-b"}, Zones: []string{},
			MemberCount: 3, MasterCount: 2, TopicCount: 3, Health: "ok", Problems: []api.BrokerProblem{},
		},
	}
	for _, test := range []struct {
		list api.List
		want []api.Cluster
		next string
	}{
		{want: want},
		{list: api.List{Limit: 1}, want: want[:1], next: "Bridges"},
		{list: api.List{After: "Bridges"}, want: want[1:]},
		{list: api.List{Match: "Def*"}, want: want[1:]},
		{list: api.List{Match: "none"}, want: want[:0]},
	} {
		got := must(c.Clusters(t.Context(), test.list))(t)
		if diff := cmp.Diff(test.want, got.Items); diff != "" || got.Next != test.next {
			t.Errorf("%+v: next %q, items (-want +got):\n%s", test.list, got.Next, diff)
		}
	}
}

func TestClusterProblems(t *testing.T) {
	e := newClustersEnv(t)
	e.admin("DELETE", "/api/v1/brokers/broker-a/members/0?force=true", "").wantStatus(t, 204)
	e.admin("DELETE", "/api/v1/brokers/broker-b/write-perm", "").wantStatus(t, 200)
	got := must(e.client().Cluster(t.Context(), "DefaultCluster", api.Read{}))(t)
	want := []api.BrokerProblem{{BrokerName: "broker-a", Code: "no-master"}, {BrokerName: "broker-b", Code: "write-perm-wiped"}}
	if got.Health != "degraded" || !slices.Equal(got.Problems, want) {
		t.Errorf("got %+v, want degraded with the problems %+v", got, want)
	}
	for path, pattern := range map[string]string{
		"clusters":                `(?s)^CLUSTER +BROKERS +MEMBERS +MASTERS +TOPICS +ZONES +HEALTH +NAMES\n.*DefaultCluster +2 +2 +1 +3 +- +degraded`,
		"clusters/DefaultCluster": `(?s)^BROKER .*broker-a +1 +slave.*problem broker-a: no-master`,
	} {
		if a := e.get("/api/v1/"+path+"?format=text").wantStatus(t, 200); !regexp.MustCompile(pattern).Match(a.body) {
			t.Errorf("no %s in %s", pattern, a)
		}
	}
}

func TestUnknownCluster(t *testing.T) {
	p := newClustersEnv(t).get("/api/v1/clusters/Bridgs").wantProblem(t, 404, "cluster-not-found")
	if !slices.Equal(p.Suggestions, []string{"Bridges"}) {
		t.Errorf("suggestions %v, want [Bridges]", p.Suggestions)
	}
}

func TestClusterInfo(t *testing.T) {
	want := &api.ClusterInfo{
		BrokerAddrTable: map[string]api.BrokerData{
			"bridge":   {BrokerName: "bridge", Cluster: "Bridges", ZoneName: new("hz"), BrokerAddrs: map[string]string{"0": "10.0.0.9:10911"}},
			"broker-a": {BrokerName: "broker-a", Cluster: "DefaultCluster", BrokerAddrs: map[string]string{"0": "10.0.0.1:10911", "1": "10.0.0.2:10911"}},
			"broker-b": {BrokerName: "broker-b", Cluster: "DefaultCluster", BrokerAddrs: map[string]string{"0": "10.0.0.3:10911"}},
		},
		ClusterAddrTable: map[string][]string{"Bridges": {"bridge"}, "DefaultCluster": {"broker-a", "broker-b"}},
	}
	got := must(newClustersEnv(t).client().ClusterInfo(t.Context(), api.Read{}))(t)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if a := newEnv(t).get("/api/v1/cluster-info"); string(a.body) != `{"brokerAddrTable":{},"clusterAddrTable":{}}`+"\n" {
		t.Errorf("without brokers: %s, want two empty tables", a)
	}
}
