package handlers

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
)

func TestRESTBrokerIsWarnedOfAnotherClustersTopic(t *testing.T) {
	isWarning := func(n api.Note) bool { return n.Code == "topic-in-other-cluster" }
	registration := func(cluster, addr, topic string) string {
		return fmt.Sprintf(`{"clusterName":%q,"brokerAddr":%q,"topicConfigTable":{%q:{"readQueueNums":4,"writeQueueNums":4}}}`, cluster, addr, topic)
	}
	for name, x := range map[string]struct {
		cluster, topic string
		warns          bool
	}{
		"a topic of another cluster":     {cluster: "Demo", topic: "Orders", warns: true},
		"a topic of its own cluster":     {cluster: "DefaultCluster", topic: "Orders"},
		"a topic of its own":             {cluster: "Demo", topic: "Greetings"},
		"a system topic":                 {cluster: "Demo", topic: "TBW102"},
		"a topic of another REST broker": {cluster: "Demo", topic: "Bridged"},
	} {
		t.Run(name, func(t *testing.T) {
			e := newEnv(t)
			e.broker("broker-a", 0, "127.0.0.1:10911", "Orders")
			e.admin("PUT", v1+"/brokers/bridge/members/0", registration("Bridges", "127.0.0.1:30911", "Bridged")).wantStatus(t, 201)

			var registered api.Registered
			e.admin("PUT", v1+"/brokers/demo/members/0", registration(x.cluster, "127.0.0.1:20911", x.topic)).wantStatus(t, 201).decode(t, &registered)
			i := slices.IndexFunc(registered.Warnings, isWarning)
			if (i >= 0) != x.warns {
				t.Fatalf("the warnings are %v, want a shared-topic warning: %t", registered.Warnings, x.warns)
			}
			if x.warns && !strings.HasPrefix(registered.Warnings[i].Detail, "demo registered Orders over REST, which brokers of cluster DefaultCluster") {
				t.Errorf("the warning is %q, want it to name demo, Orders and DefaultCluster", registered.Warnings[i].Detail)
			}

			var explained api.Explanation
			e.get(v1+"/topics/"+x.topic+"/route/explain").wantStatus(t, 200).decode(t, &explained)
			for _, b := range explained.Brokers {
				if slices.ContainsFunc(b.Notes, isWarning) != (x.warns && b.BrokerName == "demo") {
					t.Errorf("the notes of %s are %v, want the warning only on demo, and only if its registration was warned", b.BrokerName, b.Notes)
				}
			}
		})
	}
}
