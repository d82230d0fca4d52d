package brokers

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/remoting/wire"
)

func TestReads(t *testing.T) {
	t.Parallel()
	last := func(ms ...int64) []QueueEnds {
		ends := make([]QueueEnds, len(ms))
		for i, at := range ms {
			ends[i] = QueueEnds{QueueID: int32(i), Last: time.UnixMilli(at)}
		}
		return ends
	}
	old, current := last(1797491300272, 1797491298476, 1797491298731, 1797491298991), last(1797491297154, 1797491297424, 1797491297681, 1797491297934)
	for i := range 4 {
		old[i].Max, current[i].Max = []int64{27, 26, 26, 28}[i], []int64{27, 27, 27, 26}[i]
	}
	type ask = func(context.Context, *Broker) (any, error)
	ends := func(ctx context.Context, b *Broker) (any, error) { return b.Ends(ctx, "orders") }
	positions := func(ctx context.Context, b *Broker) (any, error) { return b.Positions(ctx) }
	connections := func(group string) ask {
		return func(ctx context.Context, b *Broker) (any, error) { return b.Connections(ctx, group) }
	}
	delay := func(group string) ask {
		return func(ctx context.Context, b *Broker) (any, error) { return b.Delay(ctx, "orders", group) }
	}
	topic := func(name string) ask {
		return func(ctx context.Context, b *Broker) (any, error) { return b.Topic(ctx, name) }
	}
	at := func(group string, next ...int64) GroupPositions {
		g := GroupPositions{Group: group}
		for i, n := range next {
			g.Queues = append(g.Queues, Position{int32(i), n})
		}
		return g
	}
	version := func(ctx context.Context, b *Broker) (any, error) {
		r, err := b.Runtime(ctx)
		if err != nil {
			return nil, err
		}
		return []string{r.Version, r.Table["msgPutTotalTodayNow"]}, nil
	}
	slow := &Connections{
		Push:    true,
		Clients: []Client{{ID: "192.0.2.2@slow_group", Addr: "127.0.0.1:47902", Language: "JAVA", Version: "5.5.0"}},
		Topics:  []string{"%RETRY%slow_group", "orders"},
	}
	for _, c := range []struct {
		from string
		name string
		ask  ask
		want any
	}{
		{"admin-4.9.7", "runtime", version, []string{"4.9.7", "233"}},
		{"admin-5.5.0", "runtime", version, []string{"5.5.0", "159"}},
		{"admin-4.9.7", "ends", ends, old},
		{"admin-5.5.0", "ends", ends, current},
		{"admin-4.9.7", "positions", positions, Positions{
			"orders":            {at("slow_group", 4, 5, 3, 4), at("fail_group", 17, 17, 17, 18)},
			"%RETRY%pop_group":  {at("pop_group", 0)},
			"%RETRY%fail_group": {at("fail_group", 0)},
			"%RETRY%slow_group": {at("slow_group", 0)},
		}},
		{"admin-5.5.0", "positions", positions, Positions{
			"orders": {
				at("slow_group", 4, 4, 4, 4),
				at("fail_group", 17, 17, 17, 16),
				at("pop_group", 27, 27, 27, 26),
			},
			"%RETRY%pop_group":  {at("pop_group", 0)},
			"%RETRY%fail_group": {at("fail_group", 0)},
		}},
		{"admin-4.9.7", "delay", delay("slow_group"), 56879 * time.Millisecond},
		{"admin-4.9.7", "delay of a group that has not begun", delay("pop_group"), 60290 * time.Millisecond},
		{"admin-5.5.0", "delay", delay("slow_group"), 59346 * time.Millisecond},
		{"admin-4.9.7", "connections", connections("slow_group"), slow},
		{"admin-5.5.0", "connections that broadcast", connections("bcast_group"), &Connections{
			Broadcasting: true,
			Push:         true,
			Clients:      []Client{{ID: "192.0.2.2@bcast_group", Addr: "127.0.0.1:43482", Language: "JAVA", Version: "5.5.0"}},
			Topics:       []string{"orders"},
		}},
		{"admin-5.5.0", "connections of nobody", connections("ghost"), &Connections{}},
		{"admin-4.9.7", "topic", topic("orders"), &TopicConfig{Name: "orders", ReadQueues: 4, WriteQueues: 4, Perm: 6, Filter: "SINGLE_TAG", Attributes: map[string]string{}}},
		{"admin-5.5.0", "topic", topic("orders"), &TopicConfig{Name: "orders", ReadQueues: 4, WriteQueues: 4, Perm: 6, Filter: "SINGLE_TAG", Attributes: map[string]string{}}},
		{"admin-4.9.7", "unknown topic", topic("nowhere"), (*TopicConfig)(nil)},
		{"admin-5.5.0", "unknown topic", topic("nowhere"), (*TopicConfig)(nil)},
	} {
		t.Run(c.from+" "+c.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				got, err := c.ask(t.Context(), like(t, c.from).client(t, Options{}))
				if err != nil {
					t.Fatal(err)
				}
				if d := cmp.Diff(c.want, got); d != "" {
					t.Error(d)
				}
			})
		})
	}
}

// TestPutTopic compares the request with the recorded one.
func TestPutTopic(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &fake{answer: func(*wire.Command) *wire.Command {
			resp := wire.Response(wire.Success, 0)
			resp.Version = wire.V5_5_0
			return resp
		}}
		b := f.client(t, Options{})
		fifo := TopicConfig{Name: "made-fifo", ReadQueues: 4, WriteQueues: 4, Perm: 6, Order: true, Attributes: map[string]string{"message.type": "FIFO"}}
		if err := b.PutTopic(t.Context(), fifo); err != nil {
			t.Fatal(err)
		}
		all := recorded(t)
		want := all[slices.IndexFunc(all, func(e exchange) bool { return e.What == "create-topic/attributes" })].Fields
		if d := cmp.Diff(want, named(f.asked[0].Ext)); d != "" {
			t.Error(d)
		}
		if err := b.DeleteTopic(t.Context(), "made-fifo"); err != nil || f.asked[1].Code != 215 {
			t.Errorf("deleting: %v", err)
		}
		f.answer = func(*wire.Command) *wire.Command {
			old := wire.Response(wire.Success, 0)
			old.Version = 407
			return old
		}
		if err := b.PutTopic(t.Context(), fifo); err == nil || !strings.Contains(err.Error(), "older than 5.0") {
			t.Errorf("an attribute for a broker of 4.9.7: %v", err)
		}
	})
}

func named(fields wire.Fields) map[string]string {
	m := map[string]string{}
	for _, f := range fields {
		m[f.Name] = f.Value
	}
	return m
}

func TestDelivered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &fake{answer: func(req *wire.Command) *wire.Command {
			if req.Ext.Text("statsName").Value != "GROUP_GET_NUMS" || req.Ext.Text("statsKey").Value != "orders@g" {
				resp := wire.Response(wire.SystemError, 0)
				resp.Remark, resp.HasRemark = "The stats <GROUP_GET_NUMS> <orders@new> not exist", true
				return resp
			}
			resp := wire.Response(wire.Success, 0)
			resp.Body = []byte(`{"statsDay":{"avgpt":1.0,"sum":9,"tps":1.5},"statsHour":{"avgpt":1.0,"sum":9,"tps":2.5},"statsMinute":{"avgpt":1.0,"sum":9,"tps":3.5}}`)
			return resp
		}}
		b := f.client(t, Options{})
		for key, want := range map[string]int64{"g": 9, "new": 0} {
			if got, err := b.Delivered(t.Context(), "orders", key); got != want || err != nil {
				t.Errorf("%s: %v, %v", key, got, err)
			}
		}
	})
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	type kind struct{ Denied, Busy, Refused bool }
	check := func(name string, answer *wire.Command, want kind) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := &fake{answer: func(*wire.Command) *wire.Command { return answer }}
				_, err := f.client(t, Options{}).Ends(t.Context(), "t")
				if got := (kind{Denied(err), Busy(err), Refused(err)}); err == nil || got != want {
					t.Errorf("%+v: %v", got, err)
				}
			})
		})
	}
	for _, e := range recorded(t) {
		if e.Code != 0 && e.Code != 206 {
			check(e.From+" "+e.What, e.answer(), kind{Denied: strings.HasPrefix(e.From, "acl"), Refused: !strings.HasPrefix(e.From, "acl")})
		}
	}
	check("busy", wire.Response(wire.SystemBusy, 0), kind{Busy: true})
	check("failure", wire.Response(wire.SystemError, 0), kind{Refused: true})
}

// TestSignature compares a signature with the one that a real broker accepted.
func TestSignature(t *testing.T) {
	t.Parallel()
	all := recorded(t)
	accepted := all[slices.IndexFunc(all, func(e exchange) bool { return e.What == "create-topic/opsadmin" })].Fields
	unsigned := maps.Clone(accepted)
	delete(unsigned, "AccessKey")
	delete(unsigned, "Signature")
	for prefix, want := range map[string]map[string]string{"10.0.0.0/8": accepted, "10.0.0.2/32": unsigned, "::/0": unsigned} {
		synctest.Test(t, func(t *testing.T) {
			f := &fake{answer: func(*wire.Command) *wire.Command { return wire.Response(wire.Success, 0) }}
			b := f.client(t, Options{Key: Key{"opsadmin", "opsadmin-secret"}, SignTo: []netip.Prefix{netip.MustParsePrefix(prefix)}})
			if err := b.PutTopic(t.Context(), TopicConfig{Name: "safe", ReadQueues: 4, WriteQueues: 4, Perm: 6}); err != nil {
				t.Fatal(err)
			}
			if d := cmp.Diff(want, named(f.asked[0].Ext)); d != "" {
				t.Errorf("%s: %s", prefix, d)
			}
		})
	}
}
