package handlers

import (
	"regexp"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestBrokerThatIsReadOnlyByItself(t *testing.T) {
	e := newEnv(t)
	e.broker("open", 0, "127.0.0.1:10911", "Orders")
	reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "DefaultCluster", Name: "shut", Addr: "127.0.0.1:20911", Timeout: registry.DefaultTimeout}}
	for _, topic := range []string{"Orders", "TBW102"} {
		reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: 4}})
	}
	if _, err := e.reg.Register(reg, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}

	for broker, isReadOnly := range map[string]bool{"open": false, "shut": true} {
		var set api.BrokerSet
		e.get(v1+"/brokers/"+broker).wantStatus(t, 200).decode(t, &set)
		var restored api.WritePermChanged
		e.admin("PUT", v1+"/brokers/"+broker+"/write-perm", "").wantStatus(t, 200).decode(t, &restored)
		if set.ReadOnly != isReadOnly || restored.ReadOnly != isReadOnly || set.WritePerm != "granted" || restored.WritePerm != "granted" {
			t.Errorf("%s is %+v, and restoring it returns %+v, want granted and ReadOnly = %t in both", broker, set, restored, isReadOnly)
		}
	}
	saysSo := regexp.MustCompile(`(?s)\nshut [^\n]* read-only .*shut itself is read-only.*brokerPermission`)
	for _, table := range []*testResponse{
		e.get(v1 + "/brokers?format=text"),
		e.admin("PUT", v1+"/brokers/shut/write-perm?format=text", ""),
		e.admin("PUT", v1+"/brokers/shut/write-perm?format=text&mode=rw", ""),
	} {
		if !saysSo.Match(table.body) {
			t.Errorf("the table does not say that the broker is read-only:\n%s", table)
		}
	}
}

func TestWipeSaysThatARestartEndsIt(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:10911", "Orders")
	for language, want := range map[string]string{"en": "until the broker restarts", "zh-CN": "Broker 重启"} {
		table := e.admin("DELETE", v1+"/brokers/a/write-perm?format=text", "", "Accept-Language", language).wantStatus(t, 200)
		if !strings.Contains(string(table.body), want) {
			t.Errorf("no %q in %s", want, table)
		}
	}
}

func TestWipeNamesTheTopicsThatLoseTheirLastMaster(t *testing.T) {
	e := newEnv(t)
	e.broker("a", 0, "127.0.0.1:10911", "Shared", "Only", "BesideWiped", "%RETRY%billing", "TBW102")
	e.broker("b", 0, "127.0.0.1:20911", "Shared")
	e.broker("c", 0, "127.0.0.1:30911", "BesideWiped")
	unwritable := func(method, path string) string {
		var out api.WritePermChanged
		e.admin(method, v1+"/brokers/"+path, "").wantStatus(t, 200).decode(t, &out)
		if out.UnwritableTopics == nil {
			return ""
		}
		return strings.Join(*out.UnwritableTopics, " ")
	}
	for _, step := range []struct{ method, path, want string }{
		{method: "DELETE", path: "a/write-perm?dryRun=true", want: "Only"},
		{method: "DELETE", path: "c/write-perm"},
		{method: "DELETE", path: "a/write-perm?dryRun=true", want: "BesideWiped Only"},
		{method: "DELETE", path: "a/write-perm", want: "BesideWiped Only"},
		{method: "PUT", path: "a/write-perm"},
	} {
		if got := unwritable(step.method, step.path); got != step.want {
			t.Errorf("%s %s names %q, want %q", step.method, step.path, got, step.want)
		}
	}
	table := e.admin("DELETE", v1+"/brokers/a/write-perm?dryRun=true&format=text", "").wantStatus(t, 200)
	if !strings.Contains(string(table.body), "sends to them fail: BesideWiped, Only.") {
		t.Errorf("the table does not name the topics:\n%s", table)
	}
}
