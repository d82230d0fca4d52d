package handlers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// countedBroker is a broker set in testdata/queues.json. By default it is a master with four queues to read and write.
type countedBroker struct {
	Name              string
	IDs, Suspended    []int64
	Read, Write, Perm int32
	Wiped             bool
}

func (b countedBroker) addTo(t *testing.T, r *registry.Registry) {
	t.Helper()
	queues := registry.QueueSpec{ReadQueues: cmp.Or(b.Read, 4), WriteQueues: cmp.Or(b.Write, 4), Perm: cmp.Or(b.Perm, 6)}
	addr := func(id int64) string { return fmt.Sprintf("%s:%d", b.Name, 10911+id) }
	// Only a master registers topics, so each broker set starts with a master.
	for _, id := range slices.Compact(append([]int64{0}, b.IDs...)) {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: b.Name, ID: id, Addr: addr(id), Timeout: time.Hour}}
		reg.Topics.Add("T", registry.TopicConfig{QueueSpec: queues})
		reg.Topics.Add("U", registry.TopicConfig{QueueSpec: queues})
		if _, err := r.Register(reg, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	if b.IDs != nil && !slices.Contains(b.IDs, 0) {
		if _, err := r.Unregister("c", b.Name, addr(0), 0, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
	}
	for _, id := range b.Suspended {
		member := r.Snapshot().Member(b.Name, id)
		r.SetProbeResults([]registry.ProbeResult{
			{Of: member, State: registry.ProbeResponding},
			{Of: member, State: registry.ProbeSuspended, Reason: registry.ProbeNoResponse},
		}, registry.Cause{})
	}
	if b.Wiped {
		r.WipeWritePerm(b.Name, registry.Cause{})
	}
}

// The dashboard's unit tests read the same cases.
func TestUsableQueues(t *testing.T) {
	data, err := os.ReadFile("testdata/queues.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Name, Order string
		Brokers     []countedBroker
		Write, Read int
	}
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			e := newEnv(t)
			for _, b := range c.Brokers {
				b.addTo(t, e.reg)
			}
			if c.Order != "" {
				rules := e.reg.Snapshot().Rules()
				rules.OrderMessageEnable = true
				e.reg.SetRules(rules, nil, registry.Cause{})
				if _, _, err := e.reg.PutKV(registry.OrderNamespace, "T", c.Order, registry.KVCondition{}, registry.Cause{}); err != nil {
					t.Fatal(err)
				}
			}
			var got api.Explanation
			e.get("/api/v1/topics/T/route/explain").wantStatus(t, http.StatusOK).decode(t, &got)
			if got.WritableQueues != c.Write || got.ReadableQueues != c.Read {
				t.Errorf("%d writable and %d readable queues, want %d and %d", got.WritableQueues, got.ReadableQueues, c.Write, c.Read)
			}
		})
	}
}
