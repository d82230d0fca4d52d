package handlers

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

func TestOfflineSetDegradesItsClusterUntilForgotten(t *testing.T) {
	e := newClustersEnv(t)
	wantHealth := func(health string, problems ...api.BrokerProblem) {
		t.Helper()
		listed := must(e.client().Clusters(t.Context(), api.List{Match: "Default*"}))(t).Items[0]
		for _, got := range []*api.Cluster{&listed, must(e.client().Cluster(t.Context(), "DefaultCluster", api.Read{}))(t)} {
			if got.Health != health || !slices.Equal(got.Problems, problems) || !slices.Equal(got.BrokerNames, []string{"broker-b"}) {
				t.Errorf("got %+v, want %s with the problems %v", got, health, problems)
			}
		}
	}
	e.admin("PUT", "/api/v1/brokers/worker/members/0", `{"clusterName":"DefaultCluster","brokerAddr":"127.0.0.8:1"}`).wantStatus(t, 201)
	e.admin("DELETE", "/api/v1/brokers/worker/members/0", "").wantStatus(t, 204)
	e.admin("DELETE", "/api/v1/brokers/broker-a/members/0?force=true", "").wantStatus(t, 204)
	e.admin("DELETE", "/api/v1/brokers/broker-a/members/1?force=true", "").wantStatus(t, 204)
	wantHealth("degraded", api.BrokerProblem{BrokerName: "broker-a", Code: "no-master"})
	for query, wantsNote := range map[string]bool{
		"clusters?match=*": true, "topics?broker=broker-a": true, "topics?cluster=DefaultCluster": true,
		"clusters?match=Bridges": false, "topics?broker=broker-b": false,
	} {
		text := string(e.get("/api/v1/"+query+"&format=text").wantStatus(t, 200).body)
		if strings.Contains(text, "# offline in DefaultCluster: broker-a\n") != wantsNote {
			t.Errorf("%s: want the note: %v, got\n%s", query, wantsNote, text)
		}
	}
	e.admin("DELETE", "/api/v1/brokers/broker-a/gone", "").wantStatus(t, 204)
	wantHealth("ok")
}

func TestTopicsOfOfflineSets(t *testing.T) {
	b := newBubble(t)
	wantTopics := func(query, want string) {
		t.Helper()
		var list api.TopicList
		reply := b.get("/topics?"+query, "")
		if err := json.Unmarshal(reply.Body.Bytes(), &list); err != nil || reply.Code != 200 {
			t.Fatalf("%s: status %d, %v: %s", query, reply.Code, err, reply.Body)
		}
		var got []string
		for _, item := range list.Items {
			got = append(got, item.Topic)
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %v, want [%s]", query, got, want)
		}
	}
	b.register("a", 0, "OnlyA")
	b.register("live", 0, "OnlyLive")
	other := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "Other", Name: "b", Addr: addrOf("b", 0)}}
	for _, topic := range []string{"Always", "OnlyB"} {
		other.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
	}
	must(b.reg.Register(other, nil, registry.Cause{}))(t)
	wantTopics("offline=true", "")

	must(b.reg.Unregister("C", "a", addrOf("a", 0), 0, registry.Cause{}))(t)
	must(b.reg.Unregister("Other", "b", other.Addr, 0, registry.Cause{}))(t)
	wantTopics("offline=true", "Always OnlyA OnlyB") // although the live set still serves Always
	wantTopics("offline=true&broker=a", "Always OnlyA")
	wantTopics("offline=true&broker=live", "")
	wantTopics("offline=true&cluster=C", "Always OnlyA")
	wantTopics("offline=true&cluster=Other", "Always OnlyB")
	wantTopics("offline=true&cluster=Other&broker=b", "Always OnlyB")
	wantTopics("offline=true&cluster=Other&broker=a", "")
	wantTopics("offline=false", "Always OnlyLive TBW102")

	b.register("a", 0, "OnlyA")
	wantTopics("offline=true", "Always OnlyB")
	b.overview.Forget("b")
	wantTopics("offline=true", "")
}

// lateMirror is a console's view of name servers that report one member as late.
type lateMirror struct{ addr string }

func (lateMirror) NameServers() []api.NameServer { return nil }
func (lateMirror) AwaitedBrokers() []string      { return nil }

func (m lateMirror) Reports() overview.NameServerReports {
	return overview.NameServerReports{LateHeartbeats: map[string]overview.HeartbeatTimes{m.addr: {}}}
}

func TestConsoleShowsReportedLatenessInAllViews(t *testing.T) {
	b := newBubble(t)
	b.register("a", 0, "T")
	b.overview.SetMirror(lateMirror{addr: addrOf("a", 0)})
	for path, want := range map[string]string{"/brokers": `"state":"late"`, "/overview": `"state":"late"`, "/clusters": "member-late"} {
		if got := b.get(path, "").Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s: %s", path, want, got)
		}
	}
}

func TestOfflineFilterKeepsTheFactsOfALiveSet(t *testing.T) {
	e := newClustersEnv(t)
	e.reg.WipeWritePerm("broker-a", registry.Cause{})
	e.admin("DELETE", "/api/v1/brokers/broker-a/members/1?force=true", "").wantStatus(t, 204)
	e.admin("DELETE", "/api/v1/brokers/broker-b/members/0?force=true", "").wantStatus(t, 204)
	var list api.BrokerList
	e.get("/api/v1/brokers?state=gone").decode(t, &list)
	if a := list.Items[0]; !a.HasMaster || a.WritePerm != "wiped" || a.TopicCount == 0 || len(a.Members) != 1 {
		t.Errorf("got %+v, want a wiped set with a master and topics, and only its offline member", a)
	}
	if b := list.Items[1]; b.HasMaster || len(b.Members) != 1 {
		t.Errorf("got %+v, want an offline set", b)
	}
}
