package registry

import "testing"

// TestWhoCanWriteAndRead has a row for each rule in availability.go. The topic T has 4 queues on brokers a and b,
// which both have a master and a slave at first.
func TestWhoCanWriteAndRead(t *testing.T) {
	leave := func(name string, ids ...int64) func(*Registry) {
		return func(r *Registry) {
			for _, id := range ids {
				if _, err := r.Remove(name, id, Claim{Force: true}, Cause{}); err != nil {
					panic(err)
				}
			}
		}
	}
	again := func(name string, q QueueSpec) func(*Registry) {
		return func(r *Registry) { registerWithQueues(t, r, name, 0, q) }
	}
	order := func(value string) func(*Registry) {
		return func(r *Registry) {
			if _, _, err := r.PutKV(OrderNamespace, "T", value, KVCondition{}, Cause{}); err != nil {
				panic(err)
			}
		}
	}
	wipe := func(name string) func(*Registry) { return func(r *Registry) { r.WipeWritePerm(name, Cause{}) } }
	suspend := func(name string) func(*Registry) {
		return func(r *Registry) {
			for _, state := range []ProbeState{ProbeResponding, ProbeSuspended} {
				r.SetProbeResults([]ProbeResult{{Of: r.Snapshot().Member(name, 0), State: state}}, Cause{})
			}
		}
	}
	rules := func(change func(*Rules)) func(*Registry) {
		return func(r *Registry) {
			x := r.Snapshot().Rules()
			change(&x)
			r.SetRules(x, []ConfigChange{{Key: "k"}}, Cause{})
		}
	}
	carried := rules(func(x *Rules) { x.OrderMessageEnable = true })
	for _, x := range []struct {
		name     string
		do       []func(*Registry)
		queues   int // writable
		writable bool
		readable bool
	}{
		{"all is well", nil, 8, true, true},
		{"one master left", []func(*Registry){leave("a", 0)}, 4, true, true},
		{"one master left, writes to the other are stopped", []func(*Registry){leave("a", 0), wipe("b")}, 0, false, true},
		{
			"and allowed again", []func(*Registry){
				leave("a", 0), wipe("b"), func(r *Registry) { r.RestoreWritePerm("b", Cause{}) },
			}, 4, true, true,
		},
		{"both masters left", []func(*Registry){leave("a", 0), leave("b", 0)}, 0, false, true},
		{
			"both masters left, slaves act", []func(*Registry){
				rules(func(x *Rules) { x.SupportActingMaster = true }), leave("a", 0), leave("b", 0),
			}, 0, false, true,
		},
		{"all of one broker left", []func(*Registry){leave("a", 0, 1)}, 4, true, true},
		{"suspended", []func(*Registry){suspend("a")}, 4, true, true},
		{"suspended, but not steered", []func(*Registry){order("a:2"), suspend("a")}, 4, false, true},
		{"suspended, not steered, but wiped", []func(*Registry){order("a:2"), suspend("a"), wipe("a")}, 4, true, true},
		{
			"suspended, not steered, but without queues", []func(*Registry){
				order("a:2"), again("a", QueueSpec{ReadQueues: 3, WriteQueues: 0, Perm: 6}), suspend("a"),
			}, 4, true, true,
		},
		{"read only", []func(*Registry){again("a", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 4}), again("b", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 4})}, 0, false, true},
		{"write only", []func(*Registry){again("a", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 2}), again("b", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 2})}, 8, true, false},
		{"no queues", []func(*Registry){again("a", QueueSpec{ReadQueues: 0, WriteQueues: 0, Perm: 6}), again("b", QueueSpec{ReadQueues: 0, WriteQueues: 0, Perm: 6})}, 0, false, false},

		{"an order configuration that routes do not have", []func(*Registry){order("a:2;b:2"), leave("a", 0)}, 4, true, true},
		{"ordered", []func(*Registry){carried, order("a:2;b:2")}, 4, true, true},
		{"ordered, one master left", []func(*Registry){carried, order("a:2;b:2"), leave("a", 0)}, 2, false, true},
		{"ordered, the other master left", []func(*Registry){carried, order("b:2;"), leave("a", 0)}, 2, true, true},
		{"ordered, a whole broker left", []func(*Registry){carried, order("a:2;b:2"), leave("a", 0, 1)}, 2, false, true},
		{"ordered, wiped here", []func(*Registry){carried, order("a:2;b:2"), wipe("a")}, 4, true, true},
		{
			"ordered, closed by a broker", []func(*Registry){
				carried, order("a:2;b:2"), again("a", QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 4}),
			}, 2, false, true,
		},
		{"ordered, with too many queues", []func(*Registry){carried, order("a:2;b:8")}, 6, false, true},
		{"ordered, without a number", []func(*Registry){carried, order("a;b:4")}, 0, false, true},
		{"ordered, by nothing", []func(*Registry){carried, order("")}, 8, true, true},
	} {
		t.Run(x.name, func(t *testing.T) {
			r := New(Options{})
			for _, b := range []string{"a", "b"} {
				registerWithQueues(t, r, b, 0, QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6})
				registerWithQueues(t, r, b, 1, QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6})
			}
			for _, do := range x.do {
				r.Snapshot().Writable(r.Snapshot().Topic("T")) // a cached result must not outlive the change
				do(r)
			}
			s := r.Snapshot()
			topic, queues := s.Topic("T"), 0
			for _, q := range topic.Queues() {
				queues += s.WritableQueues(topic, q)
			}
			for range 2 {
				if s.Writable(topic) != x.writable || s.Readable(topic) != x.readable || queues != x.queues {
					t.Errorf("writable %v, readable %v, %d queues; want %v, %v, %d",
						s.Writable(topic), s.Readable(topic), queues, x.writable, x.readable, x.queues)
				}
			}
		})
	}
}

// registerWithQueues registers a broker with the topic T, as brokers of 5.x that may act as master do.
func registerWithQueues(t *testing.T, r *Registry, name string, id int64, q QueueSpec) {
	t.Helper()
	reg := Registration{
		MemberInfo: MemberInfo{
			Cluster: "c", Name: name, ID: id, Addr: name + ":" + string(rune('0'+id)), Acting: ActingOn, Version: DataVersion{
				Counter: int64(q.Perm) + int64(q.ReadQueues),
			},
		},
	}
	reg.Topics = Topics{}
	reg.Topics.Add("T", TopicConfig{QueueSpec: q})
	reg.Topics.Add("U", TopicConfig{QueueSpec: QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
	if _, err := r.Register(reg, nil, Cause{}); err != nil {
		t.Fatal(err)
	}
}
