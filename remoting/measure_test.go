package remoting_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

func TestTrafficAndKindsAreSurveyed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		newBroker("a", "h:1").register(t, b.client(wire.JSONHeader))
		succeed(t, b.client(wire.JSONHeader), wire.GetAllTopicListFromNamesrv, nil, nil)
		call(t, b.client(wire.JSONHeader), wire.GetRouteInfoByTopic, fields("topic", "none"), nil)
		silent := b.conn()
		synctest.Wait()
		received, sent, kinds, encrypted := b.srv.Survey()
		if diff := cmp.Diff(map[string]int{"broker": 1, "admin": 1, "client": 1, "unknown": 1}, kinds); diff != "" || encrypted != 0 {
			t.Errorf("kinds (-want +got):\n%s\n%d encrypted", diff, encrypted)
		}
		for _, c := range b.srv.Connections() {
			if kinds[c.Kind]--; kinds[c.Kind] < 0 {
				t.Errorf("Connections has more of kind %s than Survey, want equal numbers", c.Kind)
			}
		}
		// Closed connections stay in the counters, and traffic is counted exactly.
		cmd := &wire.Command{Code: int32(wire.GetBrokerClusterInfo), Version: wire.V5_5_0}
		e := newExchange(t, b.conn(), wire.Success, 5, cmd, wire.JSONHeader)
		e.run(t)
		e.conn.Close()
		silent.Close()
		synctest.Wait()
		nowReceived, nowSent, _, _ := b.srv.Survey()
		asked, got := uint64(len(e.ask)/5*8), uint64(len(e.got)/5*8) // three warm-up requests plus five
		if nowReceived-received != asked || nowSent-sent != got {
			t.Errorf("%d bytes received and %d sent, want %d and %d", nowReceived-received, nowSent-sent, asked, got)
		}
	})
}

// Only some lookups of each connection are timed, but all other requests.
func TestDurationsAreMeasured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := startPipes(t)
		count := func(c remoting.Class) uint64 {
			synctest.Wait() // a response may be sent before it is measured
			n, _, buckets := b.srv.Stats.Durations[c].Read()
			for _, m := range buckets {
				if m > n {
					t.Fatalf("a bucket has %d of %d, want at most the total", m, n)
				}
			}
			return n
		}
		c := b.client(wire.JSONHeader)
		succeed(t, c, wire.GetBrokerClusterInfo, nil, nil)
		succeed(t, c, wire.GetBrokerClusterInfo, nil, nil)
		if n := count(remoting.ClassList); n != 2 {
			t.Errorf("%d lists were measured, want 2", n)
		}
		ask := func() { call(t, c, wire.GetRouteInfoByTopic, fields("topic", "none"), nil) }
		time.Sleep(time.Second)
		for range 10 {
			ask()
		}
		if n := count(remoting.ClassRoute); n != 1 {
			t.Errorf("of lookups in a row %d were measured, want 1", n)
		}
		for range 3 {
			time.Sleep(time.Second)
			ask()
		}
		if n := count(remoting.ClassRoute); n != 4 {
			t.Errorf("of lookups apart %d were measured in all, want 4", n)
		}
	})
}

func TestAnswersAreCountedByResult(t *testing.T) {
	b := startPipes(t)
	c := b.client(wire.JSONHeader)
	newBroker("a", "h:1").register(t, c)
	call(t, c, wire.GetRouteInfoByTopic, fields("topic", "none"), nil)
	call(t, c, wire.GetRouteInfoByTopic, fields("topic", "none"), nil)
	call(t, c, wire.GetKVConfig, fields("namespace", "n", "key", "k"), nil)
	call(t, c, wire.RegisterBroker, fields("brokerName", "a"), nil)
	call(t, c, 36, nil, nil)
	got := make(map[[2]string]uint64)
	for _, a := range b.srv.Stats.Answers() {
		if a.Count > 0 {
			got[[2]string{a.Op, a.Result}] = a.Count
		}
	}
	want := map[[2]string]uint64{
		{"REGISTER_BROKER", "ok"}: 1, {"REGISTER_BROKER", "failed"}: 1, {"GET_ROUTEINFO_BY_TOPIC", "not_found"}: 2,
		{"GET_KV_CONFIG", "not_found"}: 1, {"UNKNOWN", "unsupported"}: 1,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("answers (-want +got):\n%s", diff)
	}
	if n := b.srv.Stats.Invalid.Load(); n != 1 {
		t.Errorf("%d registrations that cannot be read are counted, want 1", n)
	}
}

// The alert on invalid registrations sends operators to the log, which must name the sender and the fault.
func TestInvalidRegistrationsAreLogged(t *testing.T) {
	complete := []string{"brokerName", "a", "brokerAddr", "h:1", "clusterName", "c", "brokerId", "0", "haServerAddr", "h:2"}
	for name, test := range map[string]struct {
		fields []string
		body   string
		fault  string
	}{
		"a missing field":  {fields: []string{"brokerName", "a"}, fault: "clusterName"},
		"a wrong CRC":      {fields: append([]string{"bodyCrc32", "1"}, complete...), body: "{}", fault: "CRC"},
		"a malformed body": {fields: complete, body: "{not JSON", fault: "body"},
	} {
		t.Run(name, func(t *testing.T) {
			b := startPipes(t)
			call(t, b.client(wire.JSONHeader), wire.RegisterBroker, fields(test.fields...), []byte(test.body))
			b.log.wants(t, "registration refused because it is invalid", "peer", "pipe", "broker", "a", "err", test.fault)
		})
	}
}
