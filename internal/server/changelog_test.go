package server

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// register puts a member with two topics of its own into the registry.
func register(t *testing.T, reg *registry.Registry, name string, id int64) {
	t.Helper()
	addr := fmt.Sprintf("10.0.0.%d:10911", id)
	st := registry.Topics{}
	for _, topic := range []string{name + "-one", name + "-two"} {
		st.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
	}
	info := registry.MemberInfo{Cluster: "c", Addr: addr, Name: name, ID: id, Timeout: registry.DefaultTimeout}
	cause := registry.Cause{Face: "remoting", Action: "registerBroker", Actor: addr}
	if _, err := reg.Register(registry.Registration{MemberInfo: info, Topics: st}, nil, cause); err != nil {
		t.Fatal(err)
	}
}

// changeLogOf returns the log of what f does to a registry.
func changeLogOf(t *testing.T, f func(*registry.Registry)) []map[string]any {
	t.Helper()
	b := nstest.NewOutput()
	synctest.Test(t, func(t *testing.T) {
		reg := registry.New(registry.Options{})
		log := slog.New(slog.NewJSONHandler(b, nil))
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { logChanges(ctx, reg, log) })
		synctest.Wait()
		f(reg)
		cancel()
		wg.Wait()
	})
	return parseLogLines(t, b)
}

func TestLogChanges(t *testing.T) {
	lines := changeLogOf(t, func(reg *registry.Registry) {
		register(t, reg, "broker-a", 0)
		if _, _, err := reg.PutKV("n", "k", "hunter2", registry.KVCondition{}, registry.Cause{Face: "rest", Action: "putKV", Actor: "alice", RequestID: "r1"}); err != nil {
			t.Error(err)
		}
		reg.SetRules(registry.Rules{OrderMessageEnable: true}, []registry.ConfigChange{{Key: "orderMessageEnable", Before: "false", After: "true"}}, registry.Cause{Face: "remoting"})
		if _, err := reg.Unregister("c", "broker-a", "10.0.0.0:10911", 0, registry.Cause{Face: "remoting"}); err != nil {
			t.Error(err)
		}
	})
	var got []string
	for _, l := range lines {
		got = append(got, l["msg"].(string))
		if l["level"] != "INFO" || l["face"] == "" || l["revision"] == nil {
			t.Errorf("got %v, want level INFO with a face and a revision", l)
		}
	}
	want := "broker-a registered, Key n/k added, broker-a went offline"
	if s := strings.Join(got, ", "); s != want {
		t.Errorf("got %s, want %s", s, want)
	}
	if l := lines[0]; l["event"] != "brokerCame" || l["broker"] != "broker-a" || l["detail"] != "10.0.0.0:10911, 2 topics" || l["peer"] != "10.0.0.0:10911" || l["op"] != "registerBroker" {
		t.Errorf("got %v, want brokerCame for broker-a with its address, 2 topics and the operation", l)
	}
	if l := lines[1]; l["key"] != "n/k" || l["req_id"] != "r1" || l["principal"] != "alice" {
		t.Errorf("got %v, want key n/k, req_id r1 and principal alice", l)
	}
	if strings.Contains(fmt.Sprint(lines), "hunter2") {
		t.Error("a value is logged")
	}
}

func TestLogChangesWarnsOfTrouble(t *testing.T) {
	gone := &registry.MemberInfo{Cluster: "k", Addr: "10.0.0.1:1"}
	for _, x := range []struct {
		m      registry.MemberChange
		want   string
		action string
	}{
		{registry.MemberChange{Op: registry.OpRejected, Broker: "b", ID: 1, After: gone, Code: "stale-state-version", Detail: "why"}, "WARN Registration of b rejected: 10.0.0.1:1, why stale-state-version", ""},
		{registry.MemberChange{Op: registry.OpExpired, Broker: "c", Before: gone}, "WARN c lost its master: 10.0.0.1:1, heartbeat timed out <nil>", ""},
		{registry.MemberChange{Op: registry.OpDisconnected, Broker: "d", ID: 1, Before: gone}, "WARN d lost a slave: 10.0.0.1:1, connection closed <nil>", ""},
		{registry.MemberChange{Op: registry.OpDeleted, Broker: "d", ID: 1, Before: gone}, "INFO d lost a slave: 10.0.0.1:1, shut down <nil>", ""},
		// A hung broker sends nothing, so the server closes the connection as idle.
		{registry.MemberChange{Op: registry.OpDisconnected, Broker: "d", ID: 1, Before: gone}, "WARN d lost a slave: 10.0.0.1:1, heartbeat timed out <nil>", "connectionIdle"},
	} {
		lines := changeLogOf(t, func(reg *registry.Registry) {
			reg.Report(registry.Change{Members: []registry.MemberChange{x.m}, Cause: registry.Cause{Action: x.action}})
		})
		if got := fmt.Sprintf("%v %v: %v %v", lines[0]["level"], lines[0]["msg"], lines[0]["detail"], lines[0]["code"]); got != x.want {
			t.Errorf("got %s, want %s", got, x.want)
		}
	}
}

// When a broker replaces another broker, a warning names both.
func TestLogChangesWarnsOfConflicts(t *testing.T) {
	lines := changeLogOf(t, func(reg *registry.Registry) {
		for _, addr := range []string{"@0", "@1"} {
			info := registry.MemberInfo{Cluster: "c", Name: "a", Addr: addr, Timeout: time.Hour}
			if _, err := reg.Register(registry.Registration{MemberInfo: info}, nil, registry.Cause{}); err != nil {
				t.Error(err)
			}
		}
	})
	last := lines[len(lines)-1]
	if last["level"] != "WARN" || last["msg"] != "a has a new address" || last["detail"] != "@1, previously @0" || last["code"] != "place-taken" {
		t.Errorf("got %v, want a place-taken warning with both addresses last", lines)
	}
}

// Logging never slows the registry down: excess changes are dropped with a warning.
func TestLogChangesFallsBehind(t *testing.T) {
	b := nstest.NewOutput()
	synctest.Test(t, func(t *testing.T) {
		var first sync.Once
		block := make(chan struct{})
		reg := registry.New(registry.Options{})
		w := writerFunc(func(p []byte) (int, error) {
			first.Do(func() { <-block })
			return b.Write(p)
		})
		log := slog.New(slog.NewJSONHandler(w, nil))
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { logChanges(ctx, reg, log) })
		synctest.Wait()
		for i := range changeBufferSize + 10 {
			reg.Report(registry.Change{WritePerms: []registry.WritePermChange{{Op: registry.OpWiped, Broker: fmt.Sprint("b", i)}}})
			if i == 0 {
				synctest.Wait()
			}
		}
		close(block)
		synctest.Wait()
		reg.Report(registry.Change{WritePerms: []registry.WritePermChange{{Op: registry.OpWiped, Broker: "last"}}})
		cancel()
		wg.Wait()
	})
	lines := parseLogLines(t, b)
	if l := lines[len(lines)-2]; l["msg"] != "some changes were not logged because there were too many at once" {
		t.Errorf("%d lines: %v, want the warning about dropped changes", len(lines), l)
	}
	if l := lines[len(lines)-1]; l["broker"] != "last" {
		t.Errorf("the last line is %v, want the broker named last", l)
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestRefusalHasOneLine(t *testing.T) {
	log, stop := start(t, nil)
	addr, _ := log.Line(t, "serving")["remoting"].(string)
	b := nstest.StartBroker(t, addr, nstest.BrokerConfig{Cluster: "c", Name: "b", Addr: "127.0.0.1:1"})
	b.Topic("T", 4)
	if resp, err := b.Register(); err == nil && resp.Code == int32(wire.Success) {
		t.Fatal("a single topic is accepted")
	}
	log.Line(t, "Registration of b rejected")
	if err := stop(); err != nil {
		t.Error(err)
	}
	if n := strings.Count(log.String(), "cannot register a single topic"); n != 1 {
		t.Errorf("the rejection was logged %d times, want once:\n%s", n, log)
	}
}
