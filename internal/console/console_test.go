package console

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"go.uber.org/goleak"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/console/topicplan"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world has brokers and name servers that keep nothing but the names of topics.
type world struct {
	mu     sync.Mutex
	topics map[string]map[string]string // by address: what was last sent about each topic
	down   map[string]bool
	asked  []string
	keys   map[string]string // requests by the key that signed them
	ends   string            // of the queues of any topic
	stale  map[string]string // by address: what a name server goes on saying about a topic of a
	order  string            // the order configuration of any topic
	// suspends is whether name servers show clients, but not consoles, routes without write permission.
	suspends bool
	// maxOffset is what request 30 says of queue 7.
	maxOffset int
	// asking is the address of the server whose response is being passed to the hook after.
	asking string
	after  func(w *world, req, resp *wire.Command)
}

// remote is a connection to an address at which requests are signed.
type remote struct{ net.Conn }

func (remote) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 10911} }

// dial connects to the server at an address. Brokers have the port 10911, name servers 9876.
func (w *world) dial(_ context.Context, _, addr string) (net.Conn, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down[addr] {
		return nil, fmt.Errorf("%s refuses", addr)
	}
	ours, theirs := net.Pipe()
	go func() {
		defer theirs.Close()
		c := nstest.NewClient(theirs, wire.JSONHeader)
		isGreeted := false
		for {
			req, err := c.Receive()
			if err != nil {
				return
			}
			isGreeted = isGreeted || req.Ext.Text(wire.FieldDigests).Present
			resp := w.answer(addr, req)
			if req.Code == 105 && !isGreeted && w.suspends {
				resp.Body = bytes.ReplaceAll(resp.Body, []byte(`"perm":6`), []byte(`"perm":4`))
			}
			if err := c.Send(resp); err != nil {
				return
			}
		}
	}()
	return remote{ours}, nil
}

func (w *world) answer(addr string, req *wire.Command) *wire.Command {
	w.mu.Lock()
	defer w.mu.Unlock()
	topic := req.Ext.Text("topic").Value
	resp := wire.Response(wire.Success, req.Opaque)
	resp.Version = wire.V5_5_0
	has, ok := w.topics[addr][topic]
	w.keys[req.Ext.Text("AccessKey").Value] += fmt.Sprint(" ", req.Code)
	switch req.Code {
	case 17, 215, 216, 100, 102:
		w.asked = append(w.asked, fmt.Sprintf("%s %d %s%s", addr, req.Code, topic, req.Ext.Text("key").Value+req.Ext.Text("value").Value))
	}
	switch req.Code {
	case 202, 351:
		if !ok {
			return wire.Response(wire.TopicNotExist, req.Opaque)
		}
		resp.Body = []byte(`{"offsetTable":{` + w.ends + `},` + has + `}`)
	case 30, 31:
		resp.Ext.Set("offset", "0")
		if req.Code == 30 && req.Ext.Text("queueId").Value == "7" {
			resp.Ext.Set("offset", fmt.Sprint(w.maxOffset))
		}
	case 101:
		if w.order == "" {
			return wire.Response(wire.QueryNotFound, req.Opaque)
		}
		resp.Ext.Set("value", w.order)
	case 206:
		resp.Body = []byte(`{"topicList":["%RETRY%G_T","%RETRY%G+T","%RETRY%other_T"]}`)
	case 106:
		resp.Body = []byte(`{"brokerAddrTable":{},"clusterAddrTable":{}}`)
	case 201, 203:
		resp.Body = []byte(`{}`)
	case 26:
		resp.Body = []byte("autoCreateSubscriptionGroup=true\n")
	case 300:
		resp.Body = []byte(`{"groupList":["G"]}`)
	case 43:
		resp.Body = []byte(`{"offsetTable":{"T@G":{0:1,7:2}}}`)
	case 17:
		w.topics[addr][topic] = fmt.Sprintf(`"topicName":%q,"readQueueNums":%s,"writeQueueNums":%s,"perm":%s`, topic, req.Ext.Text("readQueueNums").Value, req.Ext.Text("writeQueueNums").Value, req.Ext.Text("perm").Value)
	case 215:
		delete(w.topics[addr], topic)
	case 105: // a name server knows what the brokers have
		var queues []string
		for name, broker := range map[string]string{"a": "a:10911", "b": "b:10911"} {
			if has, ok := w.topics[broker][topic]; ok {
				queues = append(queues, fmt.Sprintf(`{"brokerName":%q,%s}`, name, has))
			}
		}
		if old, ok := w.stale[addr]; ok {
			queues = []string{`{"brokerName":"a",` + old + `}`}
		}
		if queues == nil {
			return wire.Response(wire.TopicNotExist, req.Opaque)
		}
		resp.Body = []byte(`{"queueDatas":[` + strings.Join(queues, ",") + `],"brokerDatas":[]}`)
	}
	if w.after != nil {
		w.asking = addr
		w.after(w, req, resp)
	}
	return resp
}

// newWorld returns two brokers in one cluster, a third one in another, and two name servers.
func newWorld(t *testing.T) (*world, *Console) {
	w := &world{topics: map[string]map[string]string{"a:10911": {}, "b:10911": {}, "z:10911": {}}, down: make(map[string]bool), keys: make(map[string]string)}
	reg := registry.New(registry.Options{KV: registry.KV{registry.OrderNamespace: {"T": "a:1"}}})
	for cluster, names := range map[string][]string{"one": {"a", "b"}, "two": {"z"}} {
		for _, name := range names {
			r := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: cluster, Name: name, Addr: name + ":10911"}}
			if _, err := reg.Register(r, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return w, New(Options{
		Registry: reg, NameServerAddrs: func() []string { return []string{"n1:9876", "n2:9876"} },
		NameServer: nsclient.Options{Dial: w.dial}, AdminKey: brokers.Key{Access: "admin", Secret: "a"},
		Broker: brokers.Options{Options: nsclient.Options{Dial: w.dial}, Key: brokers.Key{Access: "reader", Secret: "r"}, SignTo: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}},
	})
}

// results returns the steps as text.
func results(s api.TopicSteps) string {
	out := fmt.Sprint(s.Done)
	for _, x := range s.Steps {
		out += fmt.Sprintf(" %s/%s/%s", x.Addr, x.Action, x.Result)
	}
	return strings.NewReplacer(":10911", "", ":9876", "").Replace(out)
}

func TestTopicsEverywhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		put := func(s api.TopicSettings, dry bool) string {
			out, err := c.PutTopic(t.Context(), "T", s, dry)
			if err != nil {
				return err.Error()
			}
			return results(out)
		}
		one := api.TopicSettings{ClusterNames: []string{"one"}}
		expect := func(got, want string) {
			t.Helper()
			if got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
		expect(put(api.TopicSettings{}, false), "clusterNames must have one of one, two")
		expect(put(api.TopicSettings{BrokerNames: []string{"a", "x"}}, false), "no broker x is registered")
		expect(put(api.TopicSettings{ReadQueueNums: new(int32(1)), WriteQueueNums: new(int32(2)), ClusterNames: []string{"one"}}, false),
			"readQueueNums must not be smaller than writeQueueNums: the extra queues would never be consumed")
		expect(put(one, true), "false a/create/planned b/create/planned")
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, ReadQueueNums: new(int32(2)), WriteQueueNums: new(int32(2))}, true), "false a/create/planned b/create/planned")
		if w.asked != nil {
			t.Errorf("a dry run sent %v", w.asked)
		}

		w.down["b:10911"], w.down["n2:9876"] = true, true
		expect(put(one, false), "false a/create/done b/change/failed n1/check/done n2/check/failed")
		clear(w.down)
		expect(put(one, false), "true a/change/unchanged b/create/done n1/check/done n2/check/done")
		expect(put(api.TopicSettings{ClusterNames: []string{"one", "x"}}, false), "no broker of cluster x is registered")
		expect(put(api.TopicSettings{ClusterNames: []string{"one", "two"}}, true), "false a/change/unchanged b/change/unchanged z/create/planned")
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, WriteQueueNums: new(int32(4))}, false), "true a/change/done b/change/done n1/check/done n2/check/done")
		// The group has consumed queue 7 up to 2.
		w.ends = `{"queueId":7}:{"minOffset":0,"maxOffset":3}`
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, ReadQueueNums: new(int32(7))}, true), "false a/change/failed b/change/failed")
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, ReadQueueNums: new(int32(9))}, true), "false a/change/planned b/change/planned")
		w.ends = `{"queueId":7}:{"minOffset":3,"maxOffset":3}`
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, ReadQueueNums: new(int32(7))}, true), "false a/change/planned b/change/planned")
		expect(put(api.TopicSettings{ClusterNames: []string{"one"}, ReadQueueNums: new(int32(2))}, false), "false a/change/failed b/change/failed")

		remove := func() string {
			out, err := c.DeleteTopic(t.Context(), "T", false)
			if err != nil {
				return err.Error()
			}
			return results(out)
		}
		w.down["b:10911"], w.asked, w.order = true, nil, "a:1"
		expect(remove(), "false a/delete/done b/delete/failed n1/delete/failed n2/delete/failed")
		if s := strings.Join(w.asked, "\n"); strings.Contains(s, "n1") {
			t.Errorf("a name server was told although a broker has the topic:\n%s", s)
		}
		clear(w.down)
		expect(remove(), "true a/delete/unchanged b/delete/done n1/delete/done n2/delete/done")
		if w.keys["reader"] == "" || strings.Trim(w.keys["admin"], " 1257") != "" || strings.Contains(w.keys["reader"], "17") || strings.Contains(w.keys["reader"], "215") {
			t.Errorf("signed by key: %q", w.keys) // changes are 17 and 215
		}
		if s := strings.Join(w.asked, "\n"); !strings.Contains(s, "n1:9876 216 T") || !strings.Contains(s, "n2:9876 102 T") {
			t.Errorf("sent\n%s", s)
		}
	})
}

func TestNoBroker(t *testing.T) {
	c := New(Options{Registry: registry.New(registry.Options{}), NameServerAddrs: func() []string { return nil }})
	_, put := c.PutTopic(t.Context(), "T", api.TopicSettings{}, false)
	if _, err := c.DeleteTopic(t.Context(), "T", false); err != topicplan.ErrNoBroker || put != topicplan.ErrNoBroker {
		t.Errorf("creating: %v, deleting: %v", put, err)
	}
}

// A name server that does not get the topic in time is reported.
func TestNameServerWithoutTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.topics["a:10911"], w.topics["b:10911"] = map[string]string{}, map[string]string{}
		out, err := c.PutTopic(t.Context(), "T", api.TopicSettings{BrokerNames: []string{"z"}}, false)
		if err != nil {
			t.Fatal(err)
		}
		if last := out.Steps[2]; out.Done || last.Result != failed || !strings.Contains(last.Detail, "not yet registered by z") {
			t.Errorf("got %+v", out)
		}
	})
}

// A name server that still lets producers write to a topic is reported.
func TestNameServerWithOldPermission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		put := func(s api.TopicSettings) string {
			s.BrokerNames = []string{"a"}
			out, err := c.PutTopic(t.Context(), "T", s, false)
			if err != nil {
				t.Fatal(err)
			}
			return results(out)
		}
		put(api.TopicSettings{})
		w.stale = map[string]string{"n2:9876": w.topics["a:10911"]["T"]}
		if got := put(api.TopicSettings{Perm: new(int32(4))}); got != "false a/change/done n1/check/done n2/check/failed" {
			t.Errorf("got %s", got)
		}
	})
}

func TestSuspensionIsNoWipe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.suspends = true
		out, err := c.PutTopic(t.Context(), "T", api.TopicSettings{BrokerNames: []string{"a"}}, false)
		if err != nil || !out.Done {
			t.Errorf("got %s, %v", results(out), err)
		}
	})
}

// A broker whose master is away may still have the topic, so nothing is done.
func TestMasterAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		slave := registry.MemberInfo{Cluster: "one", Name: "b", ID: 1, Addr: "slave:10911"}
		if _, err := c.o.Registry.Register(registry.Registration{MemberInfo: slave}, nil, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		if _, err := c.o.Registry.Unregister("one", "b", "b:10911", 0, registry.Cause{}); err != nil {
			t.Fatal(err)
		}
		out, err := c.DeleteTopic(t.Context(), "T", false)
		if err != nil || out.Done || !strings.Contains(out.Steps[1].Detail, "its master is offline") || out.Steps[3].Result != failed {
			t.Errorf("got %+v, %v", out, err)
		}
		if out, err = c.PutTopic(t.Context(), "T", api.TopicSettings{ClusterNames: []string{"one"}}, false); err != nil || out.Done || out.Steps[1].Result != failed {
			t.Errorf("got %+v, %v", out, err)
		}
		if strings.Contains(strings.Join(w.asked, ""), "n1") {
			t.Errorf("sent %q", w.asked)
		}
		c.o.Registry = registry.New(registry.Options{})
		if out, _ = c.DeleteTopic(t.Context(), "T", false); results(out) != "false /delete/failed n1/delete/failed n2/delete/failed" {
			t.Errorf("with a broker that only the routes know: %+v", out)
		}
	})
}

func TestNameServerUnderTwoAddressesIsListedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.after = func(_ *world, _, resp *wire.Command) { resp.Ext.Set(wire.FieldEpoch, "one process") }
		steps, err := c.PutTopic(t.Context(), "T", api.TopicSettings{ClusterNames: []string{"one"}}, false)
		if got := results(steps); err != nil || got != "true a/create/done b/create/done n1/check/done" {
			t.Errorf("got %s, %v", got, err)
		}
	})
}
